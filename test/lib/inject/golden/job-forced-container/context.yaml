settings:
  sidecarMode: container
