# One more for trial-validators.yaml. It trusts the first three, and they need not know it.
apiVersion: v1
kind: Secret
metadata:
  name: delta-core
  namespace: stellar
stringData:
  stellar-core.cfg: |
    HTTP_PORT=11626
    PUBLIC_HTTP_PORT=false
    PEER_PORT=11625
    NETWORK_PASSPHRASE="stellar-peer-discovery trial"
    NODE_SEED="SA67T4CHBHQL7OSUZFPSUEYN2A4WSSPZHB7MQ4DQB7BIK5WTDBQFPONU delta"
    NODE_IS_VALIDATOR=true
    NODE_HOME_DOMAIN=""
    DATABASE="sqlite3://stellar.db"
    LOG_FILE_PATH=""
    BUCKET_DIR_PATH="buckets"
    UNSAFE_QUORUM=true
    FAILURE_SAFETY=0
    KNOWN_PEERS=[]
    ARTIFICIALLY_ACCELERATE_TIME_FOR_TESTING=true
    ARTIFICIALLY_SET_CLOSE_TIME_FOR_TESTING=5

    [QUORUM_SET]
    THRESHOLD_PERCENT=66
    VALIDATORS=["GC2QBWYNTEICP2SQBE2DOXCIMD6ZTUBCRL2JINYMAVOB65AXZIA4D6CH alpha", "GDFF4YNJUK26RFI6WUESZL4SZDBYDIETOMGBUAAPEM6RMO6ZLBJ47CJJ beta", "GAI2OBQ67DE6WQDB3PCOEZFCUNCWC7C5V3TDSLZG3OZYT2FZDMGCEHXZ gamma"]

    [HISTORY.alpha]
    get="cp /history/alpha/{0} {1}"

    [HISTORY.beta]
    get="cp /history/beta/{0} {1}"

    [HISTORY.gamma]
    get="cp /history/gamma/{0} {1}"
---
# Its pod is injected as an ordinary container.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: delta
  namespace: stellar
spec:
  serviceName: trial
  selector:
    matchLabels:
      app: trial
      validator: delta
  template:
    metadata:
      labels:
        app: trial
        validator: delta
        stellar.org/node-type: Validator
        stellar-network: trial
    spec:
      automountServiceAccountToken: false
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: trial
      securityContext:
        runAsNonRoot: true
        runAsUser: 10000
        fsGroup: 10000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: stellar-core
          image: stellar/stellar-core:30.0.0-3642.0e49751aa.noble
          workingDir: /data
          # An existing database must not be created again.
          command:
            - sh
            - -c
            - |
              core="stellar-core --conf /config/stellar-core.cfg"
              [ -f stellar.db ] || $core new-db
              exec $core run
          ports:
            - name: peer
              containerPort: 11625
            - name: http
              containerPort: 11626
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: config
              mountPath: /config
              readOnly: true
            - name: data
              mountPath: /data
            - name: history
              mountPath: /history
      volumes:
        - name: config
          secret:
            secretName: delta-core
        - name: data
          emptyDir: {}
        - name: history
          persistentVolumeClaim:
            claimName: trial-history
