{{/*
Translates the deprecated values of 0.1.0 to today's, in .Values itself. The chart still accepts them, because
`helm upgrade --reuse-values` carries them over. This is step 3 of zz/complete-values.yaml.
*/}}
{{- define "spd.translateDeprecated" -}}
{{- $webhook := .Values.webhook -}}
{{- /* `own` is the default, so the user may not have chosen it. Only `secret` overrides certManager.enabled. */ -}}
{{- if and $webhook.certManager.enabled (eq $webhook.tls.source "own") -}}
{{- $_ := set $webhook.tls "source" "cert-manager" -}}
{{- end -}}
{{- /* A certificate must expire before the chart's CA does. See the CA's duration in certificate.yaml. */ -}}
{{- if and (empty $webhook.certManager.issuerRef.name) (gt (trimSuffix "h" $webhook.certManager.duration | float64) 28999.0) -}}
{{- $_ := set $webhook.certManager "duration" "28999h" -}}
{{- end -}}
{{- /* Today's agents cap the interval themselves, but the values may pin an image that refuses more than 30s. */ -}}
{{- $poll := include "spd.seconds" .Values.agent.pollInterval | float64 -}}
{{- if and (gt $poll 30.0) (le $poll 600.0) -}}
{{- $_ := set .Values.agent "pollInterval" "30s" -}}
{{- end -}}
{{- end -}}

{{/*
The registry in an image name, or nothing. As in Docker, the name's first part is a registry if it has a dot or a port, or
is localhost.
*/}}
{{- define "spd.registryIn" -}}
{{- regexFind "^([^/]*[.:][^/]*|localhost)/" . | trimSuffix "/" -}}
{{- end -}}

{{/*
The registry that the running release uses, if any. An upgrade whose values name no registry (deprecated) keeps it.
Otherwise a forgotten value would replace a private image with one of the same name from Docker Hub.
Takes the same dict as spd.image.
*/}}
{{- define "spd.runningRegistry" -}}
{{- $deployment := lookup "apps/v1" "Deployment" (include "spd.namespace" .root) (include "spd.fullname" .root) -}}
{{- $image := "" -}}
{{- range dig "spec" "template" "spec" "containers" (list) $deployment -}}
{{- $container := . -}}
{{- range .env -}}
{{- if eq .name "AGENT_IMAGE" -}}
{{- $image = ternary .value $container.image (eq $.program "agent") -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $ending := printf "/%s[:@].*$" (regexQuoteMeta .image.repository) -}}
{{- ternary (regexReplaceAll $ending $image "") (include "spd.registryIn" $image) (regexMatch $ending $image) -}}
{{- end -}}
