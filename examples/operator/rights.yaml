# What the operator needs and its chart does not grant (Stellar-K8s 76a25f3). Grant all of it: with the first rule alone,
# the operator runs validators without budgets, and then evicts them from a cordoned node.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: stellar-operator-validators
rules:
  # It writes a CA and a certificate before it creates a StatefulSet.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create, patch]
  # It deletes an autoscaler, even if there is none, before it creates a budget.
  - apiGroups: [autoscaling.k8s.io]
    resources: [verticalpodautoscalers]
    verbs: [delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [create, patch, delete]
---
# Repeat this binding in each namespace with StellarNodes.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: stellar-operator-validators
  namespace: stellar
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: stellar-operator-validators
subjects:
  - kind: ServiceAccount
    name: stellar-operator
    namespace: stellar-system
---
# It watches the budgets of all namespaces.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: stellar-operator-budgets
rules:
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: stellar-operator-budgets
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: stellar-operator-budgets
subjects:
  - kind: ServiceAccount
    name: stellar-operator
    namespace: stellar-system
