# The validators that survive a node drain, with their budget, readiness and spreading, come from private-network.ts.
# Create them first, then apply this file to add a peer Service. See docs/node-drains.md.
#
#   node examples/private-network.ts 4 node-drains | kubectl create -f -
apiVersion: v1
kind: Namespace
metadata:
  name: node-drains
  labels:
    peer-discovery.stellar.org/injection: enabled
---
# The way to one validator for peers without an agent. Make one for each validator that they must reach.
apiVersion: v1
kind: Service
metadata:
  name: validator-0-peer
  namespace: node-drains
spec:
  # Peers reach Core while its agent is down, and before it is synced.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: validator-0
  ports:
    - name: core-peer
      port: 11625
