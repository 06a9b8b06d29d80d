apiVersion: v1
kind: Pod
metadata:
  name: validator
  labels:
    stellar.org/node-type: Validator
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
