{{- if .Values.networkPolicy.enabled }}
# The API server calls from the nodes' network, which a policy can't name: the ports are limited, not who calls.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "spd.fullname" . }}
  namespace: {{ include "spd.namespace" . }}
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: webhook
  {{- include "spd.annotations" (list $) }}
spec:
  podSelector:
    matchLabels:
      # Those of `helm test`, too.
      app.kubernetes.io/name: {{ include "spd.name" . }}
      app.kubernetes.io/instance: {{ .Release.Name }}
  policyTypes: [Ingress, Egress]
  # Policies add up: where another one closes the namespace, as that of the operator's chart does, this opens it.
  egress: [{}]
  ingress:
    - ports:
        {{- if ne .Values.injection "policy" }}
        - port: {{ .Values.webhook.port }}
          protocol: TCP
        {{- end }}
        - port: {{ .Values.webhook.healthPort }}
          protocol: TCP
        # Istio's ambient mesh brings all traffic here.
        - port: 15008
          protocol: TCP
{{- end }}
