action: skip
reason: invalid-annotation
detail: peer-discovery.stellar.org/core-peer-port is "70000", and must be a port from 1 to 65535
warnings:
  - 'peer-discovery.stellar.org/core-peer-port is "70000", and must be a port from 1 to 65535: the pod starts without a peer agent'
