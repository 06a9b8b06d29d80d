action: skip
reason: volume-name-taken
detail: a volume is named peer-agent-token
warnings:
  - "a volume is named peer-agent-token: the pod starts without a peer agent"
