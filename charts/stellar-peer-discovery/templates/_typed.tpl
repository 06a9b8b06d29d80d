{{/*
Gives harmless spellings their clean form, in place, and refuses wrong texts in plain words. Warnings for NOTES.txt go to
.Values.warnings.
*/}}
{{- define "spd.cleanValues" -}}
{{- $_ := set .Values "warnings" (list) -}}
{{- include "spd.clean" (dict "root" . "box" (dict "value" .Values) "path" "" "rule" (include "spd.rules" . | fromYaml)) -}}
{{- include "spd.correctAmounts" . -}}
{{- end -}}

{{/* A dict: root and text. */}}
{{- define "spd.warn" -}}
{{- $_ := set .root.Values "warnings" (append .root.Values.warnings .text) -}}
{{- end -}}

{{/* A dict: root, the value's path and rule, and a box whose `value` this replaces, because templates return only text. */}}
{{- define "spd.clean" -}}
{{- include "spd.respell" . -}}
{{- $value := .box.value -}}
{{- $rule := .rule -}}
{{- if kindIs "map" $value -}}
{{- range $name, $field := $value -}}
{{- with default $rule.each (get (default (dict) $rule.fields) $name) -}}
{{- $box := dict "value" $field -}}
{{- include "spd.clean" (dict "root" $.root "box" $box "path" (printf "%s.%s" $.path $name | trimPrefix ".") "rule" .) -}}
{{- $_ := set $value $name $box.value -}}
{{- end -}}
{{- end -}}
{{- else if and (kindIs "slice" $value) $rule.each -}}
{{- $items := list -}}
{{- range $index, $item := $value -}}
{{- $box := dict "value" $item -}}
{{- include "spd.clean" (dict "root" $.root "box" $box "path" (printf "%s[%d]" $.path $index) "rule" $rule.each) -}}
{{- $items = append $items $box.value -}}
{{- end -}}
{{- $_ := set .box "value" $items -}}
{{- else if and $rule.words (not (has $value $rule.words)) -}}
{{- fail (printf "%s is %s, and must be %s or %s" .path (quote $value) (join ", " (initial $rule.words)) (last $rule.words)) -}}
{{- else if and $rule.pattern (kindIs "string" $value) -}}
{{- if or (not (regexMatch $rule.pattern $value)) (and $rule.refused (regexMatch (default "" $rule.refused) $value)) -}}
{{- fail (printf "%s is %s, and must be %s" .path (trunc 100 $value | quote) $rule.allowed) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* Takes the dict of spd.clean. Leaves a text that its pattern accepts as it is. */}}
{{- define "spd.respell" -}}
{{- $value := .box.value -}}
{{- $spelling := default "" .rule.spelling -}}
{{- if .rule.words -}}
{{- if kindIs "bool" $value }}{{ $value = ternary "true" "off" $value }}{{ end -}}
{{- range .rule.words }}{{ if eq (lower .) (toString $value | trim | lower) }}{{ $value = . }}{{ end }}{{ end -}}
{{- else if eq $spelling "peers" -}}
{{- $peers := list -}}
{{- range regexSplit "[,\n]" (join "," $value) -1 -}}
{{- with trim . }}{{ $peers = append $peers (ternary . (printf "%s:11625" .) (contains ":" .)) }}{{ end -}}
{{- end -}}
{{- $value = uniq $peers -}}
{{- else if kindIs "string" $value -}}
{{- if and .rule.pattern (not (regexMatch (default "" .rule.pattern) $value)) }}{{ $value = trim $value }}{{ end -}}
{{- if eq $spelling "registry" }}{{ $value = regexReplaceAll "/+$" $value "" }}{{ end -}}
{{- if and (eq $spelling "quantity") (regexMatch "[Ii]$" $value) }}{{ $value = upper $value | replace "I" "i" }}{{ end -}}
{{- else if and $spelling (not (kindIs "invalid" $value)) -}}
{{- /* A number. Those of values files are floats, which toString would write with an exponent. */ -}}
{{- $isFloat := kindIs "float64" $value -}}
{{- if and $isFloat (ge (float64 $value) 9e15) -}}
{{- fail (printf "%s is a number that YAML can't read exactly: quote it" .path) -}}
{{- end -}}
{{- $value = toJson $value -}}
{{- if and $isFloat (eq $spelling "tag") -}}
{{- include "spd.warn" (dict "root" .root "text" (printf "%s is the number %s. If you wrote other digits, such as 1.10 for 1.1, quote it." .path $value)) -}}
{{- end -}}
{{- end -}}
{{- $_ := set .box "value" $value -}}
{{- end -}}

{{/* A dict: quantity, and sane (least, and most unless it is a limit). Empty if the quantity is outside. */}}
{{- define "spd.isSane" -}}
{{- $amount := include "spd.amount" .quantity | float64 -}}
{{- if and (ge $amount (include "spd.amount" .sane.least | float64)) (or (not .sane.most) (le $amount (include "spd.amount" (default "0" .sane.most) | float64))) }}true{{ end -}}
{{- end -}}

{{/*
An amount that makes no sense for an agent gives way to the default, as in a pod's annotation. If the request is also above
the limit, the chart stops instead, because `helm template` shows no warning.
*/}}
{{- define "spd.correctAmounts" -}}
{{- $resources := .Values.agent.resources -}}
{{- $defaults := (include "spd.defaults" . | fromYaml).agent.resources -}}
{{- range $name := list "cpu" "memory" -}}
{{- $pair := dict "requests" $resources.requests "limits" $resources.limits "name" $name -}}
{{- $isInverted := include "spd.isInverted" $pair -}}
{{- range $side, $other := dict "limits" "requests" "requests" "limits" -}}
{{- $given := get (get $resources $side) $name -}}
{{- $sane := get (include "spd.saneAmounts" $ | fromYaml) (printf "%s%s" $name (trimSuffix "s" $side | title)) -}}
{{- if not (include "spd.isSane" (dict "quantity" $given "sane" $sane)) -}}
{{- $hint := "." -}}
{{- range reverse $sane.units -}}
{{- $meant := printf "%s%s" (regexFind "^[0-9.]+" $given) . -}}
{{- if include "spd.isSane" (dict "quantity" $meant "sane" $sane) }}{{ $hint = printf "; did you mean %s?" $meant }}{{ end -}}
{{- end -}}
{{- $bounds := ternary (printf "at most %s" $sane.most) (printf "from %s to %s" $sane.least $sane.most) (eq $sane.least "0") -}}
{{- if not $sane.most }}{{ $bounds = printf "at least %s" $sane.least }}{{ end -}}
{{- $slip := printf "agent.resources.%s.%s is %q, and must be %s%s" $side $name $given $bounds $hint -}}
{{- if $isInverted }}{{ fail $slip }}{{ end -}}
{{- $_ := set (get $resources $side) $name (get (get $defaults $side) $name) -}}
{{- /* The default must not contradict the other amount, unless that is replaced, too. */ -}}
{{- $kept := get (get $resources $other) $name -}}
{{- if and (include "spd.isInverted" $pair) (include "spd.isSane" (dict "quantity" $kept "sane" $sane)) -}}
{{- $_ := set (get $resources $side) $name $kept -}}
{{- end -}}
{{- include "spd.warn" (dict "root" $ "text" (printf "%s The agent gets %s." $slip (get (get $resources $side) $name))) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* A dict: requests, limits and a resource's name. Empty unless the request is above the limit. */}}
{{- define "spd.isInverted" -}}
{{- if gt (include "spd.amount" (get .requests .name) | float64) (include "spd.amount" (get .limits .name) | float64) }}true{{ end -}}
{{- end -}}
