{{/*
The securityContext field of a pod or a container. Takes a dict: `root`, and `context` from the values.
OpenShift assigns user and group IDs from the namespace's range, and refuses other IDs. On OpenShift this therefore omits
the chart's default ID, 65532. It keeps any other ID, because the user chose it.
*/}}
{{- define "spd.securityContext" -}}
{{- $context := deepCopy (default (dict) .context) -}}
{{- if .root.Capabilities.APIVersions.Has "security.openshift.io/v1" -}}
{{- range $field := list "runAsUser" "runAsGroup" "fsGroup" -}}
{{- if eq (toString (get $context $field)) "65532" -}}
{{- $_ := unset $context $field -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- with $context -}}
securityContext:
  {{- toYaml . | nindent 2 }}
{{- end -}}
{{- end -}}
