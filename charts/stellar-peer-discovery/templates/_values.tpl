{{/*
Adds the default of each missing value to .Values. This is step 1 of zz/complete-values.yaml.
`helm upgrade --reuse-values` passes the previous chart's values, which lack every value that was added since.

podSecurityContext and securityContext are special. A user turns them off with null, and Helm then removes the key, so
they look missing, too. hostNetwork tells the two cases apart, because one release added all three: if the values have it, a
missing security context was turned off, and stays off.
*/}}
{{- define "spd.completeValues" -}}
{{- $defaults := include "spd.defaults" . | fromYaml -}}
{{- if hasKey .Values "hostNetwork" -}}
{{- $defaults = omit $defaults "podSecurityContext" "securityContext" -}}
{{- end -}}
{{- include "spd.fill" (dict "values" .Values "defaults" $defaults) -}}
{{- end -}}

{{/*
Copies missing keys from `defaults` to `values`, recursively. It does not descend into the four maps named below, because a
user may remove a single key of those with null.
*/}}
{{- define "spd.fill" -}}
{{- $values := .values -}}
{{- range $name, $default := .defaults -}}
{{- if not (hasKey $values $name) -}}
{{- $_ := set $values $name $default -}}
{{- else if and (kindIs "map" $default) (not (has $name (list "labels" "podSecurityContext" "resources" "securityContext"))) -}}
{{- include "spd.fill" (dict "values" (get $values $name) "defaults" $default) -}}
{{- end -}}
{{- end -}}
{{- end -}}
