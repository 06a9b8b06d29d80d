action: inject
mode: container
warnings:
  - "consul-dataplane carries Core's peer connections, so Core sends each message to one peer only: annotate the pod with consul.hashicorp.com/transparent-proxy-exclude-inbound-ports: \"11625,11627\" and consul.hashicorp.com/transparent-proxy-exclude-outbound-ports: \"11625\""
