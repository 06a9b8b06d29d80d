action: inject
mode: container
warnings:
  - "kuma-sidecar carries Core's peer connections, so Core sends each message to one peer only: annotate the pod with traffic.kuma.io/exclude-inbound-ports: \"11625,11627\" and traffic.kuma.io/exclude-outbound-ports: \"11625\""
