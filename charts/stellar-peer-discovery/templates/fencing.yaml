{{- /*
Kubernetes serves ValidatingAdmissionPolicies by default since 1.30. This checks the version and not the server's list of
APIs, which `helm template` can't see, so that `helm template` and `helm install` render the same objects.
*/}}
{{- if and .Values.fencing.enabled (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) }}
{{- $fullname := include "spd.fullname" . }}
{{- $byDeletion := dict "root" . "may" "delete" }}
{{- $ours := list "epoch" "holder" "revision" "hash" }}
# RBAC lets every agent write the peer list. This policy allows only the agent that holds the Lease, and only with the
# current epoch, which is the Lease's leaseTransitions. It stops a former leader from overwriting a newer list.
# It applies to all service accounts, except the provisioner's and those that may delete the list anyway. It does not
# apply to other users, so an administrator can still edit the list.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $fullname }}-peers
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $) }}
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: coordination.k8s.io/v1
    kind: Lease
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [configmaps]
        resourceNames: [{{ .Values.peers.configMap | quote }}]
        scope: Namespaced
  matchConditions:
    {{- include "spd.fencedCallers" $byDeletion | nindent 4 }}
  variables:
    {{- include "spd.callerVariables" . | nindent 4 }}
    - name: holder
      expression: >-
        has(params.spec) && has(params.spec.holderIdentity) ? params.spec.holderIdentity : ''
    - name: transitions
      expression: >-
        has(params.spec) && has(params.spec.leaseTransitions) ? int(params.spec.leaseTransitions) : 0
    - name: annotations
      expression: object.metadata.?annotations.orValue({})
    - name: storedAnnotations
      expression: oldObject.metadata.?annotations.orValue({})
    - name: epochText
      expression: variables.annotations[?'peer-discovery.stellar.org/epoch'].orValue('')
    - name: epoch
      expression: >-
        variables.epochText.matches('^(0|[1-9][0-9]{0,9})$') ? int(variables.epochText) : -1
    - name: storedEpochText
      expression: variables.storedAnnotations[?'peer-discovery.stellar.org/epoch'].orValue('')
    # A stored epoch that is malformed or too high counts as -1, so that the leader can overwrite it.
    - name: storedEpoch
      expression: >-
        variables.storedEpochText.matches('^[0-9]{1,10}$') &&
        int(variables.storedEpochText) <= {{ include "spd.highestEpoch" . }} ? int(variables.storedEpochText) : -1
    - name: revision
      expression: object.?data[?'revision'].orValue('')
    - name: foreignKeys
      expression: >-
        has(object.data) ? object.data.filter(key, !(key in ['peers.json', 'peers.txt', 'peer_count', 'revision']) &&
        !key.matches('^peers\\.[-._a-zA-Z0-9]+\\.txt$')) : []
    - name: foreignAnnotations
      expression: >-
        (variables.annotations.filter(name, !(name in variables.storedAnnotations) ||
        variables.annotations[name] != variables.storedAnnotations[name]) +
        variables.storedAnnotations.filter(name, !(name in variables.annotations))).filter(name, !(name in
        [{{ range $index, $name := $ours }}{{ if $index }}, {{ end }}'peer-discovery.stellar.org/{{ $name }}'{{ end }}]))
    - name: changed
      expression: >-
        {{- include "spd.fixedMetadata" . | nindent 8 }}
        object.?immutable.orValue(false) == oldObject.?immutable.orValue(false) ? '' : 'immutable'
        ].filter(name, name != '')
    {{- include "spd.managedFieldsSize" . | nindent 4 }}
  validations:
    {{- include "spd.callerNamesPod" . | nindent 4 }}
    - expression: variables.caller == variables.holder
      messageExpression: >-
        'the lease is held by ' + (variables.holder == '' ? 'nobody' : variables.holder) + ', not by ' + variables.caller
    - expression: variables.epoch == variables.transitions
      messageExpression: >-
        'epoch "' + variables.epochText + '" is not that of the lease, ' + string(variables.transitions)
    - expression: variables.epoch >= variables.storedEpoch
      messageExpression: >-
        'epoch ' + variables.epochText + ' is behind the stored ' + variables.storedEpochText
    # leaseTransitions is an int32. An epoch near its maximum would soon lock out every new leader.
    - expression: variables.epoch <= {{ include "spd.highestEpoch" . }}
      messageExpression: >-
        'epoch ' + variables.epochText + ' is above {{ include "spd.highestEpoch" . }}; the provisioner brings it back'
    - expression: >-
        variables.revision.matches('^[0-9]{1,10}\\.(0|[1-9][0-9]{0,14})$') &&
        variables.revision.startsWith(variables.epochText + '.')
      messageExpression: >-
        'the revision "' + variables.revision + '" does not belong to epoch ' + variables.epochText
    - expression: >-
        variables.annotations[?'peer-discovery.stellar.org/revision'].orValue('') == variables.revision
      messageExpression: >-
        'the annotation revision "' + variables.annotations[?'peer-discovery.stellar.org/revision'].orValue('') +
        '" is not the key, "' + variables.revision + '"'
    - expression: >-
        variables.annotations[?'peer-discovery.stellar.org/holder'].orValue('') == variables.caller
      messageExpression: >-
        'the annotation holder "' + variables.annotations[?'peer-discovery.stellar.org/holder'].orValue('') +
        '" is not the writer, ' + variables.caller
    - expression: >-
        variables.annotations[?'peer-discovery.stellar.org/hash'].orValue('').matches('^[0-9a-f]{64}$')
      message: the annotation hash is not a SHA-256 in hex
    - expression: size(variables.foreignAnnotations) == 0
      messageExpression: >-
        'an agent may not change the annotations ' + variables.foreignAnnotations.join(', ')
    - expression: size(variables.changed) == 0
      messageExpression: >-
        'an agent may not change ' + variables.changed.join(', ') + ' of the list'
    # A full list of 1 MiB plus this much still fits in one etcd request. A list with the longest network names needs 320,000.
    - expression: variables.managedFieldsSize <= 400000
      messageExpression: >-
        'managedFields of the list would have ' + string(variables.managedFieldsSize) + ' characters, 400000 are allowed'
    - expression: size(variables.foreignKeys) == 0
      messageExpression: >-
        'keys that are no part of a peer list: ' + variables.foreignKeys.join(', ')
    - expression: "!has(object.binaryData) || size(object.binaryData) == 0"
      message: a peer list has no binaryData
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $fullname }}-peers
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $) }}
spec:
  policyName: {{ $fullname }}-peers
  validationActions: [Deny]
  paramRef:
    name: {{ .Values.peers.lease }}
    namespace: {{ include "spd.namespace" . }}
    parameterNotFoundAction: Deny
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ include "spd.namespace" . }}
---
# An agent may take, renew or release the Lease only in its own name, and can't skip epochs. As with the list, the policy
# exempts the provisioner, accounts that may delete the Lease, and users that are not service accounts.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $fullname }}-lease
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $) }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [coordination.k8s.io]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [leases]
        resourceNames: [{{ .Values.peers.lease | quote }}]
        scope: Namespaced
  matchConditions:
    {{- include "spd.fencedCallers" $byDeletion | nindent 4 }}
  variables:
    {{- include "spd.callerVariables" . | nindent 4 }}
    - name: before
      expression: >-
        has(oldObject.spec) && has(oldObject.spec.holderIdentity) ? oldObject.spec.holderIdentity : ''
    - name: after
      expression: >-
        has(object.spec) && has(object.spec.holderIdentity) ? object.spec.holderIdentity : ''
    - name: transitionsBefore
      expression: >-
        has(oldObject.spec) && has(oldObject.spec.leaseTransitions) ? int(oldObject.spec.leaseTransitions) : 0
    - name: transitionsAfter
      expression: >-
        has(object.spec) && has(object.spec.leaseTransitions) ? int(object.spec.leaseTransitions) : 0
    # A new holder raises the epoch by one. Renewing or releasing the Lease keeps it.
    - name: expected
      expression: >-
        variables.transitionsBefore + (variables.after == '' || variables.after == variables.before ? 0 : 1)
    # Setting strategy or preferredHolder would bring Kubernetes' coordinated leader election into this election.
    - name: changed
      expression: >-
        {{- include "spd.fixedMetadata" . | nindent 8 }}
        object.metadata.?annotations.orValue({}) == oldObject.metadata.?annotations.orValue({}) ? '' : 'annotations',
        object.?spec.?strategy.orValue('') == oldObject.?spec.?strategy.orValue('') ? '' : 'strategy',
        object.?spec.?preferredHolder.orValue('') == oldObject.?spec.?preferredHolder.orValue('') ? '' : 'preferredHolder'
        ].filter(name, name != '')
    {{- include "spd.managedFieldsSize" . | nindent 4 }}
  validations:
    {{- include "spd.callerNamesPod" . | nindent 4 }}
    - expression: >-
        variables.after == variables.caller || (variables.after == '' && variables.before == variables.caller)
      messageExpression: >-
        variables.caller + ' may take, renew or hand back the lease for itself only; it is held by ' +
        (variables.before == '' ? 'nobody' : variables.before)
    - expression: variables.transitionsAfter == variables.expected
      messageExpression: >-
        'leaseTransitions must become ' + string(variables.expected) + ', not ' + string(variables.transitionsAfter)
    - expression: variables.transitionsAfter <= {{ include "spd.highestEpoch" . }}
      messageExpression: >-
        'leaseTransitions ' + string(variables.transitionsAfter) +
        ' is above {{ include "spd.highestEpoch" . }}; the provisioner brings it back'
    - expression: size(variables.changed) == 0
      messageExpression: >-
        'an agent may not change ' + variables.changed.join(', ') + ' of the lease'
    # Keep the Lease small: the API server sends each renewal to every candidate.
    - expression: variables.managedFieldsSize <= 4096
      messageExpression: >-
        'managedFields of the lease would have ' + string(variables.managedFieldsSize) + ' characters, 4096 are allowed'
    # Other agents wait this long for a dead leader, so a long duration would lock them out.
    - expression: >-
        has(object.spec) && has(object.spec.leaseDurationSeconds) && object.spec.leaseDurationSeconds <= 60
      message: leaseDurationSeconds must be at most 60
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $fullname }}-lease
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $) }}
spec:
  policyName: {{ $fullname }}-lease
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ include "spd.namespace" . }}
---
# An agent may create Events only about its own pod. The policy recognizes agents by their rights: they are service accounts
# of the Event's namespace that may not patch Events. Controllers usually may, or run elsewhere, and are then exempt.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $fullname }}-events
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $) }}
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
      - apiGroups: [events.k8s.io]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [events]
        scope: Namespaced
  matchConditions:
    {{- include "spd.fencedCallers" (dict "root" . "may" "patch") | nindent 4 }}
    - name: a-service-account-of-this-namespace
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:' + request.namespace + ':')
  variables:
    {{- include "spd.callerVariables" . | nindent 4 }}
  validations:
    {{- include "spd.callerNamesPod" . | nindent 4 }}
    - expression: >-
        has(object.regarding) && has(object.regarding.kind) && object.regarding.kind == 'Pod' &&
        has(object.regarding.namespace) && has(object.regarding.name) && variables.caller.startsWith(
        object.regarding.namespace + '/' + object.regarding.name + '/') &&
        (!has(object.regarding.uid) || object.regarding.uid == '' || variables.caller.endsWith('/' + object.regarding.uid))
      messageExpression: >-
        variables.caller + ' may record Events about its own pod only'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $fullname }}-events
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $) }}
spec:
  policyName: {{ $fullname }}-events
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      {{- include "spd.namespaceSelector" . | nindent 6 }}
---
{{- /* Helm identifies an object's owner by release and namespace. With both in the name, a reinstallation adopts this
object, and no other release collides with it. */}}
{{- $kept := printf "stellar-peers-lease-watch.%s.%s" .Release.Namespace .Release.Name }}
# This policy matches no request, and stays after `helm uninstall`. It works around kubernetes/kubernetes issue 130887:
# when the last binding with a Lease as its parameter is deleted, kube-apiserver stops watching Leases until it restarts.
# After a reinstallation, the list's policy would then see a stale Lease and refuse every leader.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $kept }}
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $ (include "spd.keptAnnotations" $ | fromYaml)) }}
spec:
  failurePolicy: Ignore
  paramKind:
    apiVersion: coordination.k8s.io/v1
    kind: Lease
  matchConstraints:
    resourceRules:
      - apiGroups: [nothing.peer-discovery.stellar.org]
        apiVersions: [v1]
        operations: [CREATE]
        resources: [nothings]
        scope: Namespaced
  validations:
    - expression: "true"
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $kept }}
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $ (include "spd.keptAnnotations" $ | fromYaml)) }}
spec:
  policyName: {{ $kept }}
  validationActions: [Audit]
  paramRef:
    name: {{ .Values.peers.lease }}
    namespace: {{ include "spd.namespace" . }}
    parameterNotFoundAction: Allow
{{- end }}
