# It follows the three of validators.yaml, which do not count its vote.
#
# Its pod is injected as an ordinary container. Listed on network testnet.
apiVersion: stellar.org/v1alpha1
kind: StellarNode
metadata:
  name: delta
  namespace: stellar
  labels:
    project-id: example
    owner: example
spec:
  nodeType: Validator
  network: testnet
  version: 30.0.0-operator
  # One node is enough.
  podAntiAffinity: Soft
  resources:
    requests: { cpu: 100m, memory: 256Mi }
    limits: { cpu: "2", memory: 4Gi }
  storage: { storageClass: standard, size: 1Gi }
  validatorConfig:
    seedSecretSource:
      localRef:
        name: delta-seed
    quorumSet: |
      UNSAFE_QUORUM=true
      FAILURE_SAFETY=0
      NTP_DRIFT_CHECK_SERVER=""
      ARTIFICIALLY_ACCELERATE_TIME_FOR_TESTING=true
      ARTIFICIALLY_SET_CLOSE_TIME_FOR_TESTING=5
      [QUORUM_SET]
      THRESHOLD_PERCENT=66
      VALIDATORS=[
        "GC2QBWYNTEICP2SQBE2DOXCIMD6ZTUBCRL2JINYMAVOB65AXZIA4D6CH alpha",
        "GDFF4YNJUK26RFI6WUESZL4SZDBYDIETOMGBUAAPEM6RMO6ZLBJ47CJJ beta",
        "GAI2OBQ67DE6WQDB3PCOEZFCUNCWC7C5V3TDSLZG3OZYT2FZDMGCEHXZ gamma"]
