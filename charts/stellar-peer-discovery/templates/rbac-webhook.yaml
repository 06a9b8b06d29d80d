{{- $fullname := include "spd.fullname" . -}}
{{- $services := list "stellar-validators" -}}
{{- range untilStep 2 17 1 }}{{ $services = append $services (printf "stellar-validators-%d" .) }}{{ end -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $fullname }}
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: webhook
  {{- include "spd.annotations" (list $) }}
rules:
  {{- if eq (include "spd.certificateSource" .) "own" }}
  # With webhook.tls.source own: write its caBundle.
  - apiGroups: [admissionregistration.k8s.io]
    resources: [mutatingwebhookconfigurations]
    resourceNames: [{{ $fullname | quote }}]
    verbs: [get, list, watch, patch]
  {{- end }}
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
  {{- if .Values.provisioner.enabled }}
  # Find injected pods' service accounts, and pods without an agent.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
  # Report missing accounts.
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get]
  {{- if .Values.provisioner.networkPolicy.enabled }}
  # With provisioner.networkPolicy.enabled: let agents reach the API server.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [list, watch, create]
  # Repair and remove that policy.
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    resourceNames: [peer-agent]
    verbs: [get, update, delete]
  {{- end }}
  {{- if eq .Values.provisioner.remediation "evict" }}
  # With provisioner.remediation evict: replace pods without an agent.
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
  {{- end }}
  # Create the list and its copies.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create]
  # Repair them, and remove copies.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ .Values.peers.configMap | quote }}]
    verbs: [get, list, watch, update, delete]
  # Show agents the addresses of validators.
  - apiGroups: [""]
    resources: [services]
    verbs: [list, watch, create]
  # Repair and remove those Services.
  - apiGroups: [""]
    resources: [services]
    resourceNames: [{{ join ", " $services }}]
    verbs: [get, update, delete]
  # Grant agents their rights.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    verbs: [list, watch, create]
  # Change or revoke rights to Events.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    resourceNames: [{{ printf "%s-agent-events" $fullname | quote }}]
    verbs: [get, update, delete]
  # Let agents read validators.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterrolebindings]
    verbs: [get, list, watch, create, update, delete]
  # Bind these roles only.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [{{ printf "%s-agent" $fullname | quote }}, {{ printf "%s-agent-events" $fullname | quote }}]
    verbs: [bind]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $fullname }}
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: webhook
  {{- include "spd.annotations" (list $) }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $fullname }}
subjects:
  - kind: ServiceAccount
    name: {{ include "spd.serviceAccountName" . }}
    namespace: {{ include "spd.namespace" . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $fullname }}
  namespace: {{ include "spd.namespace" . }}
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: webhook
  {{- include "spd.annotations" (list $) }}
rules:
  {{- if eq (include "spd.certificateSource" .) "own" }}
  # With webhook.tls.source own: create the CA.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  # Renew the CA.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ printf "%s-ca" $fullname | quote }}]
    verbs: [get, list, watch, update, delete]
  {{- end }}
  {{- if and .Values.provisioner.enabled (ne .Values.injection "webhook") }}
  # With injection policy: write LimitRanges and quotas into its parameter.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ printf "%s-injection" $fullname | quote }}]
    verbs: [get, list, watch, patch]
  {{- end }}
  {{- if .Values.provisioner.enabled }}
  {{- with .Values.provisioner.linkedClusters }}
  # With provisioner.linkedClusters: find the way to those clusters.
  - apiGroups: [""]
    resources: [secrets]
    resourceNames:
      {{- range . }}
      - stellar-peers-link-{{ . }}
      {{- end }}
    verbs: [get, list, watch]
  # With provisioner.linkedClusters: mirror their validators.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch, create, update, delete]
  # With provisioner.linkedClusters: have the slices deleted with their Services.
  - apiGroups: [""]
    resources: [services]
    verbs: [list, watch]
  {{- end }}
  # Create missing Leases.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  # Elect the provisioner; repair the agents' Lease.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [{{ .Values.provisioner.lease | quote }}, {{ .Values.peers.lease | quote }}]
    verbs: [get, list, watch, update]
  # Change or revoke rights to the list and Lease.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    verbs: [get, update, delete]
  # Bind these roles only.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles]
    resourceNames: [{{ printf "%s-agent" $fullname | quote }}, {{ printf "%s-agent-list" $fullname | quote }}]
    verbs: [bind]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $fullname }}
  namespace: {{ include "spd.namespace" . }}
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: webhook
  {{- include "spd.annotations" (list $) }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $fullname }}
subjects:
  - kind: ServiceAccount
    name: {{ include "spd.serviceAccountName" . }}
    namespace: {{ include "spd.namespace" . }}
{{- if and .Values.fencing.enabled (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) }}
{{- $agent := printf "%s-agent" $fullname }}
---
# What rights can't say of this account: names of what it creates, and of bindings for each namespace.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $fullname }}-creations
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $) }}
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
    {{- include "spd.webhookAlone" . | nindent 4 }}
  variables:
    - name: allowed
      expression: >-
        {
        'configmaps': ['{{ .Values.peers.configMap }}'],
        'secrets': ['{{ $fullname }}-ca'],
        'leases': ['{{ .Values.peers.lease }}', '{{ .Values.provisioner.lease }}'],
        'networkpolicies': ['peer-agent'],
        'services': ['{{ join "', '" $services }}'],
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
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $fullname }}-creations
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $) }}
spec:
  policyName: {{ $fullname }}-creations
  validationActions: [Deny]
{{- if .Values.provisioner.enabled }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $fullname }}-bindings
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $) }}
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
    {{- include "spd.webhookAlone" . | nindent 4 }}
  variables:
    - name: binding
      expression: "request.operation == 'DELETE' ? oldObject : object"
    - name: name
      expression: variables.binding.metadata.?name.orValue('')
    - name: inCluster
      expression: request.resource.resource == 'clusterrolebindings'
    - name: amongPeers
      expression: "!variables.inCluster && request.namespace == '{{ include "spd.namespace" . }}'"
    # Whose agents' rights it is about: the namespace in its name, or around it. Empty: none of ours.
    - name: beneficiary
      expression: >-
        (variables.inCluster || variables.amongPeers) && variables.name.startsWith('{{ $agent }}:') ?
        variables.name.substring({{ add1 (len $agent) }}) :
        (!variables.inCluster && variables.name == '{{ $agent }}-events' ? request.namespace : '')
    - name: role
      expression: >-
        variables.inCluster ? 'ClusterRole {{ $agent }}' :
        (variables.name == '{{ $agent }}-events' ? 'ClusterRole {{ $agent }}-events' : 'Role {{ $agent }}')
    # Earlier versions had one for all namespaces: it may go.
    - name: goes
      expression: >-
        request.operation == 'DELETE' && variables.name == '{{ $agent }}' && (variables.inCluster || variables.amongPeers)
  validations:
    - expression: variables.beneficiary != '' || variables.goes
      messageExpression: >-
        'the service account of the webhook may write no ' + request.resource.resource + ' but those of agents, not "' + variables.name + '"'
    - expression: >-
        request.operation == 'DELETE' ||
        object.roleRef.kind + ' ' + object.roleRef.name == variables.role ||
        variables.role == 'Role {{ $agent }}' && object.roleRef.kind == 'Role' && object.roleRef.name == '{{ $agent }}-list'
      messageExpression: >-
        variables.name + ' must bind ' + variables.role + ', not ' + object.roleRef.kind + ' ' + object.roleRef.name
    - expression: >-
        request.operation == 'DELETE' || object.?subjects.orValue([]).all(subject, subject.kind == 'ServiceAccount' &&
        subject.?namespace.orValue('') == variables.beneficiary)
      messageExpression: >-
        variables.name + ' may bind only service accounts of namespace ' + variables.beneficiary
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $fullname }}-bindings
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $) }}
spec:
  policyName: {{ $fullname }}-bindings
  validationActions: [Deny]
{{- end }}
{{- end }}
