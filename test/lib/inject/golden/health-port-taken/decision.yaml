action: skip
reason: health-port-taken
detail: container exporter declares port 11627, the peer agent's; choose another port for the agent with the annotation peer-discovery.stellar.org/health-port
warnings:
  - "container exporter declares port 11627, the peer agent's; choose another port for the agent with the annotation peer-discovery.stellar.org/health-port: the pod starts without a peer agent"
