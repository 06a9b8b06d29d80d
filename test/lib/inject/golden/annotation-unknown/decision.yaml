action: skip
reason: invalid-annotation
detail: peer-discovery.stellar.org/core-htpp-port is unknown; after peer-discovery.stellar.org/ there can be core-http-port, core-peer-port, reload, reload-path, drop-peers, readiness, log-level, candidate, health-port, agent-image, agent-cpu-request, agent-memory-request, agent-memory-limit
warnings:
  - "peer-discovery.stellar.org/core-htpp-port is unknown; after peer-discovery.stellar.org/ there can be core-http-port, core-peer-port, reload, reload-path, drop-peers, readiness, log-level, candidate, health-port, agent-image, agent-cpu-request, agent-memory-request, agent-memory-limit: the pod starts without a peer agent"
