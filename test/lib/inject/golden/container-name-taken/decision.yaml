action: skip
reason: container-name-taken
detail: a container is named peer-agent
warnings:
  - "a container is named peer-agent: the pod starts without a peer agent"
