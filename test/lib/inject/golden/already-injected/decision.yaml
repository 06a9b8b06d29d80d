action: skip
reason: already-injected
detail: the pod has the container peer-agent
warnings: []
