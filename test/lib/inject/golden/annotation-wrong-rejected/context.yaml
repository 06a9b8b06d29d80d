settings:
  rejectInvalid: true
