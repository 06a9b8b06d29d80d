action: skip
reason: invalid-annotation
detail: peer-discovery.stellar.org/reload is "sighup", and must be auto, http, connect or off
warnings:
  - 'peer-discovery.stellar.org/reload is "sighup", and must be auto, http, connect or off: the pod starts without a peer agent'
