action: skip
reason: windows-pod
detail: spec.os.name is windows
warnings:
  - "spec.os.name is windows: the pod starts without a peer agent"
