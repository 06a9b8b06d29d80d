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
# Patch publishNotReadyAddresses into each Service of the peer port, so that it accepts peers while the agent is down.
# docs/node-drains.md has the command.
apiVersion: v1
kind: Namespace
metadata:
  name: sdf-core
  labels:
    peer-discovery.stellar.org/injection: enabled
