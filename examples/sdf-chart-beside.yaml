# The namespace for SDF's own chart `core`, used as it is. Install each release into it with these
# values, which label its pods and choose a Core that public networks accept:
#
#   global:
#     image:
#       core:
#         tag: 30.0.0-3642.0e49751aa.noble
#   core:
#     labels:
#       stellar.org/node-type: Validator
#
# Let each Service of the peer port accept peers while the agent is down:
#
#   kubectl -n sdf-core patch service SERVICE --type merge -p '{"spec":{"publishNotReadyAddresses":true}}'
apiVersion: v1
kind: Namespace
metadata:
  name: sdf-core
  labels:
    peer-discovery.stellar.org/injection: enabled
