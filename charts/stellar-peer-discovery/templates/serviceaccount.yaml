{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "spd.serviceAccountName" . }}
  namespace: {{ include "spd.namespace" . }}
  labels:
    {{- include "spd.labels" . | nindent 4 }}
  {{- include "spd.annotations" (list $ .Values.serviceAccount.annotations) }}
automountServiceAccountToken: false
{{- end }}
