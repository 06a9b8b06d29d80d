settings:
  sidecarMode: native
