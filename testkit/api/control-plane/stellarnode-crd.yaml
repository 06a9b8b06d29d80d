# A StellarNode CRD lenient enough for different operator versions: it preserves unknown fields. For tests, the demo and
# examples. On a cluster, the operator installs its own.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: stellarnodes.stellar.org
spec:
  group: stellar.org
  scope: Namespaced
  names:
    kind: StellarNode
    listKind: StellarNodeList
    plural: stellarnodes
    singular: stellarnode
    shortNames: [sn]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - { name: Type, type: string, jsonPath: .spec.nodeType }
        - { name: Network, type: string, jsonPath: .spec.network }
        - { name: Suspended, type: boolean, jsonPath: .spec.suspended }
        - { name: Phase, type: string, jsonPath: .status.phase }
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              properties:
                nodeType: { type: string }
                # A string, or {custom: NAME}.
                network: { x-kubernetes-preserve-unknown-fields: true }
                customNetworkPassphrase: { type: string, nullable: true }
                version: { type: string }
                replicas: { type: integer }
                suspended: { type: boolean }
                maintenanceMode: { type: boolean }
            status:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              properties:
                phase: { type: string }
                externalIp: { type: string, nullable: true }
