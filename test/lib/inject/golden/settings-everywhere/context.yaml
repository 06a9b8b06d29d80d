settings:
  image: registry.example/other-agent:3
  imagePullPolicy: Always
  peersNamespace: peers
  peersConfigMap: peer-list
  peersLease: peer-lease
  staticPeers: 192.0.2.1:11625,192.0.2.2:11625
  pollInterval: 1m
  discoverySource: endpointslices
  maxDialedPeers: 4
