apiVersion: v1
kind: Namespace
metadata:
  name: validators
  labels:
    peer-discovery.stellar.org/injection: enabled
