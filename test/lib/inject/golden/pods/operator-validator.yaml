apiVersion: v1
kind: Pod
metadata:
  generateName: validator-a-
  labels:
    app.kubernetes.io/name: stellar-node
    app.kubernetes.io/instance: validator-a
    app.kubernetes.io/component: validator
    app.kubernetes.io/managed-by: stellar-operator
    stellar.org/node-type: Validator
    stellar-network: testnet
spec:
  securityContext:
    runAsNonRoot: true
    runAsUser: 10000
    runAsGroup: 10000
    fsGroup: 10000
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: stellar-node
      image: registry.example/stellar-core:27.1.0
      ports:
        - name: peer
          containerPort: 11625
        - name: http
          containerPort: 11626
      resources:
        requests:
          cpu: 500m
          memory: 1Gi
        limits:
          cpu: "2"
          memory: 4Gi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        readOnlyRootFilesystem: true
      volumeMounts:
        - name: data
          mountPath: /data
  volumes:
    - name: data
      emptyDir: {}
