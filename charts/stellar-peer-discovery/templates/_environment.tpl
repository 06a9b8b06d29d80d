{{/*
The webhook's environment variables, except the three that deployment.yaml takes from the pod.
Here and in every other template, .Values is already completed and normalized: see zz/complete-values.yaml.
*/}}
{{- define "spd.environment" -}}
{{- $fullname := include "spd.fullname" . -}}
{{- $agent := .Values.agent -}}
{{- $variables := list
  (list "WEBHOOK_ENABLED" (ne .Values.injection "policy"))
  (list "POLICY_PARAMETER" (ternary "" (printf "%s-injection" $fullname) (eq .Values.injection "webhook")))
  (list "WEBHOOK_CONFIGURATION" $fullname)
  (list "SERVICE_NAME" $fullname)
  (list "SERVICE_NAMESPACE" (include "spd.namespace" .))
  (list "CA_SECRET" (printf "%s-ca" $fullname))
  (list "CERTIFICATE_DIR" (ternary "" "/etc/webhook-tls" (eq .Values.webhook.tls.source "own")))
  (list "CERTIFICATE_NAMES" (join "," .Values.webhook.certificateNames))
  (list "WEBHOOK_ADDRESS" (printf "[::]:%d" (int .Values.webhook.port)))
  (list "HEALTH_ADDRESS" (printf "[::]:%d" (int .Values.webhook.healthPort)))
  (list "LOG_LEVEL" .Values.webhook.logLevel)
  (list "DRAIN_DELAY" (ternary "1s" .Values.webhook.drainDelay (eq (include "spd.preStopSleep" .) "true")))
  (list "NAMESPACE_SELECTOR" (include "spd.namespaceSelector" . | fromYaml | include "spd.selectorText"))
  (list "POD_SELECTOR" (include "spd.selectorText" .Values.webhook.objectSelector))
  (list "COMMON_LABELS" (include "spd.jsonVariable" .Values.commonLabels))
  (list "COMMON_ANNOTATIONS" (include "spd.jsonVariable" .Values.commonAnnotations))
  (list "PROVISIONER_ENABLED" .Values.provisioner.enabled)
  (list "PROVISIONER_LEASE" .Values.provisioner.lease)
  (list "AGENT_API_PORTS" (include "spd.apiPorts" .))
  (list "REMEDIATION" .Values.provisioner.remediation)
  (list "LINKED_CLUSTERS" (join "," .Values.provisioner.linkedClusters))
  (list "AGENT_CLUSTER_ROLE" (printf "%s-agent" $fullname))
  (list "AGENT_PEERS_ROLE" (printf "%s-agent" $fullname))
  (list "AGENT_LIST_ROLE" (printf "%s-agent-list" $fullname))
  (list "AGENT_EVENTS_ROLE" (printf "%s-agent-events" $fullname))
  (list "AGENT_IMAGE" (include "spd.image" (dict "root" . "program" "agent" "image" $agent.image)))
  (list "AGENT_IMAGE_PULL_POLICY" $agent.image.pullPolicy)
  (list "AGENT_CPU_REQUEST" $agent.resources.requests.cpu)
  (list "AGENT_CPU_LIMIT" $agent.resources.limits.cpu)
  (list "AGENT_MEMORY_REQUEST" $agent.resources.requests.memory)
  (list "AGENT_MEMORY_LIMIT" $agent.resources.limits.memory)
  (list "AGENT_EPHEMERAL_STORAGE_REQUEST" (dig "requests" "ephemeral-storage" "32Mi" $agent.resources))
  (list "AGENT_EPHEMERAL_STORAGE_LIMIT" (dig "limits" "ephemeral-storage" "128Mi" $agent.resources))
  (list "AGENT_RUN_AS_USER" (int64 $agent.runAsUser))
  (list "AGENT_CORE_HTTP_PORT" (int64 $agent.coreHttpPort))
  (list "AGENT_CORE_PEER_PORT" (int64 $agent.corePeerPort))
  (list "AGENT_HEALTH_PORT" (int64 $agent.healthPort))
  (list "AGENT_POLL_INTERVAL" $agent.pollInterval)
  (list "AGENT_DISCOVERY_SOURCE" $agent.discovery.source)
  (list "AGENT_DISCOVERY_SELECTOR" $agent.discovery.selector)
  (list "AGENT_DISCOVERY_NAMESPACES" $agent.discovery.namespaces)
  (list "AGENT_STATIC_PEERS" (join "," $agent.discovery.staticPeers))
  (list "AGENT_RELOAD" $agent.reload)
  (list "AGENT_RELOAD_PATH" $agent.reloadPath)
  (list "AGENT_MAX_DIALED_PEERS" (int64 $agent.maxDialedPeers))
  (list "AGENT_DROP_PEERS" $agent.dropPeers)
  (list "AGENT_READINESS" $agent.readiness)
  (list "AGENT_LOG_LEVEL" $agent.logLevel)
  (list "SIDECAR_MODE" .Values.webhook.sidecarMode)
  (list "REJECT_INVALID" .Values.webhook.rejectInvalid)
  (list "PEERS_NAMESPACE" (include "spd.namespace" .))
  (list "PEERS_CONFIGMAP" .Values.peers.configMap)
  (list "PEERS_LEASE" .Values.peers.lease)
-}}
{{- range $variables }}
- name: {{ index . 0 }}
  value: {{ index . 1 | toString | quote }}
{{- end }}
{{- end -}}

{{/* The source of the webhook's certificate. Empty with `injection: policy`, which needs no certificate. */}}
{{- define "spd.certificateSource" -}}
{{- if ne .Values.injection "policy" }}{{ .Values.webhook.tls.source }}{{ end -}}
{{- end -}}

{{/*
"true" if the kubelet supports a preStop sleep, which is on by default since Kubernetes 1.30 (KEP-3960).
The webhook gets SIGTERM only after that sleep. It then drains for one more second, to close the connections that the
API server still uses.
*/}}
{{- define "spd.preStopSleep" -}}
{{- semverCompare ">=1.30-0" .Capabilities.KubeVersion.Version -}}
{{- end -}}
