---
# Source: stellar-peer-discovery/templates/networkpolicy.yaml
# The API server calls from the nodes' network, which a policy can't name: the ports are limited, not who calls.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: stellar-peer-discovery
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
        - port: 10250
          protocol: TCP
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
  name: stellar-peer-discovery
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
  name: stellar-peer-discovery
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
automountServiceAccountToken: false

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
  name: stellar-peer-discovery-agent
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
  name: stellar-peer-discovery-agent-events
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
  name: stellar-peer-discovery-viewer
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
  name: stellar-peer-discovery
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: webhook
rules:
  # With webhook.tls.source own: write its caBundle.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: ["stellar-peer-discovery"]
    verbs: [get, list, watch, patch]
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
    resourceNames: ["stellar-peer-discovery-agent-events"]
    verbs: [get, update, delete]
  # Let agents read validators.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterrolebindings]
    verbs: [get, list, watch, create, update, delete]
  # Bind these roles only.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: ["stellar-peer-discovery-agent", "stellar-peer-discovery-agent-events"]
    verbs: [bind]

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: stellar-peer-discovery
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
  name: stellar-peer-discovery
subjects:
  - kind: ServiceAccount
    name: stellar-peer-discovery
    namespace: stellar-system

---
# Source: stellar-peer-discovery/templates/rbac-agent.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: stellar-peer-discovery-agent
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
  name: stellar-peer-discovery-agent-list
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
  name: stellar-peer-discovery
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: webhook
rules:
  # With webhook.tls.source own: create the CA.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  # Renew the CA.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: ["stellar-peer-discovery-ca"]
    verbs: [get, list, watch, update, delete]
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
    resourceNames: ["stellar-peer-discovery-agent", "stellar-peer-discovery-agent-list"]
    verbs: [bind]

---
# Source: stellar-peer-discovery/templates/rbac-webhook.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: stellar-peer-discovery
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
  name: stellar-peer-discovery
subjects:
  - kind: ServiceAccount
    name: stellar-peer-discovery
    namespace: stellar-system

---
# Source: stellar-peer-discovery/templates/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: stellar-peer-discovery
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: webhook
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/component: webhook
  ports:
    - name: https
      port: 443
      targetPort: https
      protocol: TCP
    - name: health
      port: 8080
      targetPort: health
      protocol: TCP

---
# Source: stellar-peer-discovery/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: stellar-peer-discovery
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
      serviceAccountName: stellar-peer-discovery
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
              value: "true"
            - name: POLICY_PARAMETER
              value: ""
            - name: WEBHOOK_CONFIGURATION
              value: "stellar-peer-discovery"
            - name: SERVICE_NAME
              value: "stellar-peer-discovery"
            - name: SERVICE_NAMESPACE
              value: "stellar-system"
            - name: CA_SECRET
              value: "stellar-peer-discovery-ca"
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
              value: "stellar-peer-discovery-agent"
            - name: AGENT_PEERS_ROLE
              value: "stellar-peer-discovery-agent"
            - name: AGENT_LIST_ROLE
              value: "stellar-peer-discovery-agent-list"
            - name: AGENT_EVENTS_ROLE
              value: "stellar-peer-discovery-agent-events"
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
              value: "enabled"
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
            - name: https
              containerPort: 10250
              protocol: TCP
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
# Source: stellar-peer-discovery/templates/mutatingwebhookconfiguration.yaml
# The webhook itself writes clientConfig.caBundle, by server-side apply under a name of its own: it stands in no file, so
# that no upgrade and no GitOps tool takes it away.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: stellar-peer-discovery
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: webhook
webhooks:
  - name: inject.peer-discovery.stellar.org
    clientConfig:
      service:
        namespace: stellar-system
        name: stellar-peer-discovery
        path: /mutate
        port: 443
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Ignore
    timeoutSeconds: 3
    # Another webhook may add containers after this one.
    reinvocationPolicy: IfNeeded
    matchPolicy: Equivalent
    rules:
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
    # Pods that are none of ours never reach the webhook.
    matchConditions:
      - name: not-disabled
        expression: >-
          !has(object.metadata.labels) ||
          !('peer-discovery.stellar.org/injection' in object.metadata.labels) ||
          object.metadata.labels['peer-discovery.stellar.org/injection'].lowerAscii() != 'disabled'
      - name: validator-or-asked-for
        expression: >-
          has(object.metadata.labels) && (
          'peer-discovery.stellar.org/injection' in object.metadata.labels ||
          ('stellar.org/node-type' in object.metadata.labels &&
          object.metadata.labels['stellar.org/node-type'].lowerAscii() == 'validator'))
      - name: not-a-mirror-pod
        expression: >-
          !has(object.metadata.annotations) ||
          !('kubernetes.io/config.mirror' in object.metadata.annotations)
---
# Source: stellar-peer-discovery/templates/tests/readiness.yaml
# `helm test`: the webhook is reached through its Service, and says that it can be called.
apiVersion: v1
kind: Pod
metadata:
  name: stellar-peer-discovery-test
  namespace: stellar-system
  labels:
    app.kubernetes.io/instance: stellar-peer-discovery
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: stellar-peer-discovery
    app.kubernetes.io/version: 0.4.0
    helm.sh/chart: stellar-peer-discovery-0.4.0
    app.kubernetes.io/component: test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  nodeSelector:
    kubernetes.io/os: linux
  securityContext:
    fsGroup: 65532
    runAsGroup: 65532
    runAsNonRoot: true
    runAsUser: 65532
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: test
      image: registry.example/stellar-peer-discovery/webhook:0.4.0
      imagePullPolicy: IfNotPresent
      command:
        - node
        - --eval
        - |
          const url = "http://stellar-peer-discovery.stellar-system.svc:8080/readyz";
          const response = await fetch(url, { signal: AbortSignal.timeout(10_000) });
          console.log(url, response.status, await response.text());
          process.exitCode = response.ok ? 0 : 1;
        - --input-type=module
      resources:
        requests:
          cpu: 10m
          memory: 64Mi
        limits:
          memory: 128Mi
      securityContext:
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        readOnlyRootFilesystem: true

