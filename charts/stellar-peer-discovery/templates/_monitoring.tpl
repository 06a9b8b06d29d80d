{{/* The page with a section for each alert. A released chart links to its own version of it; otherwise this is a path. */}}
{{- define "spd.runbook" -}}
{{ with .Chart.Home }}{{ . }}/blob/v{{ $.Chart.AppVersion }}/{{ end }}docs/troubleshooting.md
{{- end -}}

{{/*
The alert fires when the webhook's certificate has fewer than this many seconds left:
- own: 14 days. The webhook renews it months before it expires.
- cert-manager: a day, or a quarter of the duration if that is less. cert-manager renews it when a third is left.
- secret: a day.
*/}}
{{- define "spd.renewalOverdue" -}}
{{- $source := include "spd.certificateSource" . -}}
{{- $seconds := ternary 1209600 86400 (eq $source "own") -}}
{{- if eq $source "cert-manager" -}}
{{- $seconds = min $seconds (div (include "spd.seconds" .Values.webhook.certManager.duration | float64) 4) -}}
{{- end -}}
{{- $seconds -}}
{{- end -}}

{{/* The scrape settings of one endpoint. Takes the values of a monitor. */}}
{{- define "spd.scraping" -}}
interval: {{ .interval }}
{{- with .scrapeTimeout }}
scrapeTimeout: {{ . }}
{{- end }}
{{- if .honorLabels }}
honorLabels: true
{{- end }}
{{- with .metricRelabelings }}
metricRelabelings:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/*
Metric relabelings that keep only the metrics of this installation's agents. Any pod can carry the agents' label, and
so do the agents of other installations. Agents of the first release (commit 0eaf7cd) report no installation, and count as
this one's.
A pod must not choose its own `cluster` label, so the last two rules restore the one that spd.targetCluster saved.
*/}}
{{- define "spd.agentMetrics" -}}
- sourceLabels: [__name__]
  action: keep
  regex: (stellar_peer_agent|process|nodejs)_.*
- sourceLabels: [installation]
  action: replace
  regex: ^$
  targetLabel: installation
  replacement: {{ include "spd.namespace" . | quote }}
- sourceLabels: [installation]
  action: keep
  regex: {{ include "spd.namespace" . | quote }}
- sourceLabels: [target_cluster]
  action: replace
  regex: =(.*)
  targetLabel: cluster
  replacement: $1
- action: labeldrop
  regex: target_cluster
{{- end -}}

{{/* The last relabeling of an agent's target. Saves its `cluster` label; the `=` keeps an empty one from being dropped. */}}
{{- define "spd.targetCluster" -}}
- sourceLabels: [cluster]
  action: replace
  targetLabel: target_cluster
  replacement: =$1
{{- end -}}

{{/*
A PromQL selector for this installation's webhook. It checks `namespace`, so that a pod elsewhere can't pose as the
webhook. With honorLabels it can't check that, because the label may then name the namespace that a series describes.
*/}}
{{- define "spd.ofWebhook" -}}
{{- $namespace := include "spd.namespace" . -}}
{installation="{{ $namespace }}"{{ if not .Values.monitoring.serviceMonitor.honorLabels }},namespace="{{ $namespace }}"{{ end }}}
{{- end -}}
