settings:
  sidecarMode: native
server:
  minor: 27
