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
  annotations:
    peer-discovery.stellar.org/core-http-port: "21626"
    peer-discovery.stellar.org/core-peer-port: "21625"
    peer-discovery.stellar.org/reload: connect
    peer-discovery.stellar.org/reload-path: /config-reload?x=1
    peer-discovery.stellar.org/drop-peers: dead
    peer-discovery.stellar.org/log-level: debug
    peer-discovery.stellar.org/candidate: "false"
    peer-discovery.stellar.org/health-port: "21627"
    peer-discovery.stellar.org/agent-image: registry.example:5000/team/agent:2.0.0@sha256:aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
    peer-discovery.stellar.org/agent-cpu-request: 25m
    peer-discovery.stellar.org/agent-memory-request: 96Mi
    peer-discovery.stellar.org/agent-memory-limit: 192Mi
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
