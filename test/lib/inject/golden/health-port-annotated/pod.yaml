apiVersion: v1
kind: Pod
metadata:
  name: validator
  labels:
    stellar.org/node-type: Validator
  annotations:
    peer-discovery.stellar.org/health-port: "12627"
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
    - name: exporter
      image: registry.example/exporter:1
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
      ports:
        - containerPort: 11627
