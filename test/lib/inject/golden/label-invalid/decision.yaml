action: skip
reason: invalid-label
detail: peer-discovery.stellar.org/injection is "yes", and must be enabled or disabled
warnings:
  - 'peer-discovery.stellar.org/injection is "yes", and must be enabled or disabled: the pod starts without a peer agent'
