action: skip
reason: mirror-pod
detail: the pod has the annotation kubernetes.io/config.mirror
warnings: []
