# Running agents watch this ConfigMap, and can't write it. It exists even when empty, so that they see the last peer removed.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "spd.staticPeersName" . | quote }}
  namespace: {{ include "spd.namespace" . }}
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: static-peers
  {{- include "spd.annotations" (list $) }}
data:
  staticPeers: {{ join "\n" .Values.agent.discovery.staticPeers | quote }}
