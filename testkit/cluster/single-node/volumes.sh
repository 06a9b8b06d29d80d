#!/usr/bin/env bash
# volumes.sh COUNT: makes PersistentVolumes in CLUSTER_DIR, because the cluster has no StorageClass.
set -euo pipefail
. "$(dirname "$0")/settings.sh"
for number in $(seq "$1"); do
  install -d -m777 "$CLUSTER_DIR/volumes/$number"
  cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec: {capacity: {storage: 100Gi}, accessModes: [ReadWriteOnce], hostPath: {path: $CLUSTER_DIR/volumes/$number}}
END
done | kube apply -f - >/dev/null
