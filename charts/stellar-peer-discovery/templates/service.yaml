{{- if ne .Values.injection "policy" }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "spd.fullname" . }}
  namespace: {{ include "spd.namespace" . }}
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: webhook
  {{- include "spd.annotations" (list $ .Values.service.annotations) }}
spec:
  type: ClusterIP
  {{- with .Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  {{- with .Values.service.ipFamilies }}
  ipFamilies:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    {{- include "spd.selectorLabels" . | nindent 4 }}
  ports:
    - name: https
      port: 443
      targetPort: https
      protocol: TCP
    - name: health
      port: 8080
      targetPort: health
      protocol: TCP
{{- end }}
