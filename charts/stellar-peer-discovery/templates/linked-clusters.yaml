{{- $fullname := include "spd.fullname" . }}
{{- range .Values.provisioner.linkedClusters }}
---
# Stands for a linked cluster. It has no selector: the provisioner writes its EndpointSlices, which are deleted with it.
apiVersion: v1
kind: Service
metadata:
  name: stellar-peers-{{ . }}
  namespace: {{ include "spd.namespace" $ }}
  labels:
    {{- include "spd.labels" $ | nindent 4 }}
    app.kubernetes.io/component: linked-cluster
    peer-discovery.stellar.org/cluster: {{ . | quote }}
  {{- include "spd.annotations" (list $) }}
spec:
  clusterIP: None
  ports:
    - name: peer
      port: 11625
      protocol: TCP
{{- end }}
{{- if and .Values.fencing.enabled (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) }}
---
# Agents treat EndpointSlices in this namespace with the label peer-discovery.stellar.org/cluster as validators of a linked
# cluster. This policy stops other service accounts and kube-controller-manager from writing such slices. It also stops
# the provisioner from writing any other slice here.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $fullname }}-links
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $) }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [discovery.k8s.io]
        apiVersions: [v1]
        operations: [CREATE, UPDATE, DELETE]
        resources: [endpointslices]
        scope: Namespaced
  matchConditions:
    - name: a-controller
      expression: >-
        request.userInfo.username.startsWith('system:serviceaccount:') ||
        request.userInfo.username == 'system:kube-controller-manager'
  variables:
    - name: slice
      expression: "request.operation == 'DELETE' ? oldObject : object"
    - name: cluster
      expression: variables.slice.metadata.?labels[?'peer-discovery.stellar.org/cluster'].orValue('')
    - name: before
      expression: >-
        request.operation == 'UPDATE' ?
        oldObject.metadata.?labels[?'peer-discovery.stellar.org/cluster'].orValue('') : variables.cluster
    - name: service
      expression: variables.slice.metadata.?labels[?'kubernetes.io/service-name'].orValue('')
    - name: byProvisioner
      expression: >-
        request.userInfo.username == '{{ include "spd.webhookUser" . }}'
  validations:
    # Deletion is allowed, because the garbage collector deletes the slices with their Service.
    - expression: >-
        variables.byProvisioner || request.operation == 'DELETE' || variables.cluster + variables.before == ''
      message: only the provisioner may write EndpointSlices of linked clusters
    - expression: >-
        !variables.byProvisioner || (variables.cluster != '' && variables.cluster == variables.before &&
        variables.service == 'stellar-peers-' + variables.cluster)
      message: the service account of the webhook may write no EndpointSlices but those of linked clusters
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $fullname }}-links
  labels:
    {{- include "spd.labels" . | nindent 4 }}
    app.kubernetes.io/component: fencing
  {{- include "spd.annotations" (list $) }}
spec:
  policyName: {{ $fullname }}-links
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ include "spd.namespace" . }}
{{- end }}
