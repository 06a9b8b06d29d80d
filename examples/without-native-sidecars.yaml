# Clusters before Kubernetes 1.32, whose nodes may lack native sidecars. Validators that stay get an ordinary container
# on every version. Pods that are meant to end would never end with one: before 1.32 they get none, unless the chart's
# value webhook.sidecarMode is container.
# Each Core also needs its configuration and command, as in sdf-chart.yaml.
apiVersion: v1
kind: Namespace
metadata:
  name: without-native-sidecars
  labels:
    peer-discovery.stellar.org/injection: enabled
---
# Its pods are injected as an ordinary container.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: validator
  namespace: without-native-sidecars
spec:
  serviceName: validator
  selector:
    matchLabels:
      app: validator
  template:
    metadata:
      labels:
        app: validator
        stellar.org/node-type: Validator
    spec:
      containers:
        - name: core
          image: stellar/stellar-core:30.0.0-3642.0e49751aa.noble
---
# Its pods are injected as a native sidecar, before Kubernetes 1.32 not at all (native-sidecar-unsupported).
apiVersion: batch/v1
kind: Job
metadata:
  name: rehearsal
  namespace: without-native-sidecars
spec:
  template:
    metadata:
      labels:
        stellar.org/node-type: Validator
    spec:
      restartPolicy: Never
      containers:
        - name: core
          image: stellar/stellar-core:30.0.0-3642.0e49751aa.noble
---
# Catching up takes no peers. With the validator label, the others would dial it in vain. Its pods are not injected (pod-disabled).
apiVersion: batch/v1
kind: Job
metadata:
  name: catchup
  namespace: without-native-sidecars
spec:
  template:
    metadata:
      labels:
        peer-discovery.stellar.org/injection: disabled
    spec:
      restartPolicy: OnFailure
      containers:
        - name: core
          image: stellar/stellar-core:30.0.0-3642.0e49751aa.noble
          args: ["catchup", "current/0"]
