action: skip
reason: system-namespace
detail: kube-system belongs to Kubernetes
warnings: []
