action: skip
reason: invalid-annotation
detail: peer-discovery.stellar.org/agent-image is "not an image", and must be an image reference such as registry.example/stellar-peer-agent:1.0.0; peer-discovery.stellar.org/health-port is "80", and must be a port from 1024 to 65535; peer-discovery.stellar.org/log-level is "loud", and must be fatal, error, warn, info, debug, trace or silent
warnings:
  - 'peer-discovery.stellar.org/agent-image is "not an image", and must be an image reference such as registry.example/stellar-peer-agent:1.0.0: the pod starts without a peer agent'
  - 'peer-discovery.stellar.org/health-port is "80", and must be a port from 1024 to 65535: the pod starts without a peer agent'
  - 'peer-discovery.stellar.org/log-level is "loud", and must be fatal, error, warn, info, debug, trace or silent: the pod starts without a peer agent'
