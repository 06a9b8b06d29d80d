{{- /* The pods, the parameter and the variables that the mutating policy and its warning policy share. */}}
{{- define "spd.injectionMatches" -}}
paramKind:
  apiVersion: v1
  kind: ConfigMap
matchConstraints:
  matchPolicy: Equivalent
  resourceRules:
    - apiGroups: [""]
      apiVersions: [v1]
      operations: [CREATE]
      resources: [pods]
      scope: Namespaced
  namespaceSelector:
    {{- include "spd.namespaceSelector" . | nindent 4 }}
  objectSelector:
    {{- toYaml .Values.webhook.objectSelector | nindent 4 }}
{{ include "spd.injectionDecision" . }}
{{- end }}
