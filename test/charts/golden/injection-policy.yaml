---
# Source: stellar-peer-discovery/templates/networkpolicy.yaml
# The API server calls from the nodes' network, which a policy can't name: the ports are limited, not who calls.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: peers
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: webhook
spec:
  podSelector:
    matchLabels:
      # Those of `helm test`, too.
      app.kubernetes.io/name: stellar-peer-discovery
      app.kubernetes.io/instance: stellar-peer-discovery
  policyTypes: [Ingress, Egress]
  # Policies add up: where another one closes the namespace, as that of the operator's chart does, this opens it.
  egress: [{}]
  ingress:
    - ports:
        - port: 8080
          protocol: TCP
        # Istio's ambient mesh brings all traffic here.
        - port: 15008
          protocol: TCP

---
# Source: stellar-peer-discovery/templates/poddisruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: peers
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: webhook
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: stellar-peer-discovery
      app.kubernetes.io/instance: stellar-peer-discovery
      app.kubernetes.io/component: webhook

---
# Source: stellar-peer-discovery/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: peers
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
automountServiceAccountToken: false

---
# Source: stellar-peer-discovery/templates/injection-policy.yaml
# What the policy injects. Its keys are the webhook's environment variables; what is missing has the webhook's default.
apiVersion: v1
kind: ConfigMap
metadata:
  name: peers-injection
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: injection
data:
  VERSION: "0.4.0"
  AGENT_IMAGE: "registry.example/stellar-peer-discovery/agent:0.4.0"
  AGENT_IMAGE_PULL_POLICY: "IfNotPresent"
  AGENT_CPU_REQUEST: "10m"
  AGENT_CPU_LIMIT: "100m"
  AGENT_MEMORY_REQUEST: "64Mi"
  AGENT_MEMORY_LIMIT: "128Mi"
  AGENT_EPHEMERAL_STORAGE_REQUEST: "32Mi"
  AGENT_EPHEMERAL_STORAGE_LIMIT: "128Mi"
  AGENT_RUN_AS_USER: "65532"
  AGENT_CORE_HTTP_PORT: "11626"
  AGENT_CORE_PEER_PORT: "11625"
  AGENT_HEALTH_PORT: "11627"
  AGENT_POLL_INTERVAL: "30s"
  AGENT_DISCOVERY_SOURCE: "auto"
  AGENT_DISCOVERY_SELECTOR: "stellar.org/node-type=Validator"
  AGENT_DISCOVERY_NAMESPACES: "all"
  AGENT_STATIC_PEERS: ""
  AGENT_RELOAD: "auto"
  AGENT_RELOAD_PATH: "/http-command?admin=true&command=config-reload"
  AGENT_MAX_DIALED_PEERS: "8"
  AGENT_DROP_PEERS: "auto"
  AGENT_READINESS: "false"
  AGENT_LOG_LEVEL: "info"
  SIDECAR_MODE: "auto"
  PEERS_NAMESPACE: "stellar-system"
  PEERS_CONFIGMAP: "stellar-peers"
  PEERS_LEASE: "stellar-peers"

---
# Source: stellar-peer-discovery/templates/static-peers.yaml
# Running agents watch this, and can't write it. It exists also without peers, so that the last one can be removed.
apiVersion: v1
kind: ConfigMap
metadata:
  name: "stellar-peers-static"
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: static-peers
data:
  staticPeers: ""

---
# Source: stellar-peer-discovery/templates/rbac-agent.yaml
# What agents may do. Nobody has these roles by installation: the provisioner binds them to the service accounts of
# injected pods, and to no others.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: peers-agent
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: agent
rules:
  # Find validators.
  - apiGroups: [stellar.org]
    resources: [stellarnodes]
    verbs: [get, list, watch]
  # Read their addresses. Unlike pods, slices hold no secrets.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
  # Read the load balancers that validators advertise.
  - apiGroups: [""]
    resources: [services]
    verbs: [list, watch]
  # See which namespaces are enabled.
  - apiGroups: [""]
    # Also with agent.discovery.namespaces all: pods injected earlier still watch them.
    resources: [namespaces]
    verbs: [list, watch]

---
# Source: stellar-peer-discovery/templates/rbac-agent.yaml
# Bound in each enabled namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: peers-agent-events
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: agent
rules:
  # Report on its own pod.
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create]

---
# Source: stellar-peer-discovery/templates/rbac-viewer.yaml
# What `kubectl stellar-peers` reads. Bind it to the people who look after validators.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: peers-viewer
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: viewer
rules:
  # Find releases.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    verbs: [list]
  # With injection policy: see whether it can work.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingadmissionpolicies, mutatingadmissionpolicybindings, validatingadmissionpolicies]
    verbs: [list]
  # With injection policy: see what it injects.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["peers-injection"]
    verbs: [get]
  # Read the webhook's settings and state.
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get]
  # Find validators whose pods can't be created.
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [list]
  # Find validators that are not listed.
  - apiGroups: [stellar.org]
    resources: [stellarnodes]
    verbs: [list]
  # Count addresses.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list]
  # See which pods have an agent, and why others have none.
  - apiGroups: [""]
    resources: [namespaces, pods, events, limitranges, resourcequotas]
    verbs: [get, list]
  # Find policies that block the API server.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list]
  # Read the list and its copies.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["stellar-peers"]
    verbs: [get, list]
  # See who leads.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: ["stellar-peers"]
    verbs: [get]
  # Read logs, and ask agents for their state. This reaches any HTTP server of any pod.
  - apiGroups: [""]
    resources: [pods/log, pods/proxy]
    verbs: [get]

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: peers
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: webhook
rules:
  # Report pods without an agent.
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create]
  # See which namespaces are enabled.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list, watch]
  # Fit the agent's resources to them.
  - apiGroups: [""]
    resources: [limitranges, resourcequotas]
    verbs: [list, watch]
  # Find injected pods' service accounts, and pods without an agent.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  # Report missing accounts.
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get]
  # Create the list and its copies.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create]
  # Repair them, and remove copies.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["stellar-peers"]
    verbs: [get, list, watch, update, delete]
  # Show agents the addresses of validators.
  - apiGroups: [""]
    resources: [services]
    verbs: [list, watch, create]
  # Repair and remove those Services.
  - apiGroups: [""]
    resources: [services]
    resourceNames: [stellar-validators, stellar-validators-2, stellar-validators-3, stellar-validators-4, stellar-validators-5, stellar-validators-6, stellar-validators-7, stellar-validators-8, stellar-validators-9, stellar-validators-10, stellar-validators-11, stellar-validators-12, stellar-validators-13, stellar-validators-14, stellar-validators-15, stellar-validators-16]
    verbs: [get, update, delete]
  # Grant agents their rights.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    verbs: [list, watch, create]
  # Change or revoke rights to Events.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    resourceNames: ["peers-agent-events"]
    verbs: [get, update, delete]
  # Let agents read validators.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterrolebindings]
    verbs: [get, list, watch, create, update, delete]
  # Bind these roles only.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: ["peers-agent", "peers-agent-events"]
    verbs: [bind]

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: peers
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: webhook
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: peers
subjects:
  - kind: ServiceAccount
    name: peers
    namespace: stellar-system

---
# Source: stellar-peer-discovery/templates/rbac-agent.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: peers-agent
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: agent
rules:
  # Publish the list as leader.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["stellar-peers"]
    verbs: [get, list, watch, patch]
  # Follow the static peers.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["stellar-peers-static"]
    verbs: [list, watch]
  # Elect the leader.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: ["stellar-peers"]
    verbs: [get, list, watch, update]

---
# Source: stellar-peer-discovery/templates/rbac-agent.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: peers-agent-list
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: agent
rules:
  # Publish the list as leader.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["stellar-peers"]
    verbs: [get, list, watch, patch]
  # Follow the static peers.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["stellar-peers-static"]
    verbs: [list, watch]
  # Elect the leader.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: ["stellar-peers"]
    verbs: [get, list, watch, update]

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: peers
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: webhook
rules:
  # With injection policy: write LimitRanges and quotas into its parameter.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: ["peers-injection"]
    verbs: [get, list, watch, patch]
  # Create missing Leases.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  # Elect the provisioner; repair the agents' Lease.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: ["stellar-peers-provisioner", "stellar-peers"]
    verbs: [get, list, watch, update]
  # Change or revoke rights to the list and Lease.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    verbs: [get, update, delete]
  # Bind these roles only.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles]
    resourceNames: ["peers-agent", "peers-agent-list"]
    verbs: [bind]

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: peers
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: webhook
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: peers
subjects:
  - kind: ServiceAccount
    name: peers
    namespace: stellar-system

---
# Source: stellar-peer-discovery/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: peers
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: webhook
spec:
  replicas: 2
  revisionHistoryLimit: 3
  strategy:
    # A replica is there before another goes.
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: stellar-peer-discovery
      app.kubernetes.io/instance: stellar-peer-discovery
      app.kubernetes.io/component: webhook
  template:
    metadata:
      labels:
        app.kubernetes.io/component: webhook
        app.kubernetes.io/instance: stellar-peer-discovery
        app.kubernetes.io/name: stellar-peer-discovery
        istio.io/dataplane-mode: none
        kuma.io/sidecar-injection: disabled
        peer-discovery.stellar.org/webhook: "true"
        sidecar.istio.io/inject: "false"
    spec:
      serviceAccountName: peers
      automountServiceAccountToken: true
      enableServiceLinks: false
      # The drain delay, then what is being answered.
      terminationGracePeriodSeconds: 30
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: webhook
          image: registry.example/stellar-peer-discovery/webhook:0.4.0
          imagePullPolicy: IfNotPresent
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: POD_UID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.uid
            
            - name: WEBHOOK_ENABLED
              value: "false"
            - name: POLICY_PARAMETER
              value: "peers-injection"
            - name: WEBHOOK_CONFIGURATION
              value: "peers"
            - name: SERVICE_NAME
              value: "peers"
            - name: SERVICE_NAMESPACE
              value: "stellar-system"
            - name: CA_SECRET
              value: "peers-ca"
            - name: CERTIFICATE_DIR
              value: ""
            - name: CERTIFICATE_NAMES
              value: ""
            - name: WEBHOOK_ADDRESS
              value: "[::]:10250"
            - name: HEALTH_ADDRESS
              value: "[::]:8080"
            - name: LOG_LEVEL
              value: "info"
            - name: DRAIN_DELAY
              value: "1s"
            - name: NAMESPACE_SELECTOR
              value: "peer-discovery.stellar.org/injection=enabled,kubernetes.io/metadata.name notin (kube-system,kube-public,kube-node-lease),control-plane notin (true),kubernetes.azure.com/managedby notin (aks)"
            - name: POD_SELECTOR
              value: ""
            - name: COMMON_LABELS
              value: "{}"
            - name: COMMON_ANNOTATIONS
              value: "{}"
            - name: PROVISIONER_ENABLED
              value: "true"
            - name: PROVISIONER_LEASE
              value: "stellar-peers-provisioner"
            - name: AGENT_API_PORTS
              value: ""
            - name: REMEDIATION
              value: "off"
            - name: LINKED_CLUSTERS
              value: ""
            - name: AGENT_CLUSTER_ROLE
              value: "peers-agent"
            - name: AGENT_PEERS_ROLE
              value: "peers-agent"
            - name: AGENT_LIST_ROLE
              value: "peers-agent-list"
            - name: AGENT_EVENTS_ROLE
              value: "peers-agent-events"
            - name: AGENT_IMAGE
              value: "registry.example/stellar-peer-discovery/agent:0.4.0"
            - name: AGENT_IMAGE_PULL_POLICY
              value: "IfNotPresent"
            - name: AGENT_CPU_REQUEST
              value: "10m"
            - name: AGENT_CPU_LIMIT
              value: "100m"
            - name: AGENT_MEMORY_REQUEST
              value: "64Mi"
            - name: AGENT_MEMORY_LIMIT
              value: "128Mi"
            - name: AGENT_EPHEMERAL_STORAGE_REQUEST
              value: "32Mi"
            - name: AGENT_EPHEMERAL_STORAGE_LIMIT
              value: "128Mi"
            - name: AGENT_RUN_AS_USER
              value: "65532"
            - name: AGENT_CORE_HTTP_PORT
              value: "11626"
            - name: AGENT_CORE_PEER_PORT
              value: "11625"
            - name: AGENT_HEALTH_PORT
              value: "11627"
            - name: AGENT_POLL_INTERVAL
              value: "30s"
            - name: AGENT_DISCOVERY_SOURCE
              value: "auto"
            - name: AGENT_DISCOVERY_SELECTOR
              value: "stellar.org/node-type=Validator"
            - name: AGENT_DISCOVERY_NAMESPACES
              value: "all"
            - name: AGENT_STATIC_PEERS
              value: ""
            - name: AGENT_RELOAD
              value: "auto"
            - name: AGENT_RELOAD_PATH
              value: "/http-command?admin=true&command=config-reload"
            - name: AGENT_MAX_DIALED_PEERS
              value: "8"
            - name: AGENT_DROP_PEERS
              value: "auto"
            - name: AGENT_READINESS
              value: "false"
            - name: AGENT_LOG_LEVEL
              value: "info"
            - name: SIDECAR_MODE
              value: "auto"
            - name: REJECT_INVALID
              value: "false"
            - name: PEERS_NAMESPACE
              value: "stellar-system"
            - name: PEERS_CONFIGMAP
              value: "stellar-peers"
            - name: PEERS_LEASE
              value: "stellar-peers"
          ports:
            - name: health
              containerPort: 8080
              protocol: TCP
          # Before the process is told to end: the API server stops calling it meanwhile. No shell is needed.
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          startupProbe:
            httpGet:
              path: /healthz
              port: health
            failureThreshold: 30
            periodSeconds: 2
            timeoutSeconds: 1
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            failureThreshold: 6
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            failureThreshold: 2
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 50m
              memory: 96Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          terminationMessagePolicy: FallbackToLogsOnError
      nodeSelector:
        kubernetes.io/os: linux
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: stellar-peer-discovery
              app.kubernetes.io/instance: stellar-peer-discovery
              app.kubernetes.io/component: webhook

---
# Source: stellar-peer-discovery/templates/injection-policy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: peers
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: injection
spec:
  failurePolicy: Ignore
  # Another policy or webhook may add containers after this one.
  reinvocationPolicy: IfNeeded
  paramKind:
    apiVersion: v1
    kind: ConfigMap
  matchConstraints:
    matchPolicy: Equivalent
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
        scope: Namespaced
    namespaceSelector:
      matchLabels:
        peer-discovery.stellar.org/injection: enabled
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system, kube-public, kube-node-lease]
        - key: control-plane
          operator: NotIn
          values: ["true"]
        - key: kubernetes.azure.com/managedby
          operator: NotIn
          values: [aks]
    objectSelector:
      {}
  matchConditions:
    - name: not-disabled
      expression: object.metadata.?labels[?'peer-discovery.stellar.org/injection'].orValue('').lowerAscii() != 'disabled'
    - name: validator-or-asked-for
      expression: object.metadata.?labels[?'peer-discovery.stellar.org/injection'].hasValue() ||
        object.metadata.?labels[?'stellar.org/node-type'].orValue('').lowerAscii() == 'validator'
    - name: not-a-mirror-pod
      expression: "!object.metadata.?annotations[?'kubernetes.io/config.mirror'].hasValue()"
  variables:
    - name: labels
      expression: object.metadata.?labels.orValue({})
    - name: annotations
      expression: object.metadata.?annotations.orValue({})
    - name: containers
      expression: object.spec.containers + object.spec.?initContainers.orValue([])
    - name: spelled
      expression: "variables.annotations.transformMap(name, typed, name.startsWith('peer-discovery.stellar.org/'),
        [typed.trim()].map(value, name in ['peer-discovery.stellar.org/reload', 'peer-discovery.stellar.org/drop-peers',
        'peer-discovery.stellar.org/readiness', 'peer-discovery.stellar.org/log-level',
        'peer-discovery.stellar.org/candidate'] ? value.lowerAscii() : name in
        ['peer-discovery.stellar.org/agent-cpu-request', 'peer-discovery.stellar.org/agent-memory-request',
        'peer-discovery.stellar.org/agent-memory-limit'] && value.matches('[KMGTPEkmgtpe][Ii]$') ? value.substring(0,
        size(value) - 1).upperAscii() + 'i' : value)[0])"
    - name: slips
      expression: "['peer-discovery.stellar.org/agent-cpu-request'].filter(name, name in variables.spelled &&
        [variables.spelled[name]].exists(value,
        value.matches('^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([eE][+-]?[0-9]{1,3}|[numkMGTPE]|[KMGTPE]i)?$') &&
        isQuantity(value) && quantity(value).isGreaterThan(quantity('0')) && !(!quantity(value).isLessThan(quantity('0'))
        && !quantity(value).isGreaterThan(quantity('4'))))) +
        ['peer-discovery.stellar.org/agent-memory-request'].filter(name, name in variables.spelled &&
        [variables.spelled[name]].exists(value,
        value.matches('^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([eE][+-]?[0-9]{1,3}|[numkMGTPE]|[KMGTPE]i)?$') &&
        isQuantity(value) && quantity(value).isGreaterThan(quantity('0')) &&
        !(!quantity(value).isLessThan(quantity('1Mi')) && !quantity(value).isGreaterThan(quantity('16Gi'))))) +
        ['peer-discovery.stellar.org/agent-memory-limit'].filter(name, name in variables.spelled &&
        [variables.spelled[name]].exists(value,
        value.matches('^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([eE][+-]?[0-9]{1,3}|[numkMGTPE]|[KMGTPE]i)?$') &&
        isQuantity(value) && quantity(value).isGreaterThan(quantity('0')) &&
        !(!quantity(value).isLessThan(quantity('16Mi')))))"
    - name: given
      expression: variables.spelled.transformMap(name, value, !(name in variables.slips), value)
    - name: image
      expression: variables.given[?'peer-discovery.stellar.org/agent-image'].orValue(params.data['AGENT_IMAGE'])
    - name: imagePullPolicy
      expression: params.?data[?'AGENT_IMAGE_PULL_POLICY'].orValue('IfNotPresent')
    - name: cpuRequest
      expression: variables.given[?'peer-discovery.stellar.org/agent-cpu-request'].orValue(params.?data[?'AGENT_CPU_REQUEST'].orValue('10m'))
    - name: cpuLimit
      expression: params.?data[?'AGENT_CPU_LIMIT'].orValue('100m')
    - name: memoryRequest
      expression: variables.given[?'peer-discovery.stellar.org/agent-memory-request'].orValue(params.?data[?'AGENT_MEMORY_REQUEST'].orValue('64Mi'))
    - name: memoryLimit
      expression: variables.given[?'peer-discovery.stellar.org/agent-memory-limit'].orValue(params.?data[?'AGENT_MEMORY_LIMIT'].orValue('128Mi'))
    - name: storageRequest
      expression: params.?data[?'AGENT_EPHEMERAL_STORAGE_REQUEST'].orValue('32Mi')
    - name: storageLimit
      expression: params.?data[?'AGENT_EPHEMERAL_STORAGE_LIMIT'].orValue('128Mi')
    - name: runAsUser
      expression: params.?data[?'AGENT_RUN_AS_USER'].orValue('65532')
    - name: healthPort
      expression: variables.given[?'peer-discovery.stellar.org/health-port'].orValue(params.?data[?'AGENT_HEALTH_PORT'].orValue('11627'))
    - name: pollInterval
      expression: params.?data[?'AGENT_POLL_INTERVAL'].orValue('30s')
    - name: discoverySource
      expression: params.?data[?'AGENT_DISCOVERY_SOURCE'].orValue('auto')
    - name: discoverySelector
      expression: params.?data[?'AGENT_DISCOVERY_SELECTOR'].orValue('stellar.org/node-type=Validator')
    - name: discoveryNamespaces
      expression: params.?data[?'AGENT_DISCOVERY_NAMESPACES'].orValue('enabled')
    - name: staticPeers
      expression: params.?data[?'AGENT_STATIC_PEERS'].orValue('')
    - name: reload
      expression: variables.given[?'peer-discovery.stellar.org/reload'].orValue(params.?data[?'AGENT_RELOAD'].orValue('auto'))
    - name: reloadPath
      expression: variables.given[?'peer-discovery.stellar.org/reload-path'].orValue(params.?data[?'AGENT_RELOAD_PATH'].orValue('/http-command?admin=true&command=config-reload'))
    - name: maxDialedPeers
      expression: params.?data[?'AGENT_MAX_DIALED_PEERS'].orValue('8')
    - name: dropPeers
      expression: variables.given[?'peer-discovery.stellar.org/drop-peers'].orValue(params.?data[?'AGENT_DROP_PEERS'].orValue('auto'))
    - name: readiness
      expression: variables.given[?'peer-discovery.stellar.org/readiness'].orValue(params.?data[?'AGENT_READINESS'].orValue('false'))
    - name: logLevel
      expression: variables.given[?'peer-discovery.stellar.org/log-level'].orValue(params.?data[?'AGENT_LOG_LEVEL'].orValue('info'))
    - name: sidecarMode
      expression: params.?data[?'SIDECAR_MODE'].orValue('auto')
    - name: peersNamespace
      expression: params.?data[?'PEERS_NAMESPACE'].orValue('stellar-system')
    - name: peersConfigMap
      expression: params.?data[?'PEERS_CONFIGMAP'].orValue('stellar-peers')
    - name: peersLease
      expression: params.?data[?'PEERS_LEASE'].orValue('stellar-peers')
    - name: memoryLimitSetting
      expression: params.?data[?'AGENT_MEMORY_LIMIT'].orValue('128Mi')
    - name: withPeerPort
      expression: object.spec.containers.filter(own, variables.labels[?'stellar.org/node-type'].orValue('').lowerAscii() ==
        'validator' && ([own].map(c, c.?ports.orValue([]).filter(p, p.?name.orValue('') == 'peer' &&
        p.?protocol.orValue('TCP') == 'TCP')).filter(found, size(found) > 0).map(found, string(found[0].containerPort)) +
        [''])[0] != '')
    - name: declaredHttp
      expression: "([(object.spec.containers.map(c, c.?ports.orValue([]).filter(p, p.?name.orValue('') == 'core' &&
        p.?protocol.orValue('TCP') == 'TCP')).filter(found, size(found) > 0).map(found, string(found[0].containerPort)) +
        [''])[0], variables.given[?'peer-discovery.stellar.org/core-peer-port'].orValue('') != '11626' &&
        object.spec.containers.exists(c, c.?ports.orValue([]).exists(p, p.containerPort == 11626 &&
        p.?protocol.orValue('TCP') == 'TCP' && !(p.?name.orValue('') in ['core-peer', 'peer']))) ? '' :
        (variables.withPeerPort.map(c, c.?ports.orValue([]).filter(p, p.?name.orValue('') == 'http' &&
        p.?protocol.orValue('TCP') == 'TCP')).filter(found, size(found) > 0).map(found, string(found[0].containerPort)) +
        [''])[0]].filter(port, port != '') + ['']).map(port, port == '11626' ? '' : port)[0]"
    - name: declaredPeer
      expression: "([(object.spec.containers.map(c, c.?ports.orValue([]).filter(p, p.?name.orValue('') == 'core-peer' &&
        p.?protocol.orValue('TCP') == 'TCP')).filter(found, size(found) > 0).map(found, string(found[0].containerPort)) +
        [''])[0], variables.given[?'peer-discovery.stellar.org/core-http-port'].orValue('') != '11625' &&
        object.spec.containers.exists(c, c.?ports.orValue([]).exists(p, p.containerPort == 11625 &&
        p.?protocol.orValue('TCP') == 'TCP' && !(p.?name.orValue('') in ['core', 'http']))) ? '' :
        (variables.withPeerPort.map(c, c.?ports.orValue([]).filter(p, p.?name.orValue('') == 'peer' &&
        p.?protocol.orValue('TCP') == 'TCP')).filter(found, size(found) > 0).map(found, string(found[0].containerPort)) +
        [''])[0]].filter(port, port != '') + ['']).map(port, port == '11625' ? '' : port)[0]"
    - name: coreHttpPort
      expression: "variables.given[?'peer-discovery.stellar.org/core-http-port'].orValue(variables.declaredHttp in ['',
        variables.given[?'peer-discovery.stellar.org/core-peer-port'].orValue(variables.declaredPeer != '' ?
        variables.declaredPeer : params.?data[?'AGENT_CORE_PEER_PORT'].orValue('11625'))] ?
        params.?data[?'AGENT_CORE_HTTP_PORT'].orValue('11626') : variables.declaredHttp)"
    - name: corePeerPort
      expression: "variables.given[?'peer-discovery.stellar.org/core-peer-port'].orValue(variables.declaredPeer in ['',
        variables.coreHttpPort] ? params.?data[?'AGENT_CORE_PEER_PORT'].orValue('11625') : variables.declaredPeer)"
    - name: candidate
      expression: "variables.given[?'peer-discovery.stellar.org/candidate'].orValue(variables.labels[?'stellar.org/node-type'\
        ].orValue('').lowerAscii() == 'validator' ? 'true' : 'auto')"
    - name: invalidAnnotations
      expression: "variables.given.filter(name, [variables.given[name]].exists(value, !(name ==
        'peer-discovery.stellar.org/agent-image' ?
        value.matches(r'^[a-zA-Z0-9][a-zA-Z0-9._-]*(:\\d{1,5})?(/[a-z0-9][a-z0-9._-]*)*(:[\\w][\\w.-]{0,127})?(@[a-z0-9]+\
        ([+._-][a-z0-9]+)*:[0-9a-fA-F]{32,})?$') && size(value) <= 400 : name ==
        'peer-discovery.stellar.org/agent-cpu-request' ?
        value.matches('^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([eE][+-]?[0-9]{1,3}|[numkMGTPE]|[KMGTPE]i)?$') &&
        isQuantity(value) && quantity(value).isGreaterThan(quantity('0')) : name ==
        'peer-discovery.stellar.org/agent-memory-request' ?
        value.matches('^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([eE][+-]?[0-9]{1,3}|[numkMGTPE]|[KMGTPE]i)?$') &&
        isQuantity(value) && quantity(value).isGreaterThan(quantity('0')) : name ==
        'peer-discovery.stellar.org/agent-memory-limit' ?
        value.matches('^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([eE][+-]?[0-9]{1,3}|[numkMGTPE]|[KMGTPE]i)?$') &&
        isQuantity(value) && quantity(value).isGreaterThan(quantity('0')) : name ==
        'peer-discovery.stellar.org/core-http-port' ? value.matches('^[1-9][0-9]{0,4}$') && int(value) >= 1 && int(value)
        <= 65535 : name == 'peer-discovery.stellar.org/core-peer-port' ? value.matches('^[1-9][0-9]{0,4}$') && int(value)
        >= 1 && int(value) <= 65535 : name == 'peer-discovery.stellar.org/health-port' ?
        value.matches('^[1-9][0-9]{0,4}$') && int(value) >= 1024 && int(value) <= 65535 : name ==
        'peer-discovery.stellar.org/reload' ? value in ['auto', 'http', 'connect', 'off'] : name ==
        'peer-discovery.stellar.org/reload-path' ? value.matches(r\"^/[A-Za-z0-9\\-._~!&'()*+,;=:@%/?]*$\") && size(value)
        <= 1024 : name == 'peer-discovery.stellar.org/drop-peers' ? value in ['never', 'dead', 'auto'] : name ==
        'peer-discovery.stellar.org/readiness' ? value in ['true', 'false'] : name ==
        'peer-discovery.stellar.org/log-level' ? value in ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'] :
        name == 'peer-discovery.stellar.org/candidate' ? value in ['true', 'false'] : name in
        ['peer-discovery.stellar.org/injected-version', 'peer-discovery.stellar.org/advertise-address']))).map(name, name
        + {'peer-discovery.stellar.org/agent-image': ' must be an image reference such as
        registry.example/stellar-peer-agent:1.0.0', 'peer-discovery.stellar.org/agent-cpu-request': ' must be a positive
        quantity such as 10m or 64Mi', 'peer-discovery.stellar.org/agent-memory-request': ' must be a positive quantity
        such as 10m or 64Mi', 'peer-discovery.stellar.org/agent-memory-limit': ' must be a positive quantity such as 10m
        or 64Mi', 'peer-discovery.stellar.org/core-http-port': ' must be a port from 1 to 65535',
        'peer-discovery.stellar.org/core-peer-port': ' must be a port from 1 to 65535',
        'peer-discovery.stellar.org/health-port': ' must be a port from 1024 to 65535',
        'peer-discovery.stellar.org/reload': ' must be auto, http, connect or off',
        'peer-discovery.stellar.org/reload-path': ' must be a path that starts with / and may have a query',
        'peer-discovery.stellar.org/drop-peers': ' must be never, dead or auto', 'peer-discovery.stellar.org/readiness': '
        must be true or false', 'peer-discovery.stellar.org/log-level': ' must be fatal, error, warn, info, debug, trace
        or silent', 'peer-discovery.stellar.org/candidate': ' must be true or false'}[?name].orValue(' is unknown; after
        peer-discovery.stellar.org/ there can be agent-image, agent-cpu-request, agent-memory-request, agent-memory-limit,
        core-http-port, core-peer-port, health-port, reload, reload-path, drop-peers, readiness, log-level, candidate')) +
        (variables.given[?'peer-discovery.stellar.org/core-http-port'].hasValue() && variables.coreHttpPort in
        [variables.corePeerPort, variables.healthPort] ? ['peer-discovery.stellar.org/core-http-port must differ from the
        other ports of Core and the agent'] : []) +
        (variables.given[?'peer-discovery.stellar.org/core-peer-port'].hasValue() && variables.corePeerPort in
        [variables.coreHttpPort, variables.healthPort] ? ['peer-discovery.stellar.org/core-peer-port must differ from the
        other ports of Core and the agent'] : []) + (variables.given[?'peer-discovery.stellar.org/health-port'].hasValue()
        && variables.healthPort in [variables.coreHttpPort, variables.corePeerPort] ?
        ['peer-discovery.stellar.org/health-port must differ from the other ports of Core and the agent'] : []) +
        (variables.given[?'peer-discovery.stellar.org/agent-memory-limit'].hasValue() &&
        [variables.given[?'peer-discovery.stellar.org/agent-memory-request'].orValue('0'),
        variables.given[?'peer-discovery.stellar.org/agent-memory-limit'].value()].all(value, isQuantity(value)) &&
        quantity(variables.given[?'peer-discovery.stellar.org/agent-memory-request'].orValue('0')).isGreaterThan(quantity\
        (variables.given[?'peer-discovery.stellar.org/agent-memory-limit'].value())) ?
        ['peer-discovery.stellar.org/agent-memory-request must be at most the limit'] : [])"
    - name: sharesPodResources
      expression: "['requests', 'limits'].exists(side, object.spec.?resources[?side].orValue({}).exists(name, name in ['cpu',
        'memory'] || name.startsWith('hugepages-')))"
    - name: amounts
      expression: variables.containers.map(c, ['cpu', 'memory'].map(r,
        [quantity(string(c.?resources.?requests[?r].orValue('0'))),
        quantity(string(c.?resources.?limits[?r].orValue('0')))]))
    - name: quality
      expression: "variables.amounts.all(c, c.all(a, a.all(q, q.compareTo(quantity('0')) == 0))) ? 'BestEffort' :
        variables.amounts.all(c, c.all(a, a[0].compareTo(quantity('0')) != 0 && a[0].compareTo(a[1]) == 0)) ? 'Guaranteed'
        : 'Burstable'"
    - name: hasCpuLimit
      expression: variables.containers.all(c, c.?resources.?limits[?'cpu'].hasValue())
    - name: folded
      expression: "params.?data[?(request.namespace + '.' + (variables.quality == 'Burstable' && variables.hasCpuLimit ?
        'Limited' : variables.quality))].orValue('')"
    - name: keptMemoryLimit
      expression: "(variables.quality != 'Guaranteed' ||
        !quantity(variables.memoryLimitSetting).isGreaterThan(quantity('64Gi'))) ? variables.memoryLimitSetting :
        (quantity('128Mi').compareTo(quantity(variables.memoryRequest)) >= 0 ? '128Mi' : variables.memoryRequest)"
    - name: keptCpuLimit
      expression: "(variables.quality != 'Guaranteed' || !quantity(variables.cpuLimit).isGreaterThan(quantity('32'))) ?
        variables.cpuLimit : '100m'"
    - name: agentMemoryLimit
      expression: "variables.given[?'peer-discovery.stellar.org/agent-memory-limit'].hasValue() && (variables.quality !=
        'Guaranteed' || !quantity(variables.memoryLimit).isGreaterThan(quantity('64Gi'))) ? variables.memoryLimit :
        (quantity(variables.keptMemoryLimit).compareTo(quantity(variables.given[?'peer-discovery.stellar.org/agent-memory\
        -request'].orValue('0'))) >= 0 ? variables.keptMemoryLimit :
        variables.given[?'peer-discovery.stellar.org/agent-memory-request'].orValue('0'))"
    - name: agentMemoryRequest
      expression: "variables.quality == 'Guaranteed' ||
        (quantity(variables.memoryRequest).compareTo(quantity(variables.agentMemoryLimit)) >= 0 ? variables.memoryRequest
        : variables.agentMemoryLimit) == variables.memoryRequest ? variables.agentMemoryLimit : variables.memoryRequest"
    - name: agentCpuLimit
      expression: "variables.quality == 'Guaranteed' &&
        variables.given[?'peer-discovery.stellar.org/agent-cpu-request'].hasValue() ? variables.cpuRequest :
        (quantity(variables.keptCpuLimit).compareTo(quantity(variables.cpuRequest)) >= 0 ? variables.keptCpuLimit :
        variables.cpuRequest)"
    - name: neededRequests
      expression: "variables.sharesPodResources ? {} : variables.folded != '' ? (variables.folded.split(';')[0] == '' ? {} :
        variables.folded.split(';')[0].split(',').transformMapEntry(i, entry, {entry.split('=')[0]: entry.split('=')[1]}))
        : variables.quality == 'BestEffort' ? {} : {'cpu': variables.quality == 'Guaranteed' ? variables.agentCpuLimit :
        variables.cpuRequest, 'memory': variables.agentMemoryRequest}"
    - name: neededLimits
      expression: "variables.sharesPodResources ? {} : variables.folded != '' ? (variables.folded.split(';')[1] == '' ? {} :
        variables.folded.split(';')[1].split(',').transformMapEntry(i, entry, {entry.split('=')[0]: entry.split('=')[1]}))
        : variables.quality == 'BestEffort' ? {} : {?'cpu': variables.hasCpuLimit ? optional.of(variables.agentCpuLimit) :
        optional.none(), 'memory': variables.agentMemoryLimit}"
    - name: sidecars
      expression: object.spec.?initContainers.orValue([]).filter(c, c.?restartPolicy.orValue('') == 'Always')
    - name: initContainers
      expression: object.spec.?initContainers.orValue([]).filter(c, c.?restartPolicy.orValue('') != 'Always')
    - name: wantedRequests
      expression: "(variables.neededRequests.filter(name, name != 'ephemeral-storage') +
        ['ephemeral-storage']).transformMapEntry(i, name, {string(name):
        string(variables.neededRequests[?name].orValue(quantity(variables.storageRequest).isGreaterThan(quantity(variable\
        s.storageLimit)) ? variables.storageLimit : variables.storageRequest))})"
    - name: wantedLimits
      expression: "(variables.neededLimits.filter(name, name != 'ephemeral-storage') +
        ['ephemeral-storage']).transformMapEntry(i, name, {string(name):
        string(variables.neededLimits[?name].orValue((quantity(variables.storageLimit).compareTo(quantity(variables.wante\
        dRequests['ephemeral-storage'])) >= 0 ? variables.storageLimit :
        variables.wantedRequests['ephemeral-storage'])))})"
    - name: getsStorage
      expression: "object.spec.containers.all(c, c.?resources.?limits[?'ephemeral-storage'].hasValue()) &&
        (size(variables.wantedRequests) + size(variables.wantedLimits) == 0 || params.?data[?(request.namespace +
        '.largest')].orValue('').split(',').all(entry, entry == '' || [entry.split('=')[0].split('.')].all(of,
        [[variables.sidecars.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(),
        object.spec.containers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(), ([0.0] +
        variables.initContainers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat())).max()]].all(sums, sums[0] +
        [sums[1] + quantity((of[0] == 'limits' ? variables.wantedLimits :
        variables.wantedRequests)[?of[1]].orValue('0')).asApproximateFloat(), sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005 || !(sums[0] + [sums[1], sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005) && quantity((of[0] == 'limits' ?
        variables.wantedLimits : variables.wantedRequests)[?of[1]].orValue('0')).asApproximateFloat() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005)))) && (size(variables.wantedRequests) +
        size(variables.wantedLimits) == 0 || params.?data[?(request.namespace +
        '.room')].orValue('').split(',').all(entry, entry == '' || [entry.split('=')[0].split('.')].all(of,
        [[quantity(string(object.spec.?overhead[?of[1]].orValue('0'))).asApproximateFloat() + variables.sidecars.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(),
        object.spec.containers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(), ([0.0] +
        variables.initContainers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat())).max()]].all(sums, sums[0] +
        [sums[1] + quantity((of[0] == 'limits' ? variables.wantedLimits :
        variables.wantedRequests)[?of[1]].orValue('0')).asApproximateFloat(), sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005 || !(sums[0] + [sums[1], sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005) && quantity((of[0] == 'limits' ?
        variables.wantedLimits : variables.wantedRequests)[?of[1]].orValue('0')).asApproximateFloat() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005))))"
    - name: agentRequests
      expression: "variables.getsStorage ? variables.wantedRequests : variables.neededRequests"
    - name: agentLimits
      expression: "variables.getsStorage ? variables.wantedLimits : variables.neededLimits"
    - name: obstacle
      expression: "(variables.labels[?'peer-discovery.stellar.org/injected'].orValue('') == 'true' &&
        variables.containers.exists(c, c.name == 'peer-agent')) ? 'already-injected' :
        (variables.labels[?'peer-discovery.stellar.org/injection'].orValue('enabled').lowerAscii() != 'enabled') ?
        'invalid-label' : (object.spec.?os.?name.orValue('') == 'windows' || ['kubernetes.io/os',
        'beta.kubernetes.io/os'].exists(name, object.spec.?nodeSelector[?name].orValue('') == 'windows')) ? 'windows-pod'
        : (variables.containers.exists(c, c.name == 'peer-agent')) ? 'container-name-taken' :
        (object.spec.?volumes.orValue([]).exists(v, v.name in ['stellar-peers', 'peer-agent-token'])) ?
        'volume-name-taken' : (size(variables.invalidAnnotations) > 0) ? 'invalid-annotation' :
        (variables.containers.exists(c, (c.?restartPolicy.orValue('') == 'Always' || object.spec.containers.exists(o,
        o.name == c.name)) && c.?ports.orValue([]).exists(p, string(p.containerPort) == variables.healthPort &&
        p.?protocol.orValue('TCP') == 'TCP'))) ? 'health-port-taken' : (variables.annotations.map(name, size(bytes(name))
        + size(bytes(variables.annotations[name]))).sum() > 262044) ? 'annotations-full' : (variables.folded == 'none' ||
        variables.folded != '' && (variables.sharesPodResources || ['peer-discovery.stellar.org/agent-cpu-request',
        'peer-discovery.stellar.org/agent-memory-request', 'peer-discovery.stellar.org/agent-memory-limit'].exists(name,
        name in variables.given))) ? 'limit-range' : (variables.sharesPodResources && ['cpu', 'memory'].exists(r,
        !object.spec.resources.?limits[?r].hasValue() && variables.containers.all(c,
        c.?resources.?limits[?r].hasValue()))) ? 'pod-resources' : (!(size(variables.neededRequests) +
        size(variables.neededLimits) == 0 || params.?data[?(request.namespace +
        '.largest')].orValue('').split(',').all(entry, entry == '' || [entry.split('=')[0].split('.')].all(of,
        [[variables.sidecars.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(),
        object.spec.containers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(), ([0.0] +
        variables.initContainers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat())).max()]].all(sums, sums[0] +
        [sums[1] + quantity((of[0] == 'limits' ? variables.neededLimits :
        variables.neededRequests)[?of[1]].orValue('0')).asApproximateFloat(), sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005 || !(sums[0] + [sums[1], sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005) && quantity((of[0] == 'limits' ?
        variables.neededLimits : variables.neededRequests)[?of[1]].orValue('0')).asApproximateFloat() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005))))) ? 'limit-range' :
        (!(size(variables.neededRequests) + size(variables.neededLimits) == 0 || params.?data[?(request.namespace +
        '.room')].orValue('').split(',').all(entry, entry == '' || [entry.split('=')[0].split('.')].all(of,
        [[quantity(string(object.spec.?overhead[?of[1]].orValue('0'))).asApproximateFloat() + variables.sidecars.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(),
        object.spec.containers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(), ([0.0] +
        variables.initContainers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat())).max()]].all(sums, sums[0] +
        [sums[1] + quantity((of[0] == 'limits' ? variables.neededLimits :
        variables.neededRequests)[?of[1]].orValue('0')).asApproximateFloat(), sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005 || !(sums[0] + [sums[1], sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005) && quantity((of[0] == 'limits' ?
        variables.neededLimits : variables.neededRequests)[?of[1]].orValue('0')).asApproximateFloat() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005))))) ? 'resource-quota' : ''"
    - name: isNative
      expression: "variables.sidecarMode == 'auto' ? object.spec.?restartPolicy.orValue('Always') != 'Always' :
        variables.sidecarMode == 'native'"
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: "variables.obstacle != '' ? [] : (object.metadata.?labels.hasValue() ? [] : [JSONPatch{op: 'add', path:
          '/metadata/labels', value: Object.metadata.labels{}}]) + (object.metadata.?annotations.hasValue() ? [] :
          [JSONPatch{op: 'add', path: '/metadata/annotations', value: Object.metadata.annotations{}}]) +
          (object.spec.?volumes.hasValue() ? [] : [JSONPatch{op: 'add', path: '/spec/volumes', value: []}]) +
          (!variables.isNative || object.spec.?initContainers.hasValue() ? [] : [JSONPatch{op: 'add', path:
          '/spec/initContainers', value: []}]) + [JSONPatch{op: 'add', path:
          '/metadata/labels/peer-discovery.stellar.org~1injected', value: 'true'}, JSONPatch{op: 'add', path:
          '/metadata/annotations/peer-discovery.stellar.org~1injected-version', value:
          params.?data[?'VERSION'].orValue('unknown')}, JSONPatch{op: 'add', path: '/spec/volumes/-', value:
          Object.spec.volumes{name: 'stellar-peers', configMap: Object.spec.volumes.configMap{name:
          variables.peersConfigMap, optional: true}}}, JSONPatch{op: 'add', path: '/spec/volumes/-', value:
          Object.spec.volumes{name: 'peer-agent-token', projected: Object.spec.volumes.projected{sources:
          [Object.spec.volumes.projected.sources{serviceAccountToken:
          Object.spec.volumes.projected.sources.serviceAccountToken{path: 'token', expirationSeconds: 3600}},
          Object.spec.volumes.projected.sources{configMap: Object.spec.volumes.projected.sources.configMap{name:
          'kube-root-ca.crt', items: [Object.spec.volumes.projected.sources.configMap.items{key: 'ca.crt', path:
          'ca.crt'}], optional: true}}, Object.spec.volumes.projected.sources{downwardAPI:
          Object.spec.volumes.projected.sources.downwardAPI{items:
          [Object.spec.volumes.projected.sources.downwardAPI.items{path: 'namespace', fieldRef:
          Object.spec.volumes.projected.sources.downwardAPI.items.fieldRef{fieldPath: 'metadata.namespace'}}]}}]}}},
          JSONPatch{op: 'add', path: variables.isNative ? '/spec/initContainers/-' : '/spec/containers/-', value:
          Object.spec.containers{name: 'peer-agent', image: variables.image, imagePullPolicy: variables.imagePullPolicy,
          ?restartPolicy: variables.isNative ? optional.of('Always') : optional.none(), env:
          [Object.spec.containers.env{name: 'POD_NAME', valueFrom: Object.spec.containers.env.valueFrom{fieldRef:
          Object.spec.containers.env.valueFrom.fieldRef{fieldPath: 'metadata.name'}}}, Object.spec.containers.env{name:
          'POD_NAMESPACE', valueFrom: Object.spec.containers.env.valueFrom{fieldRef:
          Object.spec.containers.env.valueFrom.fieldRef{fieldPath: 'metadata.namespace'}}},
          Object.spec.containers.env{name: 'POD_UID', valueFrom: Object.spec.containers.env.valueFrom{fieldRef:
          Object.spec.containers.env.valueFrom.fieldRef{fieldPath: 'metadata.uid'}}}, Object.spec.containers.env{name:
          'POD_IP', valueFrom: Object.spec.containers.env.valueFrom{fieldRef:
          Object.spec.containers.env.valueFrom.fieldRef{fieldPath: 'status.podIP'}}}, Object.spec.containers.env{name:
          'CORE_URL', value: 'http://127.0.0.1:' + variables.coreHttpPort}, Object.spec.containers.env{name:
          'CORE_PEER_PORT', value: variables.corePeerPort}, Object.spec.containers.env{name: 'PEERS_NAMESPACE', value:
          variables.peersNamespace}, Object.spec.containers.env{name: 'PEERS_CONFIGMAP', value: variables.peersConfigMap},
          Object.spec.containers.env{name: 'PEERS_LEASE', value: variables.peersLease}, Object.spec.containers.env{name:
          'PEERS_DIR', value: '/etc/stellar-peers'}, Object.spec.containers.env{name: 'POLL_INTERVAL', value:
          variables.pollInterval}, Object.spec.containers.env{name: 'DISCOVERY_SOURCE', value: variables.discoverySource},
          Object.spec.containers.env{name: 'DISCOVERY_SELECTOR', value: variables.discoverySelector},
          Object.spec.containers.env{name: 'DISCOVERY_NAMESPACES', value: variables.discoveryNamespaces},
          ?variables.staticPeers != '' ? optional.of(Object.spec.containers.env{name: 'STATIC_PEERS', value:
          variables.staticPeers}) : optional.none(), ?variables.staticPeers != '' ?
          optional.of(Object.spec.containers.env{name: 'STATIC_PEERS_FROM_CHART', value: 'true'}) : optional.none(),
          Object.spec.containers.env{name: 'CANDIDATE', value: variables.candidate}, Object.spec.containers.env{name:
          'RELOAD', value: variables.reload}, Object.spec.containers.env{name: 'RELOAD_PATH', value:
          variables.reloadPath}, Object.spec.containers.env{name: 'MAX_DIALED_PEERS', value: variables.maxDialedPeers},
          Object.spec.containers.env{name: 'DROP_PEERS', value: variables.dropPeers}, Object.spec.containers.env{name:
          'HEALTH_ADDRESS', value: '[::]:' + variables.healthPort}, Object.spec.containers.env{name: 'LOG_LEVEL', value:
          variables.logLevel}, ?variables.readiness == 'true' &&
          (variables.given[?'peer-discovery.stellar.org/readiness'].hasValue() ||
          variables.labels[?'stellar.org/node-type'].orValue('').lowerAscii() == 'validator') &&
          !variables.containers.exists(c, c.name in ['istio-proxy', 'consul-dataplane', 'kuma-sidecar']) &&
          !variables.image.matches(':v?0[.][0-3][.][0-9]+[-._a-zA-Z0-9]*(@|$)') ?
          optional.of(Object.spec.containers.env{name: 'READINESS_PROBE', value: 'true'}) : optional.none()], ?ports:
          !object.spec.?hostNetwork.orValue(false) ? optional.of([Object.spec.containers.ports{name: 'agent-http',
          containerPort: int(variables.healthPort), protocol: 'TCP'}]) : optional.none(), ?resources:
          size(variables.agentRequests) + size(variables.agentLimits) > 0 ?
          optional.of(Object.spec.containers.resources{requests: variables.agentRequests, limits: variables.agentLimits})
          : optional.none(), ?livenessProbe: !object.spec.?hostNetwork.orValue(false) && !variables.containers.exists(c,
          c.name in ['istio-proxy', 'consul-dataplane', 'kuma-sidecar']) ?
          optional.of(Object.spec.containers.livenessProbe{httpGet: Object.spec.containers.livenessProbe.httpGet{path:
          '/healthz', port: int(variables.healthPort)}, initialDelaySeconds: 15, periodSeconds: 10, timeoutSeconds: 5,
          failureThreshold: 6}) : optional.none(), ?readinessProbe: variables.readiness == 'true' &&
          (variables.given[?'peer-discovery.stellar.org/readiness'].hasValue() ||
          variables.labels[?'stellar.org/node-type'].orValue('').lowerAscii() == 'validator') &&
          !variables.containers.exists(c, c.name in ['istio-proxy', 'consul-dataplane', 'kuma-sidecar']) &&
          !variables.image.matches(':v?0[.][0-3][.][0-9]+[-._a-zA-Z0-9]*(@|$)') ?
          optional.of(Object.spec.containers.readinessProbe{httpGet: Object.spec.containers.readinessProbe.httpGet{path:
          '/core/healthz', port: int(variables.healthPort)}, periodSeconds: 3, timeoutSeconds: 5, failureThreshold: 2}) :
          optional.none(), securityContext: Object.spec.containers.securityContext{allowPrivilegeEscalation: false,
          capabilities: Object.spec.containers.securityContext.capabilities{drop: ['ALL']}, readOnlyRootFilesystem: true,
          runAsNonRoot: true, ?runAsUser: object.spec.?securityContext.?runAsUser.orValue(-1) == 0 ?
          optional.of(int(variables.runAsUser)) : optional.none(), ?seccompProfile: !('openshift.io/sa.scc.uid-range' in
          namespaceObject.metadata.?annotations.orValue({})) ?
          optional.of(Object.spec.containers.securityContext.seccompProfile{type: 'RuntimeDefault'}) : optional.none()},
          terminationMessagePolicy: 'FallbackToLogsOnError', volumeMounts: [Object.spec.containers.volumeMounts{name:
          'stellar-peers', mountPath: '/etc/stellar-peers', readOnly: true}, Object.spec.containers.volumeMounts{name:
          'peer-agent-token', mountPath: '/var/run/secrets/kubernetes.io/serviceaccount', readOnly: true}]}}]"

---
# Source: stellar-peer-discovery/templates/injection-policy.yaml
# Stays when the release goes, as stellar-peers-lease-watch does, and for the same reason: once no such binding names a
# ConfigMap as its parameter, kube-apiserver never sees a change of one again. This one matches nothing.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: stellar-peers-parameter-watch.stellar-system.stellar-peer-discovery
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false
    helm.sh/resource-policy: keep
spec:
  failurePolicy: Ignore
  paramKind:
    apiVersion: v1
    kind: ConfigMap
  matchConstraints:
    resourceRules:
      - apiGroups: [nothing.peer-discovery.stellar.org]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [nothings]
        scope: Namespaced
  reinvocationPolicy: Never
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: '[JSONPatch{op: "test", path: "/kind", value: "Nothing"}]'

---
# Source: stellar-peer-discovery/templates/injection-policy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: peers
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: injection
spec:
  policyName: peers
  paramRef:
    name: peers-injection
    namespace: stellar-system
    parameterNotFoundAction: Deny

---
# Source: stellar-peer-discovery/templates/injection-policy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: stellar-peers-parameter-watch.stellar-system.stellar-peer-discovery
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false
    helm.sh/resource-policy: keep
spec:
  policyName: stellar-peers-parameter-watch.stellar-system.stellar-peer-discovery
  paramRef:
    name: peers-injection
    namespace: stellar-system
    parameterNotFoundAction: Allow

---
# Source: stellar-peer-discovery/templates/fencing.yaml
# The leader writes the list, and nobody else; a candidate can neither speak for another nor jump ahead. Both policies bind
# every service account but the provisioner's and those that may delete the object anyway. People stay free.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: peers-peers
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: coordination.k8s.io/v1
    kind: Lease
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [configmaps]
        resourceNames: ["stellar-peers"]
        scope: Namespaced
  matchConditions:
    - name: a-service-account-and-not-the-provisioner
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        request.userInfo.username != 'system:serviceaccount:stellar-system:peers'
    - name: may-not-delete-it-anyway
      expression: >-
        !authorizer.requestResource.check('delete').allowed()
  variables:
    - name: pod
      expression: >-
        has(request.userInfo.extra) && 'authentication.kubernetes.io/pod-name' in request.userInfo.extra ?
        request.userInfo.extra['authentication.kubernetes.io/pod-name'][0] : ''
    - name: podUid
      expression: >-
        has(request.userInfo.extra) && 'authentication.kubernetes.io/pod-uid' in request.userInfo.extra ?
        request.userInfo.extra['authentication.kubernetes.io/pod-uid'][0] : ''
    - name: caller
      expression: >-
        variables.pod == '' ? '' :
        request.userInfo.username.split(':')[2] + '/' + variables.pod + '/' + variables.podUid
    - name: holder
      expression: >-
        has(params.spec) && has(params.spec.holderIdentity) ? params.spec.holderIdentity : ''
    - name: transitions
      expression: >-
        has(params.spec) && has(params.spec.leaseTransitions) ? int(params.spec.leaseTransitions) : 0
    - name: annotations
      expression: object.metadata.?annotations.orValue({})
    - name: storedAnnotations
      expression: oldObject.metadata.?annotations.orValue({})
    - name: epochText
      expression: variables.annotations[?'peer-discovery.stellar.org/epoch'].orValue('')
    - name: epoch
      expression: >-
        variables.epochText.matches('^(0|[1-9][0-9]{0,9})$') ? int(variables.epochText) : -1
    - name: storedEpochText
      expression: variables.storedAnnotations[?'peer-discovery.stellar.org/epoch'].orValue('')
    # A stored epoch that is none, or one that no leader can reach, must not keep the leader from repairing it.
    - name: storedEpoch
      expression: >-
        variables.storedEpochText.matches('^[0-9]{1,10}$') &&
        int(variables.storedEpochText) <= 1000000000 ? int(variables.storedEpochText) : -1
    - name: revision
      expression: object.?data[?'revision'].orValue('')
    - name: foreignKeys
      expression: >-
        has(object.data) ? object.data.filter(key, !(key in ['peers.json', 'peers.txt', 'peer_count', 'revision']) &&
        !key.matches('^peers\\.[-._a-zA-Z0-9]+\\.txt$')) : []
    - name: foreignAnnotations
      expression: >-
        (variables.annotations.filter(name, !(name in variables.storedAnnotations) ||
        variables.annotations[name] != variables.storedAnnotations[name]) +
        variables.storedAnnotations.filter(name, !(name in variables.annotations))).filter(name, !(name in
        ['peer-discovery.stellar.org/epoch', 'peer-discovery.stellar.org/holder', 'peer-discovery.stellar.org/revision', 'peer-discovery.stellar.org/hash']))
    - name: changed
      expression: >-
        [
        object.metadata.?labels.orValue({}) == oldObject.metadata.?labels.orValue({}) ? '' : 'labels',
        object.metadata.?ownerReferences.orValue([]) == oldObject.metadata.?ownerReferences.orValue([]) ? '' : 'ownerReferences',
        object.metadata.?finalizers.orValue([]) == oldObject.metadata.?finalizers.orValue([]) ? '' : 'finalizers',
        object.metadata.?generateName.orValue('') == oldObject.metadata.?generateName.orValue('') ? '' : 'generateName',
        object.?immutable.orValue(false) == oldObject.?immutable.orValue(false) ? '' : 'immutable'
        ].filter(name, name != '')
    - name: managedFieldsSize
      expression: >-
        object.metadata.?managedFields.orValue([]).map(entry, 150 + size(entry.?manager.orValue('')) +
        entry.?fieldsV1.orValue({}).map(part, size(part) + entry.fieldsV1[part].map(field, 6 + size(field) +
        entry.fieldsV1[part][field].map(key, 6 + size(key) + 1000 * size(entry.fieldsV1[part][field][key])
        ).sum()).sum()).sum()).sum()
  validations:
    - expression: variables.caller != ''
      messageExpression: >-
        'the token of ' + request.userInfo.username + ' names no pod; agents write here with the token of their own pod'
    - expression: variables.caller == variables.holder
      messageExpression: >-
        'the lease is held by ' + (variables.holder == '' ? 'nobody' : variables.holder) + ', not by ' + variables.caller
    - expression: variables.epoch == variables.transitions
      messageExpression: >-
        'epoch "' + variables.epochText + '" is not that of the lease, ' + string(variables.transitions)
    - expression: variables.epoch >= variables.storedEpoch
      messageExpression: >-
        'epoch ' + variables.epochText + ' is behind the stored ' + variables.storedEpochText
    # Beyond this no leader could follow for long: leaseTransitions is an int32.
    - expression: variables.epoch <= 1000000000
      messageExpression: >-
        'epoch ' + variables.epochText + ' is above 1000000000; the provisioner brings it back'
    - expression: >-
        variables.revision.matches('^[0-9]{1,10}\\.(0|[1-9][0-9]{0,14})$') &&
        variables.revision.startsWith(variables.epochText + '.')
      messageExpression: >-
        'the revision "' + variables.revision + '" does not belong to epoch ' + variables.epochText
    - expression: >-
        variables.annotations[?'peer-discovery.stellar.org/revision'].orValue('') == variables.revision
      messageExpression: >-
        'the annotation revision "' + variables.annotations[?'peer-discovery.stellar.org/revision'].orValue('') +
        '" is not the key, "' + variables.revision + '"'
    - expression: >-
        variables.annotations[?'peer-discovery.stellar.org/holder'].orValue('') == variables.caller
      messageExpression: >-
        'the annotation holder "' + variables.annotations[?'peer-discovery.stellar.org/holder'].orValue('') +
        '" is not the writer, ' + variables.caller
    - expression: >-
        variables.annotations[?'peer-discovery.stellar.org/hash'].orValue('').matches('^[0-9a-f]{64}$')
      message: the annotation hash is not a SHA-256 in hex
    - expression: size(variables.foreignAnnotations) == 0
      messageExpression: >-
        'an agent may not change the annotations ' + variables.foreignAnnotations.join(', ')
    - expression: size(variables.changed) == 0
      messageExpression: >-
        'an agent may not change ' + variables.changed.join(', ') + ' of the list'
    # With the 1 MiB of a full list, this still fits into a request to etcd. The longest names of networks need 320,000.
    - expression: variables.managedFieldsSize <= 400000
      messageExpression: >-
        'managedFields of the list would have ' + string(variables.managedFieldsSize) + ' characters, 400000 are allowed'
    - expression: size(variables.foreignKeys) == 0
      messageExpression: >-
        'keys that are no part of a peer list: ' + variables.foreignKeys.join(', ')
    - expression: "!has(object.binaryData) || size(object.binaryData) == 0"
      message: a peer list has no binaryData

---
# Source: stellar-peer-discovery/templates/fencing.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: peers-lease
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [coordination.k8s.io]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [leases]
        resourceNames: ["stellar-peers"]
        scope: Namespaced
  matchConditions:
    - name: a-service-account-and-not-the-provisioner
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        request.userInfo.username != 'system:serviceaccount:stellar-system:peers'
    - name: may-not-delete-it-anyway
      expression: >-
        !authorizer.requestResource.check('delete').allowed()
  variables:
    - name: pod
      expression: >-
        has(request.userInfo.extra) && 'authentication.kubernetes.io/pod-name' in request.userInfo.extra ?
        request.userInfo.extra['authentication.kubernetes.io/pod-name'][0] : ''
    - name: podUid
      expression: >-
        has(request.userInfo.extra) && 'authentication.kubernetes.io/pod-uid' in request.userInfo.extra ?
        request.userInfo.extra['authentication.kubernetes.io/pod-uid'][0] : ''
    - name: caller
      expression: >-
        variables.pod == '' ? '' :
        request.userInfo.username.split(':')[2] + '/' + variables.pod + '/' + variables.podUid
    - name: before
      expression: >-
        has(oldObject.spec) && has(oldObject.spec.holderIdentity) ? oldObject.spec.holderIdentity : ''
    - name: after
      expression: >-
        has(object.spec) && has(object.spec.holderIdentity) ? object.spec.holderIdentity : ''
    - name: transitionsBefore
      expression: >-
        has(oldObject.spec) && has(oldObject.spec.leaseTransitions) ? int(oldObject.spec.leaseTransitions) : 0
    - name: transitionsAfter
      expression: >-
        has(object.spec) && has(object.spec.leaseTransitions) ? int(object.spec.leaseTransitions) : 0
    # A release leaves the epoch as it is; the next holder raises it.
    - name: expected
      expression: >-
        variables.transitionsBefore + (variables.after == '' || variables.after == variables.before ? 0 : 1)
    # By strategy and preferredHolder the server's own election would take part in this one.
    - name: changed
      expression: >-
        [
        object.metadata.?labels.orValue({}) == oldObject.metadata.?labels.orValue({}) ? '' : 'labels',
        object.metadata.?ownerReferences.orValue([]) == oldObject.metadata.?ownerReferences.orValue([]) ? '' : 'ownerReferences',
        object.metadata.?finalizers.orValue([]) == oldObject.metadata.?finalizers.orValue([]) ? '' : 'finalizers',
        object.metadata.?generateName.orValue('') == oldObject.metadata.?generateName.orValue('') ? '' : 'generateName',
        object.metadata.?annotations.orValue({}) == oldObject.metadata.?annotations.orValue({}) ? '' : 'annotations',
        object.?spec.?strategy.orValue('') == oldObject.?spec.?strategy.orValue('') ? '' : 'strategy',
        object.?spec.?preferredHolder.orValue('') == oldObject.?spec.?preferredHolder.orValue('') ? '' : 'preferredHolder'
        ].filter(name, name != '')
    - name: managedFieldsSize
      expression: >-
        object.metadata.?managedFields.orValue([]).map(entry, 150 + size(entry.?manager.orValue('')) +
        entry.?fieldsV1.orValue({}).map(part, size(part) + entry.fieldsV1[part].map(field, 6 + size(field) +
        entry.fieldsV1[part][field].map(key, 6 + size(key) + 1000 * size(entry.fieldsV1[part][field][key])
        ).sum()).sum()).sum()).sum()
  validations:
    - expression: variables.caller != ''
      messageExpression: >-
        'the token of ' + request.userInfo.username + ' names no pod; agents write here with the token of their own pod'
    - expression: >-
        variables.after == variables.caller || (variables.after == '' && variables.before == variables.caller)
      messageExpression: >-
        variables.caller + ' may take, renew or hand back the lease for itself only; it is held by ' +
        (variables.before == '' ? 'nobody' : variables.before)
    - expression: variables.transitionsAfter == variables.expected
      messageExpression: >-
        'leaseTransitions must become ' + string(variables.expected) + ', not ' + string(variables.transitionsAfter)
    - expression: variables.transitionsAfter <= 1000000000
      messageExpression: >-
        'leaseTransitions ' + string(variables.transitionsAfter) +
        ' is above 1000000000; the provisioner brings it back'
    - expression: size(variables.changed) == 0
      messageExpression: >-
        'an agent may not change ' + variables.changed.join(', ') + ' of the lease'
    # Every candidate is sent each renewal.
    - expression: variables.managedFieldsSize <= 4096
      messageExpression: >-
        'managedFields of the lease would have ' + string(variables.managedFieldsSize) + ' characters, 4096 are allowed'
    # A Lease held for a day would lock everybody out for a day.
    - expression: >-
        has(object.spec) && has(object.spec.leaseDurationSeconds) && object.spec.leaseDurationSeconds <= 60
      message: leaseDurationSeconds must be at most 60

---
# Source: stellar-peer-discovery/templates/fencing.yaml
# An agent may write Events about its own pod only. Agents can only create Events, and only in their own namespace. So
# this leaves out clients that can change them, or that are of another namespace, such as controllers.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: peers-events
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - apiGroups: [events.k8s.io]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [events]
        scope: Namespaced
  matchConditions:
    - name: a-service-account-and-not-the-provisioner
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') &&
        request.userInfo.username != 'system:serviceaccount:stellar-system:peers'
    - name: may-not-patch-it-anyway
      expression: >-
        !authorizer.requestResource.check('patch').allowed()
    - name: a-service-account-of-this-namespace
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:' + request.namespace + ':')
  variables:
    - name: pod
      expression: >-
        has(request.userInfo.extra) && 'authentication.kubernetes.io/pod-name' in request.userInfo.extra ?
        request.userInfo.extra['authentication.kubernetes.io/pod-name'][0] : ''
    - name: podUid
      expression: >-
        has(request.userInfo.extra) && 'authentication.kubernetes.io/pod-uid' in request.userInfo.extra ?
        request.userInfo.extra['authentication.kubernetes.io/pod-uid'][0] : ''
    - name: caller
      expression: >-
        variables.pod == '' ? '' :
        request.userInfo.username.split(':')[2] + '/' + variables.pod + '/' + variables.podUid
  validations:
    - expression: variables.caller != ''
      messageExpression: >-
        'the token of ' + request.userInfo.username + ' names no pod; agents write here with the token of their own pod'
    - expression: >-
        has(object.regarding) && has(object.regarding.kind) && object.regarding.kind == 'Pod' &&
        has(object.regarding.namespace) && has(object.regarding.name) && variables.caller.startsWith(
        object.regarding.namespace + '/' + object.regarding.name + '/') &&
        (!has(object.regarding.uid) || object.regarding.uid == '' || variables.caller.endsWith('/' + object.regarding.uid))
      messageExpression: >-
        variables.caller + ' may record Events about its own pod only'

---
# Source: stellar-peer-discovery/templates/fencing.yaml
# Stays when the release goes. Once no binding names a Lease as its parameter, kube-apiserver stops watching Leases for
# good, and a fence put up later sees them as they were then (kubernetes/kubernetes issue 130887). This one matches nothing.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: stellar-peers-lease-watch.stellar-system.stellar-peer-discovery
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false
    helm.sh/resource-policy: keep
spec:
  failurePolicy: Ignore
  paramKind:
    apiVersion: coordination.k8s.io/v1
    kind: Lease
  matchConstraints:
    resourceRules:
      - apiGroups: [nothing.peer-discovery.stellar.org]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [nothings]
        scope: Namespaced
  validations:
    - expression: "true"

---
# Source: stellar-peer-discovery/templates/injection-policy.yaml
# A mutation can't warn: this one says why a pod got no agent, and denies nothing.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: peers-injection
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: injection
spec:
  failurePolicy: Ignore
  paramKind:
    apiVersion: v1
    kind: ConfigMap
  matchConstraints:
    matchPolicy: Equivalent
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
        scope: Namespaced
    namespaceSelector:
      matchLabels:
        peer-discovery.stellar.org/injection: enabled
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system, kube-public, kube-node-lease]
        - key: control-plane
          operator: NotIn
          values: ["true"]
        - key: kubernetes.azure.com/managedby
          operator: NotIn
          values: [aks]
    objectSelector:
      {}
  matchConditions:
    - name: not-disabled
      expression: object.metadata.?labels[?'peer-discovery.stellar.org/injection'].orValue('').lowerAscii() != 'disabled'
    - name: validator-or-asked-for
      expression: object.metadata.?labels[?'peer-discovery.stellar.org/injection'].hasValue() ||
        object.metadata.?labels[?'stellar.org/node-type'].orValue('').lowerAscii() == 'validator'
    - name: not-a-mirror-pod
      expression: "!object.metadata.?annotations[?'kubernetes.io/config.mirror'].hasValue()"
  variables:
    - name: labels
      expression: object.metadata.?labels.orValue({})
    - name: annotations
      expression: object.metadata.?annotations.orValue({})
    - name: containers
      expression: object.spec.containers + object.spec.?initContainers.orValue([])
    - name: spelled
      expression: "variables.annotations.transformMap(name, typed, name.startsWith('peer-discovery.stellar.org/'),
        [typed.trim()].map(value, name in ['peer-discovery.stellar.org/reload', 'peer-discovery.stellar.org/drop-peers',
        'peer-discovery.stellar.org/readiness', 'peer-discovery.stellar.org/log-level',
        'peer-discovery.stellar.org/candidate'] ? value.lowerAscii() : name in
        ['peer-discovery.stellar.org/agent-cpu-request', 'peer-discovery.stellar.org/agent-memory-request',
        'peer-discovery.stellar.org/agent-memory-limit'] && value.matches('[KMGTPEkmgtpe][Ii]$') ? value.substring(0,
        size(value) - 1).upperAscii() + 'i' : value)[0])"
    - name: slips
      expression: "['peer-discovery.stellar.org/agent-cpu-request'].filter(name, name in variables.spelled &&
        [variables.spelled[name]].exists(value,
        value.matches('^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([eE][+-]?[0-9]{1,3}|[numkMGTPE]|[KMGTPE]i)?$') &&
        isQuantity(value) && quantity(value).isGreaterThan(quantity('0')) && !(!quantity(value).isLessThan(quantity('0'))
        && !quantity(value).isGreaterThan(quantity('4'))))) +
        ['peer-discovery.stellar.org/agent-memory-request'].filter(name, name in variables.spelled &&
        [variables.spelled[name]].exists(value,
        value.matches('^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([eE][+-]?[0-9]{1,3}|[numkMGTPE]|[KMGTPE]i)?$') &&
        isQuantity(value) && quantity(value).isGreaterThan(quantity('0')) &&
        !(!quantity(value).isLessThan(quantity('1Mi')) && !quantity(value).isGreaterThan(quantity('16Gi'))))) +
        ['peer-discovery.stellar.org/agent-memory-limit'].filter(name, name in variables.spelled &&
        [variables.spelled[name]].exists(value,
        value.matches('^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([eE][+-]?[0-9]{1,3}|[numkMGTPE]|[KMGTPE]i)?$') &&
        isQuantity(value) && quantity(value).isGreaterThan(quantity('0')) &&
        !(!quantity(value).isLessThan(quantity('16Mi')))))"
    - name: given
      expression: variables.spelled.transformMap(name, value, !(name in variables.slips), value)
    - name: image
      expression: variables.given[?'peer-discovery.stellar.org/agent-image'].orValue(params.data['AGENT_IMAGE'])
    - name: imagePullPolicy
      expression: params.?data[?'AGENT_IMAGE_PULL_POLICY'].orValue('IfNotPresent')
    - name: cpuRequest
      expression: variables.given[?'peer-discovery.stellar.org/agent-cpu-request'].orValue(params.?data[?'AGENT_CPU_REQUEST'].orValue('10m'))
    - name: cpuLimit
      expression: params.?data[?'AGENT_CPU_LIMIT'].orValue('100m')
    - name: memoryRequest
      expression: variables.given[?'peer-discovery.stellar.org/agent-memory-request'].orValue(params.?data[?'AGENT_MEMORY_REQUEST'].orValue('64Mi'))
    - name: memoryLimit
      expression: variables.given[?'peer-discovery.stellar.org/agent-memory-limit'].orValue(params.?data[?'AGENT_MEMORY_LIMIT'].orValue('128Mi'))
    - name: storageRequest
      expression: params.?data[?'AGENT_EPHEMERAL_STORAGE_REQUEST'].orValue('32Mi')
    - name: storageLimit
      expression: params.?data[?'AGENT_EPHEMERAL_STORAGE_LIMIT'].orValue('128Mi')
    - name: runAsUser
      expression: params.?data[?'AGENT_RUN_AS_USER'].orValue('65532')
    - name: healthPort
      expression: variables.given[?'peer-discovery.stellar.org/health-port'].orValue(params.?data[?'AGENT_HEALTH_PORT'].orValue('11627'))
    - name: pollInterval
      expression: params.?data[?'AGENT_POLL_INTERVAL'].orValue('30s')
    - name: discoverySource
      expression: params.?data[?'AGENT_DISCOVERY_SOURCE'].orValue('auto')
    - name: discoverySelector
      expression: params.?data[?'AGENT_DISCOVERY_SELECTOR'].orValue('stellar.org/node-type=Validator')
    - name: discoveryNamespaces
      expression: params.?data[?'AGENT_DISCOVERY_NAMESPACES'].orValue('enabled')
    - name: staticPeers
      expression: params.?data[?'AGENT_STATIC_PEERS'].orValue('')
    - name: reload
      expression: variables.given[?'peer-discovery.stellar.org/reload'].orValue(params.?data[?'AGENT_RELOAD'].orValue('auto'))
    - name: reloadPath
      expression: variables.given[?'peer-discovery.stellar.org/reload-path'].orValue(params.?data[?'AGENT_RELOAD_PATH'].orValue('/http-command?admin=true&command=config-reload'))
    - name: maxDialedPeers
      expression: params.?data[?'AGENT_MAX_DIALED_PEERS'].orValue('8')
    - name: dropPeers
      expression: variables.given[?'peer-discovery.stellar.org/drop-peers'].orValue(params.?data[?'AGENT_DROP_PEERS'].orValue('auto'))
    - name: readiness
      expression: variables.given[?'peer-discovery.stellar.org/readiness'].orValue(params.?data[?'AGENT_READINESS'].orValue('false'))
    - name: logLevel
      expression: variables.given[?'peer-discovery.stellar.org/log-level'].orValue(params.?data[?'AGENT_LOG_LEVEL'].orValue('info'))
    - name: sidecarMode
      expression: params.?data[?'SIDECAR_MODE'].orValue('auto')
    - name: peersNamespace
      expression: params.?data[?'PEERS_NAMESPACE'].orValue('stellar-system')
    - name: peersConfigMap
      expression: params.?data[?'PEERS_CONFIGMAP'].orValue('stellar-peers')
    - name: peersLease
      expression: params.?data[?'PEERS_LEASE'].orValue('stellar-peers')
    - name: memoryLimitSetting
      expression: params.?data[?'AGENT_MEMORY_LIMIT'].orValue('128Mi')
    - name: withPeerPort
      expression: object.spec.containers.filter(own, variables.labels[?'stellar.org/node-type'].orValue('').lowerAscii() ==
        'validator' && ([own].map(c, c.?ports.orValue([]).filter(p, p.?name.orValue('') == 'peer' &&
        p.?protocol.orValue('TCP') == 'TCP')).filter(found, size(found) > 0).map(found, string(found[0].containerPort)) +
        [''])[0] != '')
    - name: declaredHttp
      expression: "([(object.spec.containers.map(c, c.?ports.orValue([]).filter(p, p.?name.orValue('') == 'core' &&
        p.?protocol.orValue('TCP') == 'TCP')).filter(found, size(found) > 0).map(found, string(found[0].containerPort)) +
        [''])[0], variables.given[?'peer-discovery.stellar.org/core-peer-port'].orValue('') != '11626' &&
        object.spec.containers.exists(c, c.?ports.orValue([]).exists(p, p.containerPort == 11626 &&
        p.?protocol.orValue('TCP') == 'TCP' && !(p.?name.orValue('') in ['core-peer', 'peer']))) ? '' :
        (variables.withPeerPort.map(c, c.?ports.orValue([]).filter(p, p.?name.orValue('') == 'http' &&
        p.?protocol.orValue('TCP') == 'TCP')).filter(found, size(found) > 0).map(found, string(found[0].containerPort)) +
        [''])[0]].filter(port, port != '') + ['']).map(port, port == '11626' ? '' : port)[0]"
    - name: declaredPeer
      expression: "([(object.spec.containers.map(c, c.?ports.orValue([]).filter(p, p.?name.orValue('') == 'core-peer' &&
        p.?protocol.orValue('TCP') == 'TCP')).filter(found, size(found) > 0).map(found, string(found[0].containerPort)) +
        [''])[0], variables.given[?'peer-discovery.stellar.org/core-http-port'].orValue('') != '11625' &&
        object.spec.containers.exists(c, c.?ports.orValue([]).exists(p, p.containerPort == 11625 &&
        p.?protocol.orValue('TCP') == 'TCP' && !(p.?name.orValue('') in ['core', 'http']))) ? '' :
        (variables.withPeerPort.map(c, c.?ports.orValue([]).filter(p, p.?name.orValue('') == 'peer' &&
        p.?protocol.orValue('TCP') == 'TCP')).filter(found, size(found) > 0).map(found, string(found[0].containerPort)) +
        [''])[0]].filter(port, port != '') + ['']).map(port, port == '11625' ? '' : port)[0]"
    - name: coreHttpPort
      expression: "variables.given[?'peer-discovery.stellar.org/core-http-port'].orValue(variables.declaredHttp in ['',
        variables.given[?'peer-discovery.stellar.org/core-peer-port'].orValue(variables.declaredPeer != '' ?
        variables.declaredPeer : params.?data[?'AGENT_CORE_PEER_PORT'].orValue('11625'))] ?
        params.?data[?'AGENT_CORE_HTTP_PORT'].orValue('11626') : variables.declaredHttp)"
    - name: corePeerPort
      expression: "variables.given[?'peer-discovery.stellar.org/core-peer-port'].orValue(variables.declaredPeer in ['',
        variables.coreHttpPort] ? params.?data[?'AGENT_CORE_PEER_PORT'].orValue('11625') : variables.declaredPeer)"
    - name: candidate
      expression: "variables.given[?'peer-discovery.stellar.org/candidate'].orValue(variables.labels[?'stellar.org/node-type'\
        ].orValue('').lowerAscii() == 'validator' ? 'true' : 'auto')"
    - name: invalidAnnotations
      expression: "variables.given.filter(name, [variables.given[name]].exists(value, !(name ==
        'peer-discovery.stellar.org/agent-image' ?
        value.matches(r'^[a-zA-Z0-9][a-zA-Z0-9._-]*(:\\d{1,5})?(/[a-z0-9][a-z0-9._-]*)*(:[\\w][\\w.-]{0,127})?(@[a-z0-9]+\
        ([+._-][a-z0-9]+)*:[0-9a-fA-F]{32,})?$') && size(value) <= 400 : name ==
        'peer-discovery.stellar.org/agent-cpu-request' ?
        value.matches('^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([eE][+-]?[0-9]{1,3}|[numkMGTPE]|[KMGTPE]i)?$') &&
        isQuantity(value) && quantity(value).isGreaterThan(quantity('0')) : name ==
        'peer-discovery.stellar.org/agent-memory-request' ?
        value.matches('^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([eE][+-]?[0-9]{1,3}|[numkMGTPE]|[KMGTPE]i)?$') &&
        isQuantity(value) && quantity(value).isGreaterThan(quantity('0')) : name ==
        'peer-discovery.stellar.org/agent-memory-limit' ?
        value.matches('^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([eE][+-]?[0-9]{1,3}|[numkMGTPE]|[KMGTPE]i)?$') &&
        isQuantity(value) && quantity(value).isGreaterThan(quantity('0')) : name ==
        'peer-discovery.stellar.org/core-http-port' ? value.matches('^[1-9][0-9]{0,4}$') && int(value) >= 1 && int(value)
        <= 65535 : name == 'peer-discovery.stellar.org/core-peer-port' ? value.matches('^[1-9][0-9]{0,4}$') && int(value)
        >= 1 && int(value) <= 65535 : name == 'peer-discovery.stellar.org/health-port' ?
        value.matches('^[1-9][0-9]{0,4}$') && int(value) >= 1024 && int(value) <= 65535 : name ==
        'peer-discovery.stellar.org/reload' ? value in ['auto', 'http', 'connect', 'off'] : name ==
        'peer-discovery.stellar.org/reload-path' ? value.matches(r\"^/[A-Za-z0-9\\-._~!&'()*+,;=:@%/?]*$\") && size(value)
        <= 1024 : name == 'peer-discovery.stellar.org/drop-peers' ? value in ['never', 'dead', 'auto'] : name ==
        'peer-discovery.stellar.org/readiness' ? value in ['true', 'false'] : name ==
        'peer-discovery.stellar.org/log-level' ? value in ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'] :
        name == 'peer-discovery.stellar.org/candidate' ? value in ['true', 'false'] : name in
        ['peer-discovery.stellar.org/injected-version', 'peer-discovery.stellar.org/advertise-address']))).map(name, name
        + {'peer-discovery.stellar.org/agent-image': ' must be an image reference such as
        registry.example/stellar-peer-agent:1.0.0', 'peer-discovery.stellar.org/agent-cpu-request': ' must be a positive
        quantity such as 10m or 64Mi', 'peer-discovery.stellar.org/agent-memory-request': ' must be a positive quantity
        such as 10m or 64Mi', 'peer-discovery.stellar.org/agent-memory-limit': ' must be a positive quantity such as 10m
        or 64Mi', 'peer-discovery.stellar.org/core-http-port': ' must be a port from 1 to 65535',
        'peer-discovery.stellar.org/core-peer-port': ' must be a port from 1 to 65535',
        'peer-discovery.stellar.org/health-port': ' must be a port from 1024 to 65535',
        'peer-discovery.stellar.org/reload': ' must be auto, http, connect or off',
        'peer-discovery.stellar.org/reload-path': ' must be a path that starts with / and may have a query',
        'peer-discovery.stellar.org/drop-peers': ' must be never, dead or auto', 'peer-discovery.stellar.org/readiness': '
        must be true or false', 'peer-discovery.stellar.org/log-level': ' must be fatal, error, warn, info, debug, trace
        or silent', 'peer-discovery.stellar.org/candidate': ' must be true or false'}[?name].orValue(' is unknown; after
        peer-discovery.stellar.org/ there can be agent-image, agent-cpu-request, agent-memory-request, agent-memory-limit,
        core-http-port, core-peer-port, health-port, reload, reload-path, drop-peers, readiness, log-level, candidate')) +
        (variables.given[?'peer-discovery.stellar.org/core-http-port'].hasValue() && variables.coreHttpPort in
        [variables.corePeerPort, variables.healthPort] ? ['peer-discovery.stellar.org/core-http-port must differ from the
        other ports of Core and the agent'] : []) +
        (variables.given[?'peer-discovery.stellar.org/core-peer-port'].hasValue() && variables.corePeerPort in
        [variables.coreHttpPort, variables.healthPort] ? ['peer-discovery.stellar.org/core-peer-port must differ from the
        other ports of Core and the agent'] : []) + (variables.given[?'peer-discovery.stellar.org/health-port'].hasValue()
        && variables.healthPort in [variables.coreHttpPort, variables.corePeerPort] ?
        ['peer-discovery.stellar.org/health-port must differ from the other ports of Core and the agent'] : []) +
        (variables.given[?'peer-discovery.stellar.org/agent-memory-limit'].hasValue() &&
        [variables.given[?'peer-discovery.stellar.org/agent-memory-request'].orValue('0'),
        variables.given[?'peer-discovery.stellar.org/agent-memory-limit'].value()].all(value, isQuantity(value)) &&
        quantity(variables.given[?'peer-discovery.stellar.org/agent-memory-request'].orValue('0')).isGreaterThan(quantity\
        (variables.given[?'peer-discovery.stellar.org/agent-memory-limit'].value())) ?
        ['peer-discovery.stellar.org/agent-memory-request must be at most the limit'] : [])"
    - name: sharesPodResources
      expression: "['requests', 'limits'].exists(side, object.spec.?resources[?side].orValue({}).exists(name, name in ['cpu',
        'memory'] || name.startsWith('hugepages-')))"
    - name: amounts
      expression: variables.containers.map(c, ['cpu', 'memory'].map(r,
        [quantity(string(c.?resources.?requests[?r].orValue('0'))),
        quantity(string(c.?resources.?limits[?r].orValue('0')))]))
    - name: quality
      expression: "variables.amounts.all(c, c.all(a, a.all(q, q.compareTo(quantity('0')) == 0))) ? 'BestEffort' :
        variables.amounts.all(c, c.all(a, a[0].compareTo(quantity('0')) != 0 && a[0].compareTo(a[1]) == 0)) ? 'Guaranteed'
        : 'Burstable'"
    - name: hasCpuLimit
      expression: variables.containers.all(c, c.?resources.?limits[?'cpu'].hasValue())
    - name: folded
      expression: "params.?data[?(request.namespace + '.' + (variables.quality == 'Burstable' && variables.hasCpuLimit ?
        'Limited' : variables.quality))].orValue('')"
    - name: keptMemoryLimit
      expression: "(variables.quality != 'Guaranteed' ||
        !quantity(variables.memoryLimitSetting).isGreaterThan(quantity('64Gi'))) ? variables.memoryLimitSetting :
        (quantity('128Mi').compareTo(quantity(variables.memoryRequest)) >= 0 ? '128Mi' : variables.memoryRequest)"
    - name: keptCpuLimit
      expression: "(variables.quality != 'Guaranteed' || !quantity(variables.cpuLimit).isGreaterThan(quantity('32'))) ?
        variables.cpuLimit : '100m'"
    - name: agentMemoryLimit
      expression: "variables.given[?'peer-discovery.stellar.org/agent-memory-limit'].hasValue() && (variables.quality !=
        'Guaranteed' || !quantity(variables.memoryLimit).isGreaterThan(quantity('64Gi'))) ? variables.memoryLimit :
        (quantity(variables.keptMemoryLimit).compareTo(quantity(variables.given[?'peer-discovery.stellar.org/agent-memory\
        -request'].orValue('0'))) >= 0 ? variables.keptMemoryLimit :
        variables.given[?'peer-discovery.stellar.org/agent-memory-request'].orValue('0'))"
    - name: agentMemoryRequest
      expression: "variables.quality == 'Guaranteed' ||
        (quantity(variables.memoryRequest).compareTo(quantity(variables.agentMemoryLimit)) >= 0 ? variables.memoryRequest
        : variables.agentMemoryLimit) == variables.memoryRequest ? variables.agentMemoryLimit : variables.memoryRequest"
    - name: agentCpuLimit
      expression: "variables.quality == 'Guaranteed' &&
        variables.given[?'peer-discovery.stellar.org/agent-cpu-request'].hasValue() ? variables.cpuRequest :
        (quantity(variables.keptCpuLimit).compareTo(quantity(variables.cpuRequest)) >= 0 ? variables.keptCpuLimit :
        variables.cpuRequest)"
    - name: neededRequests
      expression: "variables.sharesPodResources ? {} : variables.folded != '' ? (variables.folded.split(';')[0] == '' ? {} :
        variables.folded.split(';')[0].split(',').transformMapEntry(i, entry, {entry.split('=')[0]: entry.split('=')[1]}))
        : variables.quality == 'BestEffort' ? {} : {'cpu': variables.quality == 'Guaranteed' ? variables.agentCpuLimit :
        variables.cpuRequest, 'memory': variables.agentMemoryRequest}"
    - name: neededLimits
      expression: "variables.sharesPodResources ? {} : variables.folded != '' ? (variables.folded.split(';')[1] == '' ? {} :
        variables.folded.split(';')[1].split(',').transformMapEntry(i, entry, {entry.split('=')[0]: entry.split('=')[1]}))
        : variables.quality == 'BestEffort' ? {} : {?'cpu': variables.hasCpuLimit ? optional.of(variables.agentCpuLimit) :
        optional.none(), 'memory': variables.agentMemoryLimit}"
    - name: sidecars
      expression: object.spec.?initContainers.orValue([]).filter(c, c.?restartPolicy.orValue('') == 'Always')
    - name: initContainers
      expression: object.spec.?initContainers.orValue([]).filter(c, c.?restartPolicy.orValue('') != 'Always')
    - name: wantedRequests
      expression: "(variables.neededRequests.filter(name, name != 'ephemeral-storage') +
        ['ephemeral-storage']).transformMapEntry(i, name, {string(name):
        string(variables.neededRequests[?name].orValue(quantity(variables.storageRequest).isGreaterThan(quantity(variable\
        s.storageLimit)) ? variables.storageLimit : variables.storageRequest))})"
    - name: wantedLimits
      expression: "(variables.neededLimits.filter(name, name != 'ephemeral-storage') +
        ['ephemeral-storage']).transformMapEntry(i, name, {string(name):
        string(variables.neededLimits[?name].orValue((quantity(variables.storageLimit).compareTo(quantity(variables.wante\
        dRequests['ephemeral-storage'])) >= 0 ? variables.storageLimit :
        variables.wantedRequests['ephemeral-storage'])))})"
    - name: getsStorage
      expression: "object.spec.containers.all(c, c.?resources.?limits[?'ephemeral-storage'].hasValue()) &&
        (size(variables.wantedRequests) + size(variables.wantedLimits) == 0 || params.?data[?(request.namespace +
        '.largest')].orValue('').split(',').all(entry, entry == '' || [entry.split('=')[0].split('.')].all(of,
        [[variables.sidecars.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(),
        object.spec.containers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(), ([0.0] +
        variables.initContainers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat())).max()]].all(sums, sums[0] +
        [sums[1] + quantity((of[0] == 'limits' ? variables.wantedLimits :
        variables.wantedRequests)[?of[1]].orValue('0')).asApproximateFloat(), sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005 || !(sums[0] + [sums[1], sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005) && quantity((of[0] == 'limits' ?
        variables.wantedLimits : variables.wantedRequests)[?of[1]].orValue('0')).asApproximateFloat() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005)))) && (size(variables.wantedRequests) +
        size(variables.wantedLimits) == 0 || params.?data[?(request.namespace +
        '.room')].orValue('').split(',').all(entry, entry == '' || [entry.split('=')[0].split('.')].all(of,
        [[quantity(string(object.spec.?overhead[?of[1]].orValue('0'))).asApproximateFloat() + variables.sidecars.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(),
        object.spec.containers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(), ([0.0] +
        variables.initContainers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat())).max()]].all(sums, sums[0] +
        [sums[1] + quantity((of[0] == 'limits' ? variables.wantedLimits :
        variables.wantedRequests)[?of[1]].orValue('0')).asApproximateFloat(), sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005 || !(sums[0] + [sums[1], sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005) && quantity((of[0] == 'limits' ?
        variables.wantedLimits : variables.wantedRequests)[?of[1]].orValue('0')).asApproximateFloat() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005))))"
    - name: agentRequests
      expression: "variables.getsStorage ? variables.wantedRequests : variables.neededRequests"
    - name: agentLimits
      expression: "variables.getsStorage ? variables.wantedLimits : variables.neededLimits"
    - name: obstacle
      expression: "(variables.labels[?'peer-discovery.stellar.org/injected'].orValue('') == 'true' &&
        variables.containers.exists(c, c.name == 'peer-agent')) ? 'already-injected' :
        (variables.labels[?'peer-discovery.stellar.org/injection'].orValue('enabled').lowerAscii() != 'enabled') ?
        'invalid-label' : (object.spec.?os.?name.orValue('') == 'windows' || ['kubernetes.io/os',
        'beta.kubernetes.io/os'].exists(name, object.spec.?nodeSelector[?name].orValue('') == 'windows')) ? 'windows-pod'
        : (variables.containers.exists(c, c.name == 'peer-agent')) ? 'container-name-taken' :
        (object.spec.?volumes.orValue([]).exists(v, v.name in ['stellar-peers', 'peer-agent-token'])) ?
        'volume-name-taken' : (size(variables.invalidAnnotations) > 0) ? 'invalid-annotation' :
        (variables.containers.exists(c, (c.?restartPolicy.orValue('') == 'Always' || object.spec.containers.exists(o,
        o.name == c.name)) && c.?ports.orValue([]).exists(p, string(p.containerPort) == variables.healthPort &&
        p.?protocol.orValue('TCP') == 'TCP'))) ? 'health-port-taken' : (variables.annotations.map(name, size(bytes(name))
        + size(bytes(variables.annotations[name]))).sum() > 262044) ? 'annotations-full' : (variables.folded == 'none' ||
        variables.folded != '' && (variables.sharesPodResources || ['peer-discovery.stellar.org/agent-cpu-request',
        'peer-discovery.stellar.org/agent-memory-request', 'peer-discovery.stellar.org/agent-memory-limit'].exists(name,
        name in variables.given))) ? 'limit-range' : (variables.sharesPodResources && ['cpu', 'memory'].exists(r,
        !object.spec.resources.?limits[?r].hasValue() && variables.containers.all(c,
        c.?resources.?limits[?r].hasValue()))) ? 'pod-resources' : (!(size(variables.neededRequests) +
        size(variables.neededLimits) == 0 || params.?data[?(request.namespace +
        '.largest')].orValue('').split(',').all(entry, entry == '' || [entry.split('=')[0].split('.')].all(of,
        [[variables.sidecars.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(),
        object.spec.containers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(), ([0.0] +
        variables.initContainers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat())).max()]].all(sums, sums[0] +
        [sums[1] + quantity((of[0] == 'limits' ? variables.neededLimits :
        variables.neededRequests)[?of[1]].orValue('0')).asApproximateFloat(), sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005 || !(sums[0] + [sums[1], sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005) && quantity((of[0] == 'limits' ?
        variables.neededLimits : variables.neededRequests)[?of[1]].orValue('0')).asApproximateFloat() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005))))) ? 'limit-range' :
        (!(size(variables.neededRequests) + size(variables.neededLimits) == 0 || params.?data[?(request.namespace +
        '.room')].orValue('').split(',').all(entry, entry == '' || [entry.split('=')[0].split('.')].all(of,
        [[quantity(string(object.spec.?overhead[?of[1]].orValue('0'))).asApproximateFloat() + variables.sidecars.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(),
        object.spec.containers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat()).sum(), ([0.0] +
        variables.initContainers.map(c,
        quantity(string(c.?resources[?of[0]][?of[1]].orValue('0'))).asApproximateFloat())).max()]].all(sums, sums[0] +
        [sums[1] + quantity((of[0] == 'limits' ? variables.neededLimits :
        variables.neededRequests)[?of[1]].orValue('0')).asApproximateFloat(), sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005 || !(sums[0] + [sums[1], sums[2]].max() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005) && quantity((of[0] == 'limits' ?
        variables.neededLimits : variables.neededRequests)[?of[1]].orValue('0')).asApproximateFloat() <=
        quantity(entry.split('=')[1]).asApproximateFloat() + 0.0005))))) ? 'resource-quota' : ''"
    - name: isNative
      expression: "variables.sidecarMode == 'auto' ? object.spec.?restartPolicy.orValue('Always') != 'Always' :
        variables.sidecarMode == 'native'"
  validations:
    - expression: variables.obstacle == 'already-injected'
      messageExpression: "(variables.obstacle == '' ? (variables.sharesPodResources ? 'the pod\\'s own resources leave nothing
        for an agent' : 'no injection policy was in effect') : {'already-injected': 'it already has an agent',
        'invalid-label': 'its injection label is neither enabled nor disabled', 'windows-pod': 'the agent runs on Linux
        only', 'container-name-taken': 'another container has the agent\\'s name', 'volume-name-taken': 'another volume
        has the name of one of the agent\\'s', 'invalid-annotation': 'an annotation for the agent is invalid or unknown',
        'health-port-taken': 'another container uses the agent\\'s port', 'annotations-full': 'its annotations are too
        large to add the agent\\'s', 'limit-range': 'a LimitRange would refuse the pod with an agent', 'pod-resources':
        'the pod\\'s own resources leave nothing for an agent', 'resource-quota': 'a ResourceQuota would refuse the pod
        with an agent'}[variables.obstacle]) + (variables.obstacle == 'invalid-annotation' ? ' (' +
        variables.invalidAnnotations.join('; ') + ')' : '') + (variables.obstacle == 'invalid-label' ? '
        (peer-discovery.stellar.org/injection)' : '') + (variables.obstacle == 'health-port-taken' ? '; choose another
        port for the agent with the annotation peer-discovery.stellar.org/health-port' : '') + ': the pod starts without a
        peer agent'"
    - expression: "!('peer-discovery.stellar.org/agent-cpu-request' in variables.slips) || variables.obstacle != 'already-injected'"
      messageExpression: "'peer-discovery.stellar.org/agent-cpu-request is \"' +
        variables.spelled['peer-discovery.stellar.org/agent-cpu-request'] + '\", and must be at most 4' + (['m'].map(unit,
        variables.spelled['peer-discovery.stellar.org/agent-cpu-request'].find('^[0-9.]+') + unit).filter(meant,
        variables.spelled['peer-discovery.stellar.org/agent-cpu-request'].matches('^[0-9]+([.][0-9]+)?[A-Za-z]*$') &&
        !quantity(meant).isLessThan(quantity('0')) && !quantity(meant).isGreaterThan(quantity('4'))).map(meant, '; did you
        mean ' + meant + '?') + ['.'])[0] + ' The agent gets the default'"
    - expression: "!('peer-discovery.stellar.org/agent-memory-request' in variables.slips) || variables.obstacle !=
        'already-injected'"
      messageExpression: "'peer-discovery.stellar.org/agent-memory-request is \"' +
        variables.spelled['peer-discovery.stellar.org/agent-memory-request'] + '\", and must be from 1Mi to 16Gi' +
        (['Mi', 'Gi'].map(unit, variables.spelled['peer-discovery.stellar.org/agent-memory-request'].find('^[0-9.]+') +
        unit).filter(meant,
        variables.spelled['peer-discovery.stellar.org/agent-memory-request'].matches('^[0-9]+([.][0-9]+)?[A-Za-z]*$') &&
        !quantity(meant).isLessThan(quantity('1Mi')) && !quantity(meant).isGreaterThan(quantity('16Gi'))).map(meant, ';
        did you mean ' + meant + '?') + ['.'])[0] + ' The agent gets the default'"
    - expression: "!('peer-discovery.stellar.org/agent-memory-limit' in variables.slips) || variables.obstacle != 'already-injected'"
      messageExpression: "'peer-discovery.stellar.org/agent-memory-limit is \"' +
        variables.spelled['peer-discovery.stellar.org/agent-memory-limit'] + '\", and must be at least 16Mi' + (['Mi',
        'Gi'].map(unit, variables.spelled['peer-discovery.stellar.org/agent-memory-limit'].find('^[0-9.]+') +
        unit).filter(meant,
        variables.spelled['peer-discovery.stellar.org/agent-memory-limit'].matches('^[0-9]+([.][0-9]+)?[A-Za-z]*$') &&
        !quantity(meant).isLessThan(quantity('16Mi'))).map(meant, '; did you mean ' + meant + '?') + ['.'])[0] + ' The
        agent gets the default'"
    - expression: "!(!(variables.quality != 'Guaranteed' ||
        !quantity(variables.given[?'peer-discovery.stellar.org/agent-cpu-request'].orValue(variables.cpuLimit)).isGreater\
        Than(quantity('32'))) && !variables.sharesPodResources) || variables.obstacle != 'already-injected'"
      messageExpression: "'the peer agent\\'s cpu limit is ' +
        string(variables.given[?'peer-discovery.stellar.org/agent-cpu-request'].orValue(variables.cpuLimit)) + ', and must
        be at most 32 in a Guaranteed pod, which also requests it. The agent gets the default'"
    - expression: "!(!(variables.quality != 'Guaranteed' || !quantity(variables.memoryLimit).isGreaterThan(quantity('64Gi')))
        && !variables.sharesPodResources) || variables.obstacle != 'already-injected'"
      messageExpression: "'the peer agent\\'s memory limit is ' + string(variables.memoryLimit) + ', and must be at most 64Gi
        in a Guaranteed pod, which also requests it. The agent gets the default'"
    - expression: "!(size(object.spec.containers.map(c, c.?env.orValue([]).filter(e, e.?value.orValue('') ==
        variables.healthPort && e.name.matches('(HTTP|QUERY|PEER)_PORT$'))).filter(found, size(found) > 0)) > 0) ||
        variables.obstacle != 'already-injected'"
      messageExpression: "string(object.spec.containers.map(c, c.?env.orValue([]).filter(e, e.?value.orValue('') ==
        variables.healthPort && e.name.matches('(HTTP|QUERY|PEER)_PORT$'))).filter(found, size(found) > 0)[0][0].name) + '
        is ' + variables.healthPort + ', the peer agent\\'s port: choose another port for the agent with the annotation
        peer-discovery.stellar.org/health-port'"
    - expression: "!(variables.containers.exists(c, c.name == 'istio-proxy') &&
        !['traffic.sidecar.istio.io/excludeInboundPorts', 'traffic.sidecar.istio.io/excludeOutboundPorts'].all(name,
        variables.annotations[?name].orValue('').split(',').map(item, item.trim()).exists(item,
        item.matches('^[0-9]{1,5}(-[0-9]{1,5})?$') && [item.split('-')].all(ends, int(ends[0]) <=
        int(variables.corePeerPort) && int(variables.corePeerPort) <= int(ends[size(ends) - 1]))))) || variables.obstacle
        != 'already-injected'"
      messageExpression: "'istio-proxy carries Core\\'s peer connections, so Core sends each message to one peer only:
        annotate the pod with traffic.sidecar.istio.io/excludeInboundPorts: \"' + variables.corePeerPort + ',' +
        variables.healthPort + '\" and traffic.sidecar.istio.io/excludeOutboundPorts: \"' + variables.corePeerPort + '\"'"
    - expression: "!(variables.containers.exists(c, c.name == 'linkerd-proxy') && !['config.linkerd.io/skip-inbound-ports',
        'config.linkerd.io/skip-outbound-ports'].all(name, variables.annotations[?name].orValue('').split(',').map(item,
        item.trim()).exists(item, item.matches('^[0-9]{1,5}(-[0-9]{1,5})?$') && [item.split('-')].all(ends, int(ends[0])
        <= int(variables.corePeerPort) && int(variables.corePeerPort) <= int(ends[size(ends) - 1]))))) ||
        variables.obstacle != 'already-injected'"
      messageExpression: "'linkerd-proxy carries Core\\'s peer connections, so Core sends each message to one peer only:
        annotate the pod with config.linkerd.io/skip-inbound-ports: \"' + variables.corePeerPort + ',' +
        variables.healthPort + '\" and config.linkerd.io/skip-outbound-ports: \"' + variables.corePeerPort + '\"'"
    - expression: "!(variables.containers.exists(c, c.name == 'kuma-sidecar') && !['traffic.kuma.io/exclude-inbound-ports',
        'traffic.kuma.io/exclude-outbound-ports'].all(name, variables.annotations[?name].orValue('').split(',').map(item,
        item.trim()).exists(item, item.matches('^[0-9]{1,5}(-[0-9]{1,5})?$') && [item.split('-')].all(ends, int(ends[0])
        <= int(variables.corePeerPort) && int(variables.corePeerPort) <= int(ends[size(ends) - 1]))))) ||
        variables.obstacle != 'already-injected'"
      messageExpression: "'kuma-sidecar carries Core\\'s peer connections, so Core sends each message to one peer only:
        annotate the pod with traffic.kuma.io/exclude-inbound-ports: \"' + variables.corePeerPort + ',' +
        variables.healthPort + '\" and traffic.kuma.io/exclude-outbound-ports: \"' + variables.corePeerPort + '\"'"
    - expression: "!(variables.containers.exists(c, c.name == 'consul-dataplane') &&
        !['consul.hashicorp.com/transparent-proxy-exclude-inbound-ports',
        'consul.hashicorp.com/transparent-proxy-exclude-outbound-ports'].all(name,
        variables.annotations[?name].orValue('').split(',').map(item, item.trim()).exists(item,
        item.matches('^[0-9]{1,5}(-[0-9]{1,5})?$') && [item.split('-')].all(ends, int(ends[0]) <=
        int(variables.corePeerPort) && int(variables.corePeerPort) <= int(ends[size(ends) - 1]))))) || variables.obstacle
        != 'already-injected'"
      messageExpression: "'consul-dataplane carries Core\\'s peer connections, so Core sends each message to one peer only:
        annotate the pod with consul.hashicorp.com/transparent-proxy-exclude-inbound-ports: \"' + variables.corePeerPort +
        ',' + variables.healthPort + '\" and consul.hashicorp.com/transparent-proxy-exclude-outbound-ports: \"' +
        variables.corePeerPort + '\"'"

---
# Source: stellar-peer-discovery/templates/injection-policy.yaml
# Of the parameter the provisioner writes LimitRanges and quotas, under keys with a dot; all else is the chart's.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: peers-parameter
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [configmaps]
        resourceNames: ["peers-injection"]
        scope: Namespaced
  matchConditions:
    - name: the-webhook-and-provisioner
      expression: >-
        request.userInfo.username == 'system:serviceaccount:stellar-system:peers'
  variables:
    - name: given
      expression: object.?data.orValue({})
    - name: stored
      expression: oldObject.?data.orValue({})
    - name: changed
      expression: >-
        [
        object.metadata.?labels.orValue({}) == oldObject.metadata.?labels.orValue({}) ? '' : 'labels',
        object.metadata.?ownerReferences.orValue([]) == oldObject.metadata.?ownerReferences.orValue([]) ? '' : 'ownerReferences',
        object.metadata.?finalizers.orValue([]) == oldObject.metadata.?finalizers.orValue([]) ? '' : 'finalizers',
        object.metadata.?generateName.orValue('') == oldObject.metadata.?generateName.orValue('') ? '' : 'generateName',
        object.?immutable.orValue(false) == oldObject.?immutable.orValue(false) ? '' : 'immutable'
        ].filter(name, name != '')
  validations:
    - expression: size(variables.changed) == 0
      messageExpression: >-
        'the service account of the provisioner may not change ' + variables.changed.join(', ') + ' of the settings'
    - expression: >-
        variables.given.all(key, key.contains('.') || variables.stored[?key].orValue('') == variables.given[key]) &&
        variables.stored.all(key, key.contains('.') || key in variables.given)
      message: the service account of the provisioner may change no setting of the injection policy

---
# Source: stellar-peer-discovery/templates/injection-policy.yaml
# Stays when the release goes, as stellar-peers-lease-watch does, and for the same reason: once no such binding names a
# ConfigMap as its parameter, kube-apiserver never sees a change of one again. This one matches nothing.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: stellar-peers-parameter-watch.stellar-system.stellar-peer-discovery
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false
    helm.sh/resource-policy: keep
spec:
  failurePolicy: Ignore
  paramKind:
    apiVersion: v1
    kind: ConfigMap
  matchConstraints:
    resourceRules:
      - apiGroups: [nothing.peer-discovery.stellar.org]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [nothings]
        scope: Namespaced
  validations:
    - expression: "true"

---
# Source: stellar-peer-discovery/templates/linked-clusters.yaml
# Agents trust this label beside the list: of all controllers, only the provisioner may write it, and no other slices.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: peers-links
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [discovery.k8s.io]
        apiVersions: [v1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [endpointslices]
        scope: Namespaced
  matchConditions:
    - name: a-controller
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') ||
        request.userInfo.username == 'system:kube-controller-manager'
  variables:
    - name: slice
      expression: "request.operation == 'DELETE' ? oldObject : object"
    - name: cluster
      expression: variables.slice.metadata.?labels[?'peer-discovery.stellar.org/cluster'].orValue('')
    - name: before
      expression: >-
        request.operation == 'UPDATE' ?
        oldObject.metadata.?labels[?'peer-discovery.stellar.org/cluster'].orValue('') : variables.cluster
    - name: service
      expression: variables.slice.metadata.?labels[?'kubernetes.io/service-name'].orValue('')
    - name: byProvisioner
      expression: >-
        request.userInfo.username == 'system:serviceaccount:stellar-system:peers'
  validations:
    # Kubernetes deletes them with their Service.
    - expression: >-
        variables.byProvisioner || request.operation == 'DELETE' || variables.cluster + variables.before == ''
      message: only the provisioner may write EndpointSlices of linked clusters
    - expression: >-
        !variables.byProvisioner || (variables.cluster != '' && variables.cluster == variables.before &&
        variables.service == 'stellar-peers-' + variables.cluster)
      message: the service account of the webhook may write no EndpointSlices but those of linked clusters

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
# What rights can't say of this account: names of what it creates, and of bindings for each namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: peers-creations
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [configmaps, secrets]
        scope: Namespaced
      - apiGroups: [coordination.k8s.io]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [leases]
        scope: Namespaced
      - apiGroups: [networking.k8s.io]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [networkpolicies]
        scope: Namespaced
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE, UPDATE]
        resources: [services]
        scope: Namespaced
  matchConditions:
    - name: the-webhook-and-provisioner
      expression: >-
        request.userInfo.username == 'system:serviceaccount:stellar-system:peers'
  variables:
    - name: allowed
      expression: >-
        {
        'configmaps': ['stellar-peers'],
        'secrets': ['peers-ca'],
        'leases': ['stellar-peers', 'stellar-peers-provisioner'],
        'networkpolicies': ['peer-agent'],
        'services': ['stellar-validators', 'stellar-validators-2', 'stellar-validators-3', 'stellar-validators-4', 'stellar-validators-5', 'stellar-validators-6', 'stellar-validators-7', 'stellar-validators-8', 'stellar-validators-9', 'stellar-validators-10', 'stellar-validators-11', 'stellar-validators-12', 'stellar-validators-13', 'stellar-validators-14', 'stellar-validators-15', 'stellar-validators-16'],
        }[request.resource.resource]
    - name: name
      expression: object.metadata.?name.orValue('')
  validations:
    - expression: variables.name in variables.allowed
      messageExpression: >-
        'the service account of the webhook may create no ' + request.resource.resource + ' but ' + variables.allowed.join(' and ') +
        ', not "' + variables.name + '"'
    # Of other types the server makes something: a token of any service account, for one.
    - expression: >-
        request.resource.resource != 'secrets' || object.?type.orValue('') == 'kubernetes.io/tls'
      messageExpression: >-
        'the service account of the webhook may create no Secret of type ' + object.?type.orValue('') + ', but kubernetes.io/tls'
    # Others can attract traffic that is meant for another address.
    - expression: >-
        request.resource.resource != 'services' || object.spec.?clusterIP.orValue('') == 'None'
      message: the service account of the webhook may write no Service that has an address

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: peers-bindings
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [rbac.authorization.k8s.io]
        apiVersions: [v1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [rolebindings, clusterrolebindings]
        scope: "*"
  matchConditions:
    - name: the-webhook-and-provisioner
      expression: >-
        request.userInfo.username == 'system:serviceaccount:stellar-system:peers'
  variables:
    - name: binding
      expression: "request.operation == 'DELETE' ? oldObject : object"
    - name: name
      expression: variables.binding.metadata.?name.orValue('')
    - name: inCluster
      expression: request.resource.resource == 'clusterrolebindings'
    - name: amongPeers
      expression: "!variables.inCluster && request.namespace == 'stellar-system'"
    # Whose agents' rights it is about: the namespace in its name, or around it. Empty: none of ours.
    - name: beneficiary
      expression: >-
        (variables.inCluster || variables.amongPeers) && variables.name.startsWith('peers-agent:') ?
        variables.name.substring(12) :
        (!variables.inCluster && variables.name == 'peers-agent-events' ? request.namespace : '')
    - name: role
      expression: >-
        variables.inCluster ? 'ClusterRole peers-agent' :
        (variables.name == 'peers-agent-events' ? 'ClusterRole peers-agent-events' : 'Role peers-agent')
    # Earlier versions had one for all namespaces: it may go.
    - name: goes
      expression: >-
        request.operation == 'DELETE' && variables.name == 'peers-agent' && (variables.inCluster || variables.amongPeers)
  validations:
    - expression: variables.beneficiary != '' || variables.goes
      messageExpression: >-
        'the service account of the webhook may write no ' + request.resource.resource + ' but those of agents, not "' + variables.name + '"'
    - expression: >-
        request.operation == 'DELETE' ||
        object.roleRef.kind + ' ' + object.roleRef.name == variables.role ||
        variables.role == 'Role peers-agent' && object.roleRef.kind == 'Role' && object.roleRef.name == 'peers-agent-list'
      messageExpression: >-
        variables.name + ' must bind ' + variables.role + ', not ' + object.roleRef.kind + ' ' + object.roleRef.name
    - expression: >-
        request.operation == 'DELETE' || object.?subjects.orValue([]).all(subject, subject.kind == 'ServiceAccount' &&
        subject.?namespace.orValue('') == variables.beneficiary)
      messageExpression: >-
        variables.name + ' may bind only service accounts of namespace ' + variables.beneficiary

---
# Source: stellar-peer-discovery/templates/fencing.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: peers-peers
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
spec:
  policyName: peers-peers
  validationActions: [Deny]
  paramRef:
    name: stellar-peers
    namespace: stellar-system
    parameterNotFoundAction: Deny
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: stellar-system

---
# Source: stellar-peer-discovery/templates/fencing.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: peers-lease
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
spec:
  policyName: peers-lease
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: stellar-system

---
# Source: stellar-peer-discovery/templates/fencing.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: peers-events
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
spec:
  policyName: peers-events
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        peer-discovery.stellar.org/injection: enabled
      matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: NotIn
          values: [kube-system, kube-public, kube-node-lease]
        - key: control-plane
          operator: NotIn
          values: ["true"]
        - key: kubernetes.azure.com/managedby
          operator: NotIn
          values: [aks]

---
# Source: stellar-peer-discovery/templates/fencing.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: stellar-peers-lease-watch.stellar-system.stellar-peer-discovery
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false
    helm.sh/resource-policy: keep
spec:
  policyName: stellar-peers-lease-watch.stellar-system.stellar-peer-discovery
  validationActions: [Audit]
  paramRef:
    name: stellar-peers
    namespace: stellar-system
    parameterNotFoundAction: Allow

---
# Source: stellar-peer-discovery/templates/injection-policy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: peers-injection
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: injection
spec:
  policyName: peers-injection
  validationActions: [Warn]
  paramRef:
    name: peers-injection
    namespace: stellar-system
    parameterNotFoundAction: Deny

---
# Source: stellar-peer-discovery/templates/injection-policy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: peers-parameter
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
spec:
  policyName: peers-parameter
  validationActions: [Deny]

---
# Source: stellar-peer-discovery/templates/injection-policy.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: stellar-peers-parameter-watch.stellar-system.stellar-peer-discovery
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false
    helm.sh/resource-policy: keep
spec:
  policyName: stellar-peers-parameter-watch.stellar-system.stellar-peer-discovery
  validationActions: [Audit]
  paramRef:
    name: peers-injection
    namespace: stellar-system
    parameterNotFoundAction: Allow

---
# Source: stellar-peer-discovery/templates/linked-clusters.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: peers-links
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
spec:
  policyName: peers-links
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: stellar-system

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: peers-creations
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
spec:
  policyName: peers-creations
  validationActions: [Deny]

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: peers-bindings
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: fencing
spec:
  policyName: peers-bindings
  validationActions: [Deny]
