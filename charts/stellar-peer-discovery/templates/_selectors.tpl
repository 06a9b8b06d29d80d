{{/*
Selects this installation's namespaces: those that have the injection label and match the selectors in the values.
AKS's admissions enforcer adds the expressions for `control-plane` and `managedby` to every webhook that lacks them.
It would then own the selector, and the next upgrade would conflict with it (Azure/AKS issues 1771 and 4002).
*/}}
{{- define "spd.namespaceSelector" -}}
{{- $given := .Values.webhook.namespaceSelector -}}
matchLabels:
  {{- toYaml (merge (dict "peer-discovery.stellar.org/injection" "enabled") .Values.namespaceSelector (default (dict) $given.matchLabels)) | nindent 2 }}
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
  {{- with $given.matchExpressions }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end -}}

{{/* Converts a LabelSelector to text, such as `a=b,c in (d,e)`. The keys of matchLabels are sorted. */}}
{{- define "spd.selectorText" -}}
{{- $terms := list -}}
{{- range $key, $value := .matchLabels -}}
{{- $terms = append $terms (printf "%s=%s" $key $value) -}}
{{- end -}}
{{- range .matchExpressions -}}
{{- if eq .operator "Exists" -}}
{{- $terms = append $terms .key -}}
{{- else if eq .operator "DoesNotExist" -}}
{{- $terms = append $terms (printf "!%s" .key) -}}
{{- else -}}
{{- $terms = append $terms (printf "%s %s (%s)" .key (lower .operator) (join "," .values)) -}}
{{- end -}}
{{- end -}}
{{- join "," $terms -}}
{{- end -}}
