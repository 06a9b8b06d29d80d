# Two networks, each in a namespace of its own, as the operator demands. Networks never mix: each validator is connected to
# those of its own network alone. The list has all of them, and a key for each network, peers.testnet.txt and
# peers.futurenet.txt.
apiVersion: v1
kind: Namespace
metadata:
  name: on-testnet
  labels:
    peer-discovery.stellar.org/injection: enabled
---
apiVersion: v1
kind: Namespace
metadata:
  name: on-futurenet
  labels:
    peer-discovery.stellar.org/injection: enabled
---
# Its pod is injected as an ordinary container. Listed on network testnet.
apiVersion: stellar.org/v1alpha1
kind: StellarNode
metadata:
  name: alpha
  namespace: on-testnet
  labels:
    project-id: example
    owner: example
spec:
  nodeType: Validator
  network: testnet
  version: 30.0.0-operator
  validatorConfig:
    seedSecretSource:
      localRef:
        name: alpha-seed
---
# Its pod is injected as an ordinary container. Listed on network futurenet.
apiVersion: stellar.org/v1alpha1
kind: StellarNode
metadata:
  name: beta
  namespace: on-futurenet
  labels:
    project-id: example
    owner: example
spec:
  nodeType: Validator
  network: futurenet
  version: 30.0.0-operator
  validatorConfig:
    seedSecretSource:
      localRef:
        name: beta-seed
