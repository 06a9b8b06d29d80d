action: skip
reason: pod-disabled
detail: label peer-discovery.stellar.org/injection is "disabled" on the pod
warnings: []
