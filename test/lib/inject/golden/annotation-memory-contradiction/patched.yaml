apiVersion: v1
kind: Pod
metadata:
  name: validator
  labels:
    stellar.org/node-type: Validator
  annotations:
    peer-discovery.stellar.org/agent-memory-request: 256Mi
    peer-discovery.stellar.org/agent-memory-limit: 128Mi
spec:
  securityContext:
    runAsNonRoot: true
    runAsUser: 10000
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: stellar-node
      image: registry.example/stellar-core:27.1.0
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
