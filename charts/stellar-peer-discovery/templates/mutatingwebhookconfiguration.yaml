{{- if ne .Values.injection "policy" }}
{{- if eq .Values.webhook.tls.source "own" }}
# The webhook sets clientConfig.caBundle itself, by server-side apply with its own field manager. The chart omits the field,
# so that neither an upgrade nor a GitOps tool overwrites it.
{{- end }}
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: {{ include "spd.fullname" . }}
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: webhook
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
    # Run again if a later webhook changes the pod, because it may add containers.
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
    # The API server calls the webhook only for pods that may need an agent.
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
