# The operator asks for AppArmor in each pod, and a node without it refuses the pod. This policy removes the request.
# Nodes with AppArmor still apply their runtime's default profile. Needs Kubernetes 1.36 or later.
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata:
  name: stellar-operator-without-apparmor
spec:
  matchConstraints:
    objectSelector:
      matchLabels:
        app.kubernetes.io/managed-by: stellar-operator
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        resources: [pods]
        operations: [CREATE]
  reinvocationPolicy: Never
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          object.metadata.?annotations.orValue({})
          .filter(key, key.startsWith("container.apparmor.security.beta.kubernetes.io/"))
          .map(key, JSONPatch{op: "remove", path: "/metadata/annotations/" + jsonpatch.escapeKey(key)})
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: stellar-operator-without-apparmor
spec:
  policyName: stellar-operator-without-apparmor
