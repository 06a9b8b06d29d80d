{{/* Converts a quantity, such as 10m or 64Mi, to a number. */}}
{{- define "spd.amount" -}}
{{- $factors := dict "" 1.0 "m" 0.001 "k" 1e3 "M" 1e6 "G" 1e9 "Ki" 1024.0 "Mi" 1048576.0 "Gi" 1073741824.0 -}}
{{- mulf (regexFind "^[0-9.]+" . | float64) (get $factors (regexFind "[A-Za-z]*$" .)) -}}
{{- end -}}

{{/* "true" if a quantity is in a range. Takes a dict: `quantity`, and `sane` with `least` and optionally `most`. */}}
{{- define "spd.isSane" -}}
{{- $amount := include "spd.amount" .quantity | float64 -}}
{{- if and (ge $amount (include "spd.amount" .sane.least | float64)) (or (not .sane.most) (le $amount (include "spd.amount" (default "0" .sane.most) | float64))) }}true{{ end -}}
{{- end -}}

{{/*
Replaces an implausible CPU or memory amount of the agent with the default, and warns. The usual cause is a wrong unit,
such as 64m of memory. The webhook treats a pod's annotations the same way, with the same ranges (spd.saneAmounts).
If the request is also above the limit, this fails instead, because `helm template` shows no warnings.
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
{{- /* If the default puts the request above the limit, use the other amount, unless that is implausible, too. */ -}}
{{- $kept := get (get $resources $other) $name -}}
{{- if and (include "spd.isInverted" $pair) (include "spd.isSane" (dict "quantity" $kept "sane" $sane)) -}}
{{- $_ := set (get $resources $side) $name $kept -}}
{{- end -}}
{{- include "spd.warn" (dict "root" $ "text" (printf "%s The agent gets %s." $slip (get (get $resources $side) $name))) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* "true" if a resource's request is above its limit. Takes a dict: `requests`, `limits` and `name`. */}}
{{- define "spd.isInverted" -}}
{{- if gt (include "spd.amount" (get .requests .name) | float64) (include "spd.amount" (get .limits .name) | float64) }}true{{ end -}}
{{- end -}}
