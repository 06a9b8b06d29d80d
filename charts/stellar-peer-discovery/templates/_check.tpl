{{/* Converts a duration, such as 1m30s, to seconds. */}}
{{- define "spd.seconds" -}}
{{- $units := dict "ms" 0.001 "s" 1.0 "m" 60.0 "h" 3600.0 -}}
{{- $total := 0.0 -}}
{{- range regexFindAll "[0-9.]+(ms|s|m|h)" . -1 -}}
{{- $total = addf $total (mulf (regexFind "^[0-9.]+" . | float64) (get $units (regexFind "[a-z]+$" .))) -}}
{{- end -}}
{{- $total -}}
{{- end -}}

{{/* Fails on combinations of values that the schema can't check. deployment.yaml calls it. */}}
{{- define "spd.check" -}}
{{- $agent := .Values.agent -}}
{{- $ports := list (int $agent.coreHttpPort) (int $agent.corePeerPort) (int $agent.healthPort) -}}
{{- if lt (len (uniq $ports)) 3 -}}
{{- fail "agent.coreHttpPort, agent.corePeerPort and agent.healthPort must differ" -}}
{{- end -}}
{{- range $name := list "cpu" "memory" -}}
{{- $request := get $agent.resources.requests $name -}}
{{- $limit := get $agent.resources.limits $name -}}
{{- if include "spd.isInverted" (dict "requests" $agent.resources.requests "limits" $agent.resources.limits "name" $name) -}}
{{- fail (printf "agent.resources.requests.%s (%s) must not be above agent.resources.limits.%s (%s): validators' pods would be refused" $name $request $name $limit) -}}
{{- end -}}
{{- end -}}
{{- $poll := include "spd.seconds" $agent.pollInterval | float64 -}}
{{- if or (lt $poll 1.0) (gt $poll 30.0) -}}
{{- fail (printf "agent.pollInterval (%s) must be from 1s to 10m; more than 30s counts as 30s" $agent.pollInterval) -}}
{{- end -}}
{{- if and (eq .Values.webhook.sidecarMode "native") (not (semverCompare ">=1.29.0-0" .Capabilities.KubeVersion.Version)) -}}
{{- fail "webhook.sidecarMode native needs Kubernetes 1.29 or later" -}}
{{- end -}}
{{- if ne .Values.injection "webhook" -}}
{{- if not (semverCompare ">=1.36.0-0" .Capabilities.KubeVersion.Version) -}}
{{- fail (printf "injection policy needs Kubernetes 1.36 or later, this is %s" .Capabilities.KubeVersion.Version) -}}
{{- end -}}
{{- if not .Values.provisioner.enabled -}}
{{- fail "injection policy needs provisioner.enabled: it tells the policy of LimitRanges and quotas" -}}
{{- end -}}
{{- if ne .Values.provisioner.remediation "off" -}}
{{- fail "provisioner.remediation needs injection webhook: a policy leaves out a few pods that a webhook injects, and they would be evicted again and again" -}}
{{- end -}}
{{- if .Values.webhook.rejectInvalid -}}
{{- fail "webhook.rejectInvalid needs injection webhook: a policy that mutates can't deny" -}}
{{- end -}}
{{- end -}}
{{- if not .Values.enabled -}}
{{- fail "enabled is for a chart that has this one as a dependency with a condition; by itself there is nothing to install with false" -}}
{{- end -}}
{{- if eq (int .Values.webhook.port) (int .Values.webhook.healthPort) -}}
{{- fail "webhook.port and webhook.healthPort must differ" -}}
{{- end -}}
{{- if and .Values.hostNetwork (has 10250 (list (int .Values.webhook.port) (int .Values.webhook.healthPort))) -}}
{{- fail "hostNetwork needs another webhook.port: 10250 is the kubelet's on each node" -}}
{{- end -}}
{{- $set := dict "POD_NAME" true "POD_NAMESPACE" true "POD_UID" true -}}
{{- range include "spd.environment" . | fromYamlArray -}}
{{- $_ := set $set .name true -}}
{{- end -}}
{{- range .Values.extraEnv -}}
{{- if hasKey $set .name -}}
{{- fail (printf "extraEnv must not name %s: the chart sets it from its values" .name) -}}
{{- end -}}
{{- end -}}
{{- if hasKey (default (dict) .Values.webhook.namespaceSelector.matchLabels) "peer-discovery.stellar.org/injection" -}}
{{- fail "webhook.namespaceSelector must not name peer-discovery.stellar.org/injection: it is always asked to be enabled" -}}
{{- end -}}
{{- if hasKey .Values.namespaceSelector "peer-discovery.stellar.org/injection" -}}
{{- fail "namespaceSelector must not name peer-discovery.stellar.org/injection: it is always asked to be enabled" -}}
{{- end -}}
{{- if and (eq .Values.webhook.tls.source "secret") (or (empty .Values.webhook.tls.secret.name) (empty .Values.webhook.tls.secret.caBundle)) -}}
{{- fail "webhook.tls.source secret needs webhook.tls.secret.name and webhook.tls.secret.caBundle" -}}
{{- end -}}
{{- if and (ne .Values.provisioner.remediation "off") (include "spd.selectorText" .Values.webhook.objectSelector) -}}
{{- fail "provisioner.remediation needs an empty webhook.objectSelector: with one, the health of other validators is unknown" -}}
{{- end -}}
{{- if eq .Values.provisioner.lease .Values.peers.lease -}}
{{- fail "provisioner.lease and peers.lease must differ: they elect different leaders" -}}
{{- end -}}
{{- if not .Values.provisioner.enabled -}}
{{- if .Values.provisioner.networkPolicy.enabled -}}
{{- fail "provisioner.networkPolicy.enabled needs provisioner.enabled: nothing else makes the policies" -}}
{{- end -}}
{{- if ne .Values.provisioner.remediation "off" -}}
{{- fail "provisioner.remediation needs provisioner.enabled: nothing else evicts pods" -}}
{{- end -}}
{{- if .Values.provisioner.linkedClusters -}}
{{- fail "provisioner.linkedClusters needs provisioner.enabled: nothing else follows other clusters" -}}
{{- end -}}
{{- end -}}
{{- end -}}
