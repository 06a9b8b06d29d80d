# Values for the operator's own chart.
image:
  repository: stellar/stellar-k8s
  tag: 30.0.0-operator
  pullPolicy: IfNotPresent
# The crash analyzer in the operator's own pod crashes at its start, and keeps that pod unready.
sidecar:
  enabled: false
# The hooks need a kubectl that the image lacks, and the first one a service account that does not exist yet.
hooks:
  preInstall:
    enabled: false
  preUpgrade:
    enabled: false
