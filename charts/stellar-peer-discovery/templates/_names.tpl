{{- define "spd.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{/* Where the release's objects are. */}}
{{- define "spd.namespace" -}}
{{- default .Release.Namespace .Values.namespaceOverride -}}
{{- end -}}

{{/* Short enough for the longest suffix, "-agent-events", within 63 characters. */}}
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

{{/* A list: the root, and the object's own annotations if it has any. Begins a line of its own under `metadata`. */}}
{{- define "spd.annotations" -}}
{{- $all := dict -}}
{{- range append (rest .) (first .).Values.commonAnnotations | reverse -}}
{{- range $name, $value := . }}{{ $_ := set $all $name $value }}{{ end -}}
{{- end -}}
{{- with $all -}}
{{- dict "annotations" . | toYaml | nindent 2 -}}
{{- end -}}
{{- end -}}

{{/* A map as the value of an environment variable: JSON without `$`, which the kubelet expands. */}}
{{- define "spd.jsonVariable" -}}
{{- default (dict) . | toJson | replace "$" "\\u0024" -}}
{{- end -}}

{{/*
A dict: root, program (agent or webhook) and image (registry, repository, tag, digest). What is not given is the release's. It
stands in Chart.yaml, not in the values: with --reuse-values the new chart would get the old images.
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

{{/* The chart's own and the global ones, which may be names alone. */}}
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

{{- define "spd.apiPorts" -}}
{{- if .Values.provisioner.networkPolicy.enabled -}}
{{- $ports := list -}}
{{- range .Values.provisioner.networkPolicy.apiPorts -}}
{{- $ports = append $ports (int64 . | toString) -}}
{{- end -}}
{{- join "," $ports -}}
{{- end -}}
{{- end -}}

{{/* The ConfigMap with the static peers. Agents derive the same name from PEERS_CONFIGMAP (staticPeersName). */}}
{{- define "spd.staticPeersName" -}}
{{- .Values.peers.configMap | trunc 246 | trimSuffix "." }}-static
{{- end -}}
