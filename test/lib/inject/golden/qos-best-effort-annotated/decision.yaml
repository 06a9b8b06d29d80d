action: inject
mode: container
warnings:
  - "annotations on the peer agent's resources have no effect: the pod's QoS class stays BestEffort"
