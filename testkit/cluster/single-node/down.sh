#!/usr/bin/env bash
# Ends what up.sh started and nothing else, undoes what it changed of the machine, and deletes CLUSTER_DIR's content.
set -uo pipefail
. "$(dirname "$(readlink -f "$0")")/settings.sh"
[ "$(id -u)" = 0 ] || die "only root can end containers"
[ -d "$pids" ] || die "$CLUSTER_DIR is no cluster's folder"
halt dns kubelet proxy scheduler controllers
if running containerd; then
  # Containers first: what holds them outlives containerd.
  for _ in 1 2 3; do
    tasks=$(runtime tasks ls -q 2>/dev/null)
    [ -n "$tasks" ] || break
    for task in $tasks; do runtime tasks kill -a -s KILL "$task" >/dev/null 2>&1; done
    sleep .3
    for task in $tasks; do runtime tasks rm -f "$task" >/dev/null 2>&1; done
  done
fi
halt containerd apiserver etcd
for folder in /proc/[0-9]*; do
  command=$({ tr "\0" " " <"$folder/cmdline"; } 2>/dev/null) || continue
  case $command in *containerd-shim*"-address $socket"*) kill "${folder#/proc/}" 2>/dev/null ;; esac
done
for _ in 1 2 3; do
  awk -v folder="$CLUSTER_DIR/" 'index($2, folder) == 1 {print $2}' /proc/mounts | sort -r | while read -r mount; do umount -l "$mount"; done
done
grep " $CLUSTER_DIR/" /proc/mounts >/dev/null && die "something is still mounted under $CLUSTER_DIR; nothing is deleted"
for folder in /sys/fs/cgroup/*/kubepods /sys/fs/cgroup/kubepods; do
  [ -d "$folder" ] && find "$folder" -depth -type d -exec rmdir {} +
done
"$K8S_BIN/kube-proxy" --cleanup >/dev/null 2>&1
for tables in iptables ip6tables; do
  for chain in INPUT OUTPUT; do while $tables -w -D $chain -j KUBE-FIREWALL 2>/dev/null; do :; done; done
  $tables -w -F KUBE-FIREWALL 2>/dev/null
  $tables -w -X KUBE-FIREWALL 2>/dev/null
done
for rule in "-i $bridge ! -o $bridge" "! -i $bridge -o $bridge"; do
  # shellcheck disable=SC2086
  while iptables -w -t mangle -D FORWARD $rule -m comment --comment spd -j DROP 2>/dev/null; do :; done
done
ip link show "$bridge" >/dev/null 2>&1 && ip link del "$bridge"
[ -f "$CLUSTER_DIR/sysctl.before" ] && sysctl -q -p "$CLUSTER_DIR/sysctl.before"
# The few places that kubelet, CNI and containerd use outside of their folders.
for sandbox in "$CLUSTER_DIR"/containerd/root/io.containerd.grpc.v1.cri/sandboxes/*; do
  rm -f "/var/lib/cni/results/cni-loopback-$(basename "$sandbox")-lo"
done
rm -rf /var/lib/cni/results/spd-* /var/lib/cni/cache/results/spd-*
find /var/log/containers -lname "$logs/pods/*" -delete 2>/dev/null
rm -f /var/lib/kubelet/device-plugins/{kubelet.sock,DEPRECATION,kubelet_internal_checkpoint}
rm -rf "$CLUSTER_DIR"/{etcd,kubelet,cni,containerd,runc,conf,pids,keys,log,images,buildah,build,volumes,kubeconfig,sysctl.before}
