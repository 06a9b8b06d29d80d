action: skip
reason: native-sidecar-unsupported
detail: a native sidecar (restartPolicy Never, sidecar mode auto) needs Kubernetes 1.32, this is 1.28
warnings:
  - "a native sidecar (restartPolicy Never, sidecar mode auto) needs Kubernetes 1.32, this is 1.28: the pod starts without a peer agent"
