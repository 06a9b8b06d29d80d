action: skip
reason: invalid-annotation
detail: peer-discovery.stellar.org/agent-memory-request is "256Mi", and must be at most the limit, 128Mi
warnings:
  - 'peer-discovery.stellar.org/agent-memory-request is "256Mi", and must be at most the limit, 128Mi: the pod starts without a peer agent'
