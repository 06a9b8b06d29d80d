action: skip
reason: native-sidecar-unsupported
detail: a native sidecar (restartPolicy Always, sidecar mode native) needs Kubernetes 1.29, this is 1.27
warnings:
  - "a native sidecar (restartPolicy Always, sidecar mode native) needs Kubernetes 1.29, this is 1.27: the pod starts without a peer agent"
