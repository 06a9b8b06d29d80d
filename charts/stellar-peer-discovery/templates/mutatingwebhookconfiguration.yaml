{{- if ne .Values.injection "policy" }}
{{- if eq .Values.webhook.tls.source "own" }}
# The webhook itself writes clientConfig.caBundle, by server-side apply under a name of its own: it stands in no file, so
# that no upgrade and no GitOps tool takes it away.
{{- end }}
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: {{ include "spd.fullname" . }}
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: webhook
  {{- include "spd.annotations" (list $) }}
  {{- $injector := dict }}
  {{- if eq .Values.webhook.tls.source "cert-manager" }}
  {{- $injector = dict "cert-manager.io/inject-ca-from" (printf "%s/%s" (include "spd.namespace" .) (include "spd.fullname" .)) }}
  {{- end }}
  {{- include "spd.annotations" (list $ (merge $injector .Values.webhook.annotations)) }}
webhooks:
  - name: inject.peer-discovery.stellar.org
    clientConfig:
      service:
        namespace: {{ include "spd.namespace" . }}
        name: {{ include "spd.fullname" . }}
        path: /mutate
        port: 443
      {{- if eq .Values.webhook.tls.source "secret" }}
      caBundle: {{ b64enc .Values.webhook.tls.secret.caBundle }}
      {{- end }}
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: {{ .Values.webhook.failurePolicy }}
    timeoutSeconds: {{ .Values.webhook.timeoutSeconds }}
    # Another webhook may add containers after this one.
    reinvocationPolicy: IfNeeded
    matchPolicy: Equivalent
    rules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [pods]
        scope: Namespaced
    namespaceSelector:
      {{- include "spd.namespaceSelector" . | nindent 6 }}
    objectSelector:
      {{- toYaml .Values.webhook.objectSelector | nindent 6 }}
    # Pods that are none of ours never reach the webhook.
    matchConditions:
      - name: not-disabled
        expression: >-
          !has(object.metadata.labels) ||
          !('peer-discovery.stellar.org/injection' in object.metadata.labels) ||
          object.metadata.labels['peer-discovery.stellar.org/injection'].lowerAscii() != 'disabled'
      - name: validator-or-asked-for
        expression: >-
          has(object.metadata.labels) && (
          'peer-discovery.stellar.org/injection' in object.metadata.labels ||
          ('stellar.org/node-type' in object.metadata.labels &&
          object.metadata.labels['stellar.org/node-type'].lowerAscii() == 'validator'))
      - name: not-a-mirror-pod
        expression: >-
          !has(object.metadata.annotations) ||
          !('kubernetes.io/config.mirror' in object.metadata.annotations)
{{- end }}
