action: skip
reason: volume-name-taken
detail: a volume is named stellar-peers
warnings:
  - "a volume is named stellar-peers: the pod starts without a peer agent"
