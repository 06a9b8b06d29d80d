apiVersion: v1
kind: Namespace
metadata:
  name: kube-system
  labels:
    peer-discovery.stellar.org/injection: enabled
