{{- $fullname := include "spd.fullname" . -}}
# What agents may do. Nobody has these roles by installation: the provisioner binds them to the service accounts of
# injected pods, and to no others.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $fullname }}-agent
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: agent
  {{- include "spd.annotations" (list $) }}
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
# Bound in each enabled namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $fullname }}-agent-events
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: agent
  {{- include "spd.annotations" (list $) }}
rules:
  # Report on its own pod.
  - apiGroups: [events.k8s.io]
    resources: [events]
    verbs: [create]
{{- /*
The provisioner binds the second name. The first release manages only bindings of other names, so after a rollback to it
nobody would revoke today's. The rollback deletes this Role, and they grant nothing. The first name is for bindings that
earlier releases or people made.
*/}}
{{- range list (printf "%s-agent" $fullname) (ternary (printf "%s-agent-list" $fullname) "" .Values.provisioner.enabled) | compact }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ . }}
  namespace: {{ include "spd.namespace" $ }}
  labels:
    {{- include "spd.labels" $ | nindent 4 }}
    app.kubernetes.io/component: agent
  {{- include "spd.annotations" (list $) }}
rules:
  # Publish the list as leader.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ $.Values.peers.configMap | quote }}]
    verbs: [get, list, watch, patch]
  # Follow the static peers.
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ include "spd.staticPeersName" $ | quote }}]
    verbs: [list, watch]
  # Elect the leader.
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [{{ $.Values.peers.lease | quote }}]
    verbs: [get, list, watch, update]
{{- end }}
