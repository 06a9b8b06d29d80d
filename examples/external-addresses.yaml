# Validators that others reach at another address than their pod's, for instance from a second cluster. For peers
# outside of this cluster, which run no agent here, set the chart's value instead:
#   agent.discovery.staticPeers: ["198.51.100.7:11625", "testnet=core.example:11625"]
# Give the Service behind each such address publishNotReadyAddresses: true, as in node-drains.yaml.
apiVersion: v1
kind: Namespace
metadata:
  name: external-addresses
  labels:
    peer-discovery.stellar.org/injection: enabled
---
# Without a port, it would be the pod's. Its pod is injected as an ordinary container. Listed at 203.0.113.10:21625.
apiVersion: stellar.org/v1alpha1
kind: StellarNode
metadata:
  name: alpha
  namespace: external-addresses
  labels:
    project-id: example
    owner: example
  annotations:
    peer-discovery.stellar.org/advertise-address: 203.0.113.10:21625
spec:
  nodeType: Validator
  network: testnet
  version: 30.0.0-operator
  validatorConfig:
    seedSecretSource:
      localRef:
        name: alpha-seed
---
# The address and port of the load balancer in front of its pod. Until it has one, the validator is left out rather than
# listed at an address that others can't reach. Its pod is injected as an ordinary container. Left out (no-external-ip).
apiVersion: stellar.org/v1alpha1
kind: StellarNode
metadata:
  name: beta
  namespace: external-addresses
  labels:
    project-id: example
    owner: example
  annotations:
    peer-discovery.stellar.org/advertise-address: external
spec:
  nodeType: Validator
  network: testnet
  version: 30.0.0-operator
  validatorConfig:
    seedSecretSource:
      localRef:
        name: beta-seed
