# As Stellar-K8s 76a25f3 makes it of the StellarNode alpha in examples/validators.yaml, recorded on kube-apiserver 1.37.
apiVersion: v1
kind: Pod
metadata:
  generateName: alpha-
  annotations:
    container.apparmor.security.beta.kubernetes.io/stellar-health-check: runtime/default
    container.apparmor.security.beta.kubernetes.io/stellar-node: runtime/default
  labels:
    app.kubernetes.io/component: validator
    app.kubernetes.io/instance: alpha
    app.kubernetes.io/managed-by: stellar-operator
    app.kubernetes.io/name: stellar-node
    stellar-network: testnet
    stellar.org/node-type: Validator
spec:
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - podAffinityTerm:
            labelSelector:
              matchLabels:
                app.kubernetes.io/component: validator
                app.kubernetes.io/name: stellar-node
                stellar-network: testnet
            topologyKey: kubernetes.io/hostname
          weight: 100
  containers:
    - env:
        - name: NETWORK_PASSPHRASE
          value: Test SDF Network ; September 2015
        - name: STELLAR_CORE_WORKER_THREADS
          value: "2"
        - name: STELLAR_CORE_HTTP_QUERY_THREADS
          value: "1"
        - name: STELLAR_CORE_SEED
          valueFrom:
            secretKeyRef:
              key: STELLAR_CORE_SEED
              name: alpha-seed
              optional: false
      image: stellar/stellar-core:30.0.0-operator
      imagePullPolicy: IfNotPresent
      livenessProbe:
        failureThreshold: 3
        httpGet:
          path: /healthz
          port: 8081
          scheme: HTTP
        initialDelaySeconds: 30
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 5
      name: stellar-node
      ports:
        - containerPort: 11625
          protocol: TCP
      readinessProbe:
        failureThreshold: 2
        httpGet:
          path: /readyz
          port: 8081
          scheme: HTTP
        initialDelaySeconds: 60
        periodSeconds: 5
        successThreshold: 1
        timeoutSeconds: 5
      resources:
        limits:
          cpu: "2"
          memory: 4Gi
        requests:
          cpu: 100m
          memory: 256Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        privileged: false
        readOnlyRootFilesystem: true
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      startupProbe:
        failureThreshold: 30
        httpGet:
          path: /healthz
          port: 8081
          scheme: HTTP
        periodSeconds: 10
        successThreshold: 1
        timeoutSeconds: 5
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
      volumeMounts:
        - mountPath: /opt/stellar/data
          name: data
        - mountPath: /config
          name: config
          readOnly: true
        - mountPath: /etc/stellar/tls
          name: tls
          readOnly: true
    - command:
        - /stellar-health-sidecar
      env:
        - name: CORE_URL
          value: http://localhost:11626
        - name: RUST_LOG
          value: info
      image: stellar/stellar-k8s:30.0.0-operator
      imagePullPolicy: IfNotPresent
      name: stellar-health-check
      ports:
        - containerPort: 8081
          name: health
          protocol: TCP
      resources:
        limits:
          cpu: 50m
          memory: 64Mi
        requests:
          cpu: 50m
          memory: 64Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
            - ALL
        privileged: false
        readOnlyRootFilesystem: true
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
  dnsPolicy: ClusterFirst
  restartPolicy: Always
  schedulerName: default-scheduler
  securityContext:
    fsGroup: 10000
    runAsGroup: 10000
    runAsNonRoot: true
    runAsUser: 10000
    seccompProfile:
      type: RuntimeDefault
  terminationGracePeriodSeconds: 30
  topologySpreadConstraints:
    - labelSelector:
        matchLabels:
          app.kubernetes.io/component: validator
          app.kubernetes.io/name: stellar-node
          stellar-network: testnet
      maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
    - labelSelector:
        matchLabels:
          app.kubernetes.io/component: validator
          app.kubernetes.io/name: stellar-node
          stellar-network: testnet
      maxSkew: 1
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: ScheduleAnyway
  volumes:
    - name: data
      persistentVolumeClaim:
        claimName: alpha-data
    - configMap:
        defaultMode: 420
        name: alpha-config
      name: config
    - name: tls
      secret:
        defaultMode: 420
        secretName: alpha-client-cert
