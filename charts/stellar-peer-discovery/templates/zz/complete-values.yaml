{{- /*
This template renders nothing. It prepares .Values for all other templates, in three steps:

1. _values.tpl adds the defaults that `helm upgrade --reuse-values` leaves out.
2. _normalize.tpl corrects harmless spellings, such as DEBUG for debug, and fails on invalid values.
3. _deprecated.tpl translates deprecated values to today's.

Helm has no hook for this, and a named template can return only text. So the steps change .Values itself, which all
templates of a chart share. The other templates then read .Values as in any chart.

That works only if this template runs first, which is why it is in zz/. Helm renders the deepest paths first, and paths
of equal depth in reverse alphabetical order (sortTemplates in pkg/engine/engine.go of Helm 4.3). Add no template in a
deeper folder or with a later path. test/charts/templates.test.ts checks that.
*/}}
{{- include "spd.completeValues" . }}
{{- include "spd.normalizeValues" . }}
{{- include "spd.translateDeprecated" . }}
