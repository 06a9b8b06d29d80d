action: skip
reason: invalid-annotation
detail: peer-discovery.stellar.org/core-http-port is "11625", and must differ from the other ports of Core and the agent
warnings:
  - 'peer-discovery.stellar.org/core-http-port is "11625", and must differ from the other ports of Core and the agent: the pod starts without a peer agent'
