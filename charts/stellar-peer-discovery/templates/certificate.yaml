{{- with .Values.webhook.certManager }}
{{- if eq (include "spd.certificateSource" $) "cert-manager" }}
{{- $fullname := include "spd.fullname" $ -}}
{{- $issuer := .issuerRef }}
{{- if empty $issuer.name }}
# The values name no issuer, so the chart creates a self-signed CA for this webhook only.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $fullname }}-self-signed
  namespace: {{ include "spd.namespace" $ }}
  labels:
    {{- include "spd.labels" $ | nindent 4 }}
    app.kubernetes.io/component: webhook
  {{- include "spd.annotations" (list $) }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $fullname }}-ca
  namespace: {{ include "spd.namespace" $ }}
  labels:
    {{- include "spd.labels" $ | nindent 4 }}
    app.kubernetes.io/component: webhook
  {{- include "spd.annotations" (list $) }}
spec:
  isCA: true
  commonName: {{ printf "%s CA" $fullname | trunc 64 }}
  secretName: {{ $fullname }}-issuer
  # Ten years. API servers trust the CA certificate that was current when the webhook's certificate was issued. cert-manager
  # renews the CA when a third of its time is left, so that third must be longer than any webhook.certManager.duration.
  duration: 87600h
  # The CA keeps its key, so its old and new certificates verify the same signatures. No call fails after a renewal, whether
  # the kubelet updates the webhook's files first or the cainjector updates the caBundle first.
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Never
  issuerRef:
    group: cert-manager.io
    kind: Issuer
    name: {{ $fullname }}-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $fullname }}
  namespace: {{ include "spd.namespace" $ }}
  labels:
    {{- include "spd.labels" $ | nindent 4 }}
    app.kubernetes.io/component: webhook
  {{- include "spd.annotations" (list $) }}
spec:
  ca:
    secretName: {{ $fullname }}-issuer
---
{{- end }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $fullname }}
  namespace: {{ include "spd.namespace" $ }}
  labels:
    {{- include "spd.labels" $ | nindent 4 }}
    app.kubernetes.io/component: webhook
  {{- include "spd.annotations" (list $) }}
spec:
  secretName: {{ $fullname }}-tls
  dnsNames:
    - {{ $fullname }}.{{ include "spd.namespace" $ }}.svc
    - {{ $fullname }}.{{ include "spd.namespace" $ }}.svc.cluster.local
    - {{ $fullname }}.{{ include "spd.namespace" $ }}
    {{- range $.Values.webhook.certificateNames }}
    {{- if not (regexMatch ":|^[0-9.]+$" .) }}
    - {{ . | quote }}
    {{- end }}
    {{- end }}
  {{- $addresses := list }}
  {{- range $.Values.webhook.certificateNames }}
  {{- if regexMatch ":|^[0-9.]+$" . }}{{ $addresses = append $addresses . }}{{ end }}
  {{- end }}
  {{- with $addresses }}
  ipAddresses:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  duration: {{ .duration }}
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Always
  usages: [digital signature, server auth]
  issuerRef:
    group: {{ $issuer.group }}
    kind: {{ ternary "Issuer" $issuer.kind (empty $issuer.name) }}
    name: {{ default $fullname $issuer.name }}
{{- end }}
{{- end }}
