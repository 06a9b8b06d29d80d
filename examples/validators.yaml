# Three StellarNodes for trying out the operator: see docs/operator.md. They have the test network's passphrase, but trust
# only each other, so they start their own ledger. The ARTIFICIALLY_ settings make Core publish its history every 8
# ledgers instead of every 64, so that a Core that starts later catches up sooner.
#
# Its pod is injected as an ordinary container. Listed on network testnet.
apiVersion: stellar.org/v1alpha1
kind: StellarNode
metadata:
  name: alpha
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
        name: alpha-seed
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
---
# Its pod is injected as an ordinary container. Listed on network testnet.
apiVersion: stellar.org/v1alpha1
kind: StellarNode
metadata:
  name: beta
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
        name: beta-seed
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
---
# Its pod is injected as an ordinary container. Listed on network testnet.
apiVersion: stellar.org/v1alpha1
kind: StellarNode
metadata:
  name: gamma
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
        name: gamma-seed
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
