{{- if ne .Values.injection "webhook" }}
{{- $fullname := include "spd.fullname" . }}
{{- $keys := include "spd.injectionKeys" . | fromYamlArray }}
# What the policy injects. Its keys are the webhook's environment variables; what is missing has the webhook's default.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $fullname }}-injection
  namespace: {{ include "spd.namespace" . }}
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: injection
  {{- include "spd.annotations" (list $) }}
data:
  VERSION: {{ .Chart.AppVersion | quote }}
  {{- range include "spd.environment" . | fromYamlArray }}
  {{- if has .name $keys }}
  {{ .name }}: {{ .value | quote }}
  {{- end }}
  {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: {{ $fullname }}
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: injection
  {{- include "spd.annotations" (list $) }}
spec:
  failurePolicy: {{ .Values.webhook.failurePolicy }}
  # Another policy or webhook may add containers after this one.
  reinvocationPolicy: IfNeeded
  {{- include "spd.injectionMatches" . | nindent 2 }}
  {{- include "spd.injectionMutations" . | nindent 2 }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: {{ $fullname }}
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: injection
  {{- include "spd.annotations" (list $) }}
spec:
  policyName: {{ $fullname }}
  paramRef:
    name: {{ $fullname }}-injection
    namespace: {{ include "spd.namespace" . }}
    parameterNotFoundAction: Deny
---
# A mutation can't warn: this one says why a pod got no agent, and denies nothing.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $fullname }}-injection
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: injection
  {{- include "spd.annotations" (list $) }}
spec:
  failurePolicy: Ignore
  {{- include "spd.injectionMatches" . | nindent 2 }}
  {{- include "spd.injectionWarnings" . | nindent 2 }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $fullname }}-injection
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: injection
  {{- include "spd.annotations" (list $) }}
spec:
  policyName: {{ $fullname }}-injection
  validationActions: [Warn]
  paramRef:
    name: {{ $fullname }}-injection
    namespace: {{ include "spd.namespace" . }}
    parameterNotFoundAction: Deny
{{- if .Values.fencing.enabled }}
---
# Of the parameter the provisioner writes LimitRanges and quotas, under keys with a dot; all else is the chart's.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $fullname }}-parameter
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $) }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [configmaps]
        resourceNames: [{{ printf "%s-injection" $fullname | quote }}]
        scope: Namespaced
  matchConditions:
    {{- include "spd.webhookAlone" . | nindent 4 }}
  variables:
    - name: given
      expression: object.?data.orValue({})
    - name: stored
      expression: oldObject.?data.orValue({})
    - name: changed
      expression: >-
        {{- include "spd.fixedMetadata" . | nindent 8 }}
        object.?immutable.orValue(false) == oldObject.?immutable.orValue(false) ? '' : 'immutable'
        ].filter(name, name != '')
  validations:
    - expression: size(variables.changed) == 0
      messageExpression: >-
        'the service account of the provisioner may not change ' + variables.changed.join(', ') + ' of the settings'
    - expression: >-
        variables.given.all(key, key.contains('.') || variables.stored[?key].orValue('') == variables.given[key]) &&
        variables.stored.all(key, key.contains('.') || key in variables.given)
      message: the service account of the provisioner may change no setting of the injection policy
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $fullname }}-parameter
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $) }}
spec:
  policyName: {{ $fullname }}-parameter
  validationActions: [Deny]
{{- end }}
{{- $kept := printf "stellar-peers-parameter-watch.%s.%s" .Release.Namespace .Release.Name }}
{{- range $kind := list "Mutating" "Validating" }}
---
# Stays when the release goes, as stellar-peers-lease-watch does, and for the same reason: once no such binding names a
# ConfigMap as its parameter, kube-apiserver never sees a change of one again. This one matches nothing.
apiVersion: admissionregistration.k8s.io/v1
kind: {{ $kind }}AdmissionPolicy
metadata:
  name: {{ $kept }}
  labels:
    {{- include "spd.labels" $ | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $ (include "spd.keptAnnotations" $ | fromYaml)) }}
spec:
  failurePolicy: Ignore
  paramKind:
    apiVersion: v1
    kind: ConfigMap
  matchConstraints:
    resourceRules:
      - apiGroups: [nothing.peer-discovery.stellar.org]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [nothings]
        scope: Namespaced
  {{- if eq $kind "Mutating" }}
  reinvocationPolicy: Never
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: '[JSONPatch{op: "test", path: "/kind", value: "Nothing"}]'
  {{- else }}
  validations:
    - expression: "true"
  {{- end }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: {{ $kind }}AdmissionPolicyBinding
metadata:
  name: {{ $kept }}
  labels:
    {{- include "spd.labels" $ | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $ (include "spd.keptAnnotations" $ | fromYaml)) }}
spec:
  policyName: {{ $kept }}
  {{- if eq $kind "Validating" }}
  validationActions: [Audit]
  {{- end }}
  paramRef:
    name: {{ $fullname }}-injection
    namespace: {{ include "spd.namespace" $ }}
    parameterNotFoundAction: Allow
{{- end }}
{{- end }}
