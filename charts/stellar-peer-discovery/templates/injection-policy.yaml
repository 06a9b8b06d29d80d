{{- if ne .Values.injection "webhook" }}
{{- $fullname := include "spd.fullname" . }}
{{- $keys := include "spd.injectionKeys" . | fromYamlArray }}
# The settings of the injection policy. The keys are named like the webhook's environment variables, and have the same defaults.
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
  # Run again if a later policy or webhook changes the pod, because it may add containers.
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
# A mutating policy can't return warnings, so this policy does, for example when a pod gets no agent. It denies nothing.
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
# The provisioner stores LimitRanges and quotas in the settings ConfigMap, under keys that contain a dot. This policy stops
# it from changing any other key, such as the agent's image.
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
# This policy matches no request, and stays after `helm uninstall`. It works around kubernetes/kubernetes issue 130887:
# when the last binding of this kind with a ConfigMap as its parameter is deleted, kube-apiserver stops watching ConfigMaps
# for such policies until it restarts. After a reinstallation, the injection policy would then see stale settings.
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
