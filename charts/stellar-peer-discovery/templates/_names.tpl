{{- define "spd.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{/* The namespace of the release's objects. */}}
{{- define "spd.namespace" -}}
{{- default .Release.Namespace .Values.namespaceOverride -}}
{{- end -}}

{{/* At most 50 characters, so that a name with the longest suffix, "-agent-events", fits in 63. */}}
{{- define "spd.fullname" -}}
{{- $name := include "spd.name" . -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 50 | trimSuffix "-" -}}
{{- else if contains $name .Release.Name -}}
{{- .Release.Name | trunc 50 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name $name | trunc 50 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- define "spd.serviceAccountName" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "spd.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- required "serviceAccount.name must name an existing service account when serviceAccount.create is false" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{- define "spd.selectorLabels" -}}
app.kubernetes.io/name: {{ include "spd.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: webhook
{{- end -}}

{{- define "spd.labels" -}}
{{- $own := dict "app.kubernetes.io/name" (include "spd.name" .) "app.kubernetes.io/instance" .Release.Name "app.kubernetes.io/version" .Chart.AppVersion "app.kubernetes.io/managed-by" .Release.Service "helm.sh/chart" (printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_") -}}
{{- toYaml (merge $own .Values.commonLabels) -}}
{{- end -}}

{{/*
The `annotations` field of an object's metadata, on a new line and indented; nothing if there are no annotations.
Takes a list: the root context, then optionally the object's own annotations, which override commonAnnotations.
*/}}
{{- define "spd.annotations" -}}
{{- $all := dict -}}
{{- range append (rest .) (first .).Values.commonAnnotations | reverse -}}
{{- range $name, $value := . }}{{ $_ := set $all $name $value }}{{ end -}}
{{- end -}}
{{- with $all -}}
{{- dict "annotations" . | toYaml | nindent 2 -}}
{{- end -}}
{{- end -}}

{{/* A map as JSON for an environment variable. Escapes `$`, because the kubelet expands $(NAME). */}}
{{- define "spd.jsonVariable" -}}
{{- default (dict) . | toJson | replace "$" "\\u0024" -}}
{{- end -}}

{{/*
The full name of an image. Takes a dict: `root`, `program` (agent or webhook) and `image` (registry, repository, tag, digest).
A released chart has its default registry and digests in an annotation of Chart.yaml. They are not in the values, because
`helm upgrade --reuse-values` would then run the old images with the new chart.
*/}}
{{- define "spd.image" -}}
{{- $program := .program -}}
{{- $released := "" -}}
{{- range index .root.Chart.Annotations "artifacthub.io/images" | fromYamlArray -}}
{{- if eq .name $program -}}
{{- $released = .image -}}
{{- end -}}
{{- end -}}
{{- $registry := default .image.registry .root.Values.global.imageRegistry -}}
{{- if not (or $registry (include "spd.registryIn" .image.repository)) -}}
{{- if $released -}}
{{- $registry = regexReplaceAll "/stellar-peer-discovery/[^/]+$" $released "" -}}
{{- else if .root.Release.IsUpgrade -}}
{{- $registry = include "spd.runningRegistry" . -}}
{{- else -}}
{{- fail "no registry is given for the images: set global.imageRegistry, or image.registry and agent.image.registry (the chart of a release has them already)" -}}
{{- end -}}
{{- end -}}
{{- $name := list $registry .image.repository | compact | join "/" -}}
{{- if .image.digest -}}
{{- printf "%s@%s" $name .image.digest -}}
{{- else if .image.tag -}}
{{- printf "%s:%s" $name .image.tag -}}
{{- else if $released -}}
{{- printf "%s@%s" $name (splitList "@" $released | last) -}}
{{- else -}}
{{- printf "%s:%s" $name .root.Chart.AppVersion -}}
{{- end -}}
{{- end -}}

{{/* The imagePullSecrets field, from the global list and the chart's own. A global entry may be a plain name. */}}
{{- define "spd.imagePullSecrets" -}}
{{- $secrets := list -}}
{{- range concat .Values.global.imagePullSecrets .Values.imagePullSecrets -}}
{{- $secrets = append $secrets (ternary (dict "name" .) . (kindIs "string" .)) -}}
{{- end -}}
{{- with uniq $secrets -}}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end -}}
{{- end -}}

{{/* The API server's ports for the agents' NetworkPolicy, separated by commas. Empty if that policy is off. */}}
{{- define "spd.apiPorts" -}}
{{- if .Values.provisioner.networkPolicy.enabled -}}
{{- $ports := list -}}
{{- range .Values.provisioner.networkPolicy.apiPorts -}}
{{- $ports = append $ports (int64 . | toString) -}}
{{- end -}}
{{- join "," $ports -}}
{{- end -}}
{{- end -}}

{{/* The name of the static peers' ConfigMap. Agents derive the same name in lib/contract/settings/staticPeers.ts. */}}
{{- define "spd.staticPeersName" -}}
{{- .Values.peers.configMap | trunc 246 | trimSuffix "." }}-static
{{- end -}}
