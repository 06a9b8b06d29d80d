{{/*
Normalizes and checks the values, in .Values itself. This is step 2 of zz/complete-values.yaml.

values.schema.json can't do this. A schema can't correct a value, such as an unquoted `off` that YAML reads as false. And
when a `pattern` fails, Helm shows the user the regular expression instead of what to write.

So the schema keeps these rules under keywords that Helm ignores, such as x-pattern. Templates can't read the schema, so
`npm run generate` copies the rules to spd.rules in _rules.generated.tpl. That is a tree in the shape of the values.
Each rule in it has some of these keys:

  fields    the rules for the keys of a map, by name
  each      the rule for each item of a list, or for each other key of a map
  words     the allowed words; letter case and surrounding spaces don't matter
  pattern   a regular expression that a string must match
  refused   a regular expression that it must not match
  allowed   what the error says after "must be"
  spelling  which other spellings spd.respell accepts: peers, quantity, registry or tag

To change a rule, edit values.schema.json and run `npm run generate`.
*/}}
{{- define "spd.normalizeValues" -}}
{{- $_ := set .Values "warnings" (list) -}}
{{- include "spd.normalize" (dict "root" . "box" (dict "value" .Values) "path" "" "rule" (include "spd.rules" . | fromYaml)) -}}
{{- include "spd.correctAmounts" . -}}
{{- end -}}

{{/* Adds a warning to .Values.warnings, which NOTES.txt prints. Takes a dict: `root` and `text`. */}}
{{- define "spd.warn" -}}
{{- $_ := set .root.Values "warnings" (append .root.Values.warnings .text) -}}
{{- end -}}

{{/*
Respells one value, then descends into it if it is a map or a list, and otherwise checks it against its rule.
Takes a dict: `root`, `rule`, `path` (for errors) and `box`. A template can return only text, so the value goes in and
comes out as box.value.
*/}}
{{- define "spd.normalize" -}}
{{- include "spd.respell" . -}}
{{- $value := .box.value -}}
{{- $rule := .rule -}}
{{- if kindIs "map" $value -}}
{{- range $name, $field := $value -}}
{{- with default $rule.each (get (default (dict) $rule.fields) $name) -}}
{{- $box := dict "value" $field -}}
{{- include "spd.normalize" (dict "root" $.root "box" $box "path" (printf "%s.%s" $.path $name | trimPrefix ".") "rule" .) -}}
{{- $_ := set $value $name $box.value -}}
{{- end -}}
{{- end -}}
{{- else if and (kindIs "slice" $value) $rule.each -}}
{{- $items := list -}}
{{- range $index, $item := $value -}}
{{- $box := dict "value" $item -}}
{{- include "spd.normalize" (dict "root" $.root "box" $box "path" (printf "%s[%d]" $.path $index) "rule" $rule.each) -}}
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

{{/*
Replaces box.value with its standard spelling. Takes the same dict as spd.normalize.

  words     DEBUG becomes debug, and false becomes off
  peers     a list or a text with commas or lines becomes a list without duplicates; the default port is 11625
  registry  loses trailing slashes
  quantity  256mi becomes 256Mi, and a number becomes a string
  tag       a number becomes a string, with a warning if YAML may have changed its digits

A string that does not match its pattern is trimmed first.
*/}}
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
{{- /* The value is a number. Helm reads those in values files as floats, which toString may write with an exponent. */ -}}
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
