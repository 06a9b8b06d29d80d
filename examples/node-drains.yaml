# Four validators that need three, set up so that a node drain does not stop them: see docs/node-drains.md. The Secret
# validator-configs holds a configuration with a seed of its own for each pod, from validator-0.cfg to validator-3.cfg.
apiVersion: v1
kind: Namespace
metadata:
  name: node-drains
  labels:
    peer-discovery.stellar.org/injection: enabled
---
# The network needs three Ready pods. maxUnavailable would allow an eviction even after a validator is scaled away.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: validators
  namespace: node-drains
spec:
  minAvailable: 3
  selector:
    matchLabels:
      stellar.org/node-type: Validator
---
# The way to one validator for peers without an agent. Make one for each validator that they must reach.
apiVersion: v1
kind: Service
metadata:
  name: validator-0-peer
  namespace: node-drains
spec:
  # Peers reach Core while its agent is down, and before it is synced.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: validator-0
  ports:
    - name: core-peer
      port: 11625
---
# Its pods are injected as an ordinary container.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: validator
  namespace: node-drains
spec:
  serviceName: validator
  replicas: 4
  # No Core gets synced alone, so no pod may wait for another.
  podManagementPolicy: Parallel
  # A new template restarts nothing. Then run: kubectl stellar-peers rollout --restart=outdated
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app: validator
  template:
    metadata:
      labels:
        app: validator
        stellar.org/node-type: Validator
      annotations:
        # The pod is Ready only while its Core is healthy.
        peer-discovery.stellar.org/readiness: "true"
    spec:
      # Add the same for topology.kubernetes.io/zone only if every node has that label. Otherwise nothing is spread.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              stellar.org/node-type: Validator
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10000
        fsGroup: 10000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: core
          image: stellar/stellar-core:30.0.0-3642.0e49751aa.noble
          workingDir: /data
          # An existing database must not be created again.
          command:
            - sh
            - -c
            - core="stellar-core --conf /config/stellar-core.cfg"; [ -f stellar.db ] || $core new-db; exec $core run
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          ports:
            - name: core-peer
              containerPort: 11625
            - name: core
              containerPort: 11626
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            # Each Core sees only its own seed.
            - name: config
              mountPath: /config/stellar-core.cfg
              subPathExpr: $(POD_NAME).cfg
              readOnly: true
            - name: data
              mountPath: /data
      volumes:
        - name: config
          secret:
            secretName: validator-configs
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 100Gi
