action: skip
reason: invalid-annotation
detail: peer-discovery.stellar.org/reload-path is "/$(POD_IP)", and must be a path that starts with / and may have a query
warnings:
  - 'peer-discovery.stellar.org/reload-path is "/$(POD_IP)", and must be a path that starts with / and may have a query: the pod starts without a peer agent'
