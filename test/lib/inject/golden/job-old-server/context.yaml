server:
  minor: 28
