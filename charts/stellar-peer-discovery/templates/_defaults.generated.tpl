{{/* Written by `npm run generate` from values.yaml. */}}
{{- define "spd.defaults" -}}
enabled: true
global:
  imageRegistry: ""
  imagePullSecrets: []
nameOverride: ""
fullnameOverride: ""
namespaceOverride: ""
commonLabels: {}
commonAnnotations: {}
injection: webhook
replicas: 2
namespaceSelector: {}
image:
  registry: ""
  repository: stellar-peer-discovery/webhook
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []
webhook:
  failurePolicy: Ignore
  timeoutSeconds: 3
  annotations: {}
  namespaceSelector: {}
  objectSelector: {}
  port: 10250
  healthPort: 8080
  rejectInvalid: false
  sidecarMode: auto
  drainDelay: 5s
  logLevel: info
  certificateNames: []
  tls:
    source: own
    secret:
      name: ""
      caBundle: ""
  certManager:
    duration: 2160h
    issuerRef:
      group: cert-manager.io
      kind: ClusterIssuer
      name: ""
provisioner:
  enabled: true
  lease: stellar-peers-provisioner
  remediation: "off"
  linkedClusters: []
  networkPolicy:
    enabled: false
    apiPorts:
      - 443
      - 6443
peers:
  configMap: stellar-peers
  lease: stellar-peers
agent:
  image:
    registry: ""
    repository: stellar-peer-discovery/agent
    tag: ""
    digest: ""
    pullPolicy: IfNotPresent
  resources:
    requests:
      cpu: 10m
      memory: 64Mi
      ephemeral-storage: 32Mi
    limits:
      cpu: 100m
      memory: 128Mi
      ephemeral-storage: 128Mi
  runAsUser: 65532
  coreHttpPort: 11626
  corePeerPort: 11625
  healthPort: 11627
  pollInterval: 30s
  discovery:
    source: auto
    selector: stellar.org/node-type=Validator
    namespaces: enabled
    staticPeers: []
  reload: auto
  reloadPath: /http-command?admin=true&command=config-reload
  maxDialedPeers: 8
  dropPeers: auto
  readiness: false
  logLevel: info
fencing:
  enabled: true
serviceAccount:
  create: true
  name: ""
  annotations: {}
cli:
  enabled: false
resources:
  requests:
    cpu: 50m
    memory: 96Mi
  limits:
    memory: 256Mi
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop:
      - ALL
hostNetwork: false
dnsPolicy: ""
deploymentStrategy: {}
revisionHistoryLimit: 3
startupProbe:
  periodSeconds: 2
  timeoutSeconds: 1
  failureThreshold: 30
livenessProbe:
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  periodSeconds: 2
  timeoutSeconds: 2
  failureThreshold: 2
service:
  annotations: {}
  ipFamilyPolicy: ""
  ipFamilies: []
podAnnotations: {}
podLabels: {}
priorityClassName: ""
nodeSelector:
  kubernetes.io/os: linux
tolerations: []
affinity: {}
topologySpreadConstraints: []
podDisruptionBudget:
  enabled: true
networkPolicy:
  enabled: true
monitoring:
  serviceMonitor:
    enabled: false
    interval: 30s
    scrapeTimeout: ""
    honorLabels: false
    relabelings: []
    metricRelabelings: []
    labels: {}
  podMonitor:
    enabled: false
    interval: 30s
    scrapeTimeout: ""
    honorLabels: false
    relabelings: []
    metricRelabelings: []
    labels: {}
  prometheusRule:
    enabled: false
    labels: {}
  dashboard:
    enabled: false
    labels:
      grafana_dashboard: "1"
    annotations: {}
    folder: ""
{{- end -}}
