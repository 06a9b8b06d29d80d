apiVersion: v1
kind: Pod
metadata:
  name: core-0
  labels:
    app: core
    release: core
    peer-discovery.stellar.org/injection: enabled
spec:
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    fsGroup: 1000
    seccompProfile:
      type: RuntimeDefault
  initContainers:
    - name: new-db
      image: registry.example/stellar-core:27.1.0
      args:
        - new-db
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        readOnlyRootFilesystem: true
  containers:
    - name: core
      image: registry.example/stellar-core:27.1.0
      ports:
        - name: core
          containerPort: 11626
        - name: core-peer
          containerPort: 11625
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        readOnlyRootFilesystem: true
      resources:
        requests:
          cpu: 500m
          memory: 1Gi
