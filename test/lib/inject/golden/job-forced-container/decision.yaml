action: inject
mode: container
warnings:
  - the peer agent is an ordinary container, so this pod (restartPolicy Never) never completes
