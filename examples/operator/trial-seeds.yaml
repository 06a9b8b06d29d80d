# The seeds for validators.yaml and fourth-validator.yaml. They are public: never use them for anything else.
apiVersion: v1
kind: Secret
metadata:
  name: alpha-seed
  namespace: stellar
stringData:
  STELLAR_CORE_SEED: SA2OTSWFKDBWCY52OGGZBY34ZIRD3YOZGH3V5NGYFNJ7XHX23D3JGTSR
---
apiVersion: v1
kind: Secret
metadata:
  name: beta-seed
  namespace: stellar
stringData:
  STELLAR_CORE_SEED: SB3URCN2BRCNH55243G7J7XBAIOFNQDOK2THVPHUB4WCHDN6LHDWSSMF
---
apiVersion: v1
kind: Secret
metadata:
  name: gamma-seed
  namespace: stellar
stringData:
  STELLAR_CORE_SEED: SA6TBG6AOCRRAWZXNU4WOCK5K6XK2B3454MTDIIOPI75JVRKEV22E7EE
---
apiVersion: v1
kind: Secret
metadata:
  name: delta-seed
  namespace: stellar
stringData:
  STELLAR_CORE_SEED: SA67T4CHBHQL7OSUZFPSUEYN2A4WSSPZHB7MQ4DQB7BIK5WTDBQFPONU
