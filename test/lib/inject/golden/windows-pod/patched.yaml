apiVersion: v1
kind: Pod
metadata:
  name: validator
  labels:
    stellar.org/node-type: Validator
spec:
  containers:
    - name: stellar-node
      image: registry.example/stellar-core:27.1.0
  os:
    name: windows
