{{- include "spd.check" . -}}
{{- $fullname := include "spd.fullname" . -}}
{{- $labels := include "spd.labels" . | fromYaml -}}
{{- /* Omit the version label if the values pin another image: the chart does not know that image's version. */ -}}
{{- if or .Values.image.digest (ne (default .Chart.AppVersion .Values.image.tag) .Chart.AppVersion) -}}
{{- $labels = omit $labels "app.kubernetes.io/version" -}}
{{- end -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $fullname }}
  namespace: {{ include "spd.namespace" . }}
  labels:
    {{- toYaml $labels | nindent 4 }}
    app.kubernetes.io/component: webhook
  {{- include "spd.annotations" (list $) }}
spec:
  replicas: {{ .Values.replicas }}
  revisionHistoryLimit: {{ .Values.revisionHistoryLimit }}
  strategy:
    {{- if .Values.deploymentStrategy }}
    {{- toYaml .Values.deploymentStrategy | nindent 4 }}
    {{- else if .Values.hostNetwork }}
    # Two replicas can't share a node's ports, so stop an old one before starting a new one.
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 1
      maxSurge: 0
    {{- else }}
    # Start a new replica before stopping an old one.
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
    {{- end }}
  selector:
    matchLabels:
      {{- include "spd.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- /* Keep the webhook out of service meshes. With strict mTLS, a proxy would refuse the API server's calls. */}}
        {{- $outside := dict "sidecar.istio.io/inject" "false" "istio.io/dataplane-mode" "none" "kuma.io/sidecar-injection" "disabled" }}
        {{- toYaml (merge (include "spd.selectorLabels" . | fromYaml) (dict "peer-discovery.stellar.org/webhook" "true") .Values.podLabels .Values.commonLabels $outside) | nindent 8 }}
      {{- with merge (dict) .Values.podAnnotations .Values.commonAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "spd.serviceAccountName" . }}
      automountServiceAccountToken: true
      enableServiceLinks: false
      # Covers the drain delay, at most 25 s, and the requests that are still in flight after it.
      terminationGracePeriodSeconds: 30
      {{- with include "spd.imagePullSecrets" . }}
      {{- . | nindent 6 }}
      {{- end }}
      {{- if .Values.hostNetwork }}
      hostNetwork: true
      {{- end }}
      {{- with default (ternary "ClusterFirstWithHostNet" "" .Values.hostNetwork) .Values.dnsPolicy }}
      dnsPolicy: {{ . }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with include "spd.securityContext" (dict "root" . "context" .Values.podSecurityContext) }}
      {{- . | nindent 6 }}
      {{- end }}
      containers:
        - name: webhook
          image: {{ include "spd.image" (dict "root" . "program" "webhook" "image" .Values.image) }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: POD_UID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.uid
            {{- include "spd.environment" . | nindent 12 }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- if ne .Values.injection "policy" }}
            - name: https
              containerPort: {{ .Values.webhook.port }}
              protocol: TCP
            {{- end }}
            - name: health
              containerPort: {{ .Values.webhook.healthPort }}
              protocol: TCP
          {{- if eq (include "spd.preStopSleep" .) "true" }}
          # Delays SIGTERM, so that the API server has time to stop calling this replica. It needs no shell in the image.
          lifecycle:
            preStop:
              sleep:
                seconds: {{ trimSuffix "s" .Values.webhook.drainDelay | int }}
          {{- end }}
          startupProbe:
            httpGet:
              path: /healthz
              port: health
            {{- toYaml .Values.startupProbe | nindent 12 }}
          livenessProbe:
            httpGet:
              path: /healthz
              port: health
            {{- toYaml .Values.livenessProbe | nindent 12 }}
          readinessProbe:
            httpGet:
              path: /readyz
              port: health
            {{- toYaml .Values.readinessProbe | nindent 12 }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          {{- with include "spd.securityContext" (dict "root" . "context" .Values.securityContext) }}
          {{- . | nindent 10 }}
          {{- end }}
          terminationMessagePolicy: FallbackToLogsOnError
          {{- if or (has (include "spd.certificateSource" .) (list "cert-manager" "secret")) .Values.extraVolumeMounts }}
          volumeMounts:
            {{- if has (include "spd.certificateSource" .) (list "cert-manager" "secret") }}
            - name: certificate
              mountPath: /etc/webhook-tls
              readOnly: true
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- end }}
      {{- if or (has (include "spd.certificateSource" .) (list "cert-manager" "secret")) .Values.extraVolumes }}
      volumes:
        {{- if has (include "spd.certificateSource" .) (list "cert-manager" "secret") }}
        - name: certificate
          secret:
            secretName: {{ ternary .Values.webhook.tls.secret.name (printf "%s-tls" $fullname) (eq .Values.webhook.tls.source "secret") }}
            # If the Secret is missing, the webhook still starts, and logs what it is waiting for.
            optional: true
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        {{- if .Values.topologySpreadConstraints }}
        {{- toYaml .Values.topologySpreadConstraints | nindent 8 }}
        {{- else }}
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "spd.selectorLabels" . | nindent 14 }}
        {{- end }}
