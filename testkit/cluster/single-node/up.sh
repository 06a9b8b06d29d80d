#!/usr/bin/env bash
# A Kubernetes cluster of one node from plain programs, as root: etcd, API server, controllers, kubelet and kube-proxy as
# processes, pods in containerd. Made for machines without systemd and with cgroups v1. Nothing is offered beyond the machine,
# and pods reach each other, Services and the API server alone. NetworkPolicies are not enforced.
# There is DNS, for the cluster's own names, only if COREDNS_BIN names a CoreDNS.
# down.sh ends all of it. One cluster a machine.
set -uo pipefail
here=$(dirname "$(readlink -f "$0")")
. "$here/settings.sh"
[ "$(id -u)" = 0 ] || die "only root can start containers"
[ ${#socket} -lt 100 ] || die "CLUSTER_DIR is too long for a socket's path"
for program in etcd kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy kubectl; do
  [ -x "$K8S_BIN/$program" ] || die "there is no $K8S_BIN/$program"
done
[ -x "$CNI_BIN/bridge" ] || die "there are no CNI plugins in $CNI_BIN"
[ -z "${COREDNS_BIN:-}" ] || [ -x "$COREDNS_BIN" ] || die "COREDNS_BIN must name a coredns"
ip link show "$bridge" >/dev/null 2>&1 && die "a cluster is up already, or was not taken down"
umask 022
mkdir -p "$keys" "$pids" "$logs" "$conf" "$images" "$CLUSTER_DIR"/{etcd,kubelet,cni/net.d,cni/ipam,containerd}
[ -f "$images/pause.tar" ] || "$here/image.sh" pause || die "the sandbox image can't be built"

# What the kubelet changes of the machine; down.sh puts it back.
for name in net.ipv4.ip_forward vm.overcommit_memory vm.panic_on_oom kernel.panic kernel.panic_on_oops \
  kernel.keys.root_maxkeys kernel.keys.root_maxbytes net.ipv4.conf.all.route_localnet; do
  echo "$name=$(sysctl -n $name)"
done >"$CLUSTER_DIR/sysctl.before"

# One bridge that holds the node's address. The mangle table comes before whatever accepts packets elsewhere.
ip link add "$bridge" type bridge && ip addr add "$node_ip/24" dev "$bridge" && ip link set "$bridge" up || die "bridge $bridge"
ip route replace "$services" dev "$bridge" src "$node_ip"
for rule in "-i $bridge ! -o $bridge" "! -i $bridge -o $bridge"; do
  # shellcheck disable=SC2086
  iptables -w -t mangle -I FORWARD $rule -m comment --comment spd -j DROP || die "iptables"
done
sysctl -qw net.ipv4.ip_forward=1

certificate() { # FILE SUBJECT [NAMES]
  openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$keys/$1.key" 2>/dev/null &&
    openssl req -new -key "$keys/$1.key" -subj "$2" -out "$keys/$1.csr" &&
    openssl x509 -req -in "$keys/$1.csr" -CA "$keys/ca.crt" -CAkey "$keys/ca.key" -CAcreateserial -days 30 -out "$keys/$1.crt" \
      -extfile <(printf 'keyUsage=critical,digitalSignature\nextendedKeyUsage=serverAuth,clientAuth\n%s\n' "${3:+subjectAltName=$3}") 2>/dev/null ||
    die "certificate $1"
}
credentials() { # FILE CERTIFICATE
  cat >"$1" <<END
apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "https://$node_ip:$api_port", certificate-authority-data: $(base64 -w0 "$keys/ca.crt")}}]
users: [{name: test, user: {client-certificate-data: $(base64 -w0 "$keys/$2.crt"), client-key-data: $(base64 -w0 "$keys/$2.key")}}]
contexts: [{name: test, context: {cluster: test, user: test}}]
current-context: test
END
  chmod 600 "$1"
}
openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out "$keys/ca.key" 2>/dev/null
openssl req -x509 -new -key "$keys/ca.key" -subj /CN=test-ca -days 30 -out "$keys/ca.crt" -addext keyUsage=critical,keyCertSign,cRLSign 2>/dev/null || die "CA"
openssl genrsa -out "$keys/accounts.key" 2048 2>/dev/null && openssl rsa -in "$keys/accounts.key" -pubout -out "$keys/accounts.pub" 2>/dev/null
certificate apiserver /CN=kube-apiserver "IP:$node_ip,IP:$kubernetes_service,IP:127.0.0.1,DNS:kubernetes.default.svc"
certificate apiserver-client /O=system:masters/CN=kube-apiserver-kubelet-client
certificate kubelet "/O=system:nodes/CN=system:node:$node_name" "IP:$node_ip,DNS:$node_name"
certificate admin /O=system:masters/CN=admin
credentials "$kubeconfig" admin
credentials "$conf/kubelet.kubeconfig" kubelet

launch etcd "$K8S_BIN/etcd" --name test --data-dir "$CLUSTER_DIR/etcd" --unsafe-no-fsync \
  --listen-client-urls "http://127.0.0.1:$etcd_port" --advertise-client-urls "http://127.0.0.1:$etcd_port" \
  --listen-peer-urls "http://127.0.0.1:$((etcd_port + 1))" --initial-advertise-peer-urls "http://127.0.0.1:$((etcd_port + 1))" \
  --initial-cluster "test=http://127.0.0.1:$((etcd_port + 1))"
# Logs and exec go to the node's address: no name of a node can be looked up.
launch apiserver "$K8S_BIN/kube-apiserver" --etcd-servers "http://127.0.0.1:$etcd_port" \
  --bind-address "$node_ip" --advertise-address "$node_ip" --secure-port "$api_port" \
  --tls-cert-file "$keys/apiserver.crt" --tls-private-key-file "$keys/apiserver.key" --client-ca-file "$keys/ca.crt" \
  --kubelet-client-certificate "$keys/apiserver-client.crt" --kubelet-client-key "$keys/apiserver-client.key" \
  --kubelet-certificate-authority "$keys/ca.crt" --kubelet-preferred-address-types InternalIP \
  --service-account-issuer https://kubernetes.default.svc --service-account-key-file "$keys/accounts.pub" \
  --service-account-signing-key-file "$keys/accounts.key" --service-cluster-ip-range "$services" \
  --authorization-mode Node,RBAC --enable-admission-plugins NodeRestriction --allow-privileged=true
wait_for kube-apiserver 60 kube get --raw /readyz
launch controllers "$K8S_BIN/kube-controller-manager" --kubeconfig "$kubeconfig" --root-ca-file "$keys/ca.crt" \
  --service-account-private-key-file "$keys/accounts.key" --use-service-account-credentials=true --leader-elect=false --bind-address 127.0.0.1
launch scheduler "$K8S_BIN/kube-scheduler" --kubeconfig "$kubeconfig" --leader-elect=false --bind-address 127.0.0.1

# Without the capability SYS_RESOURCE nobody may lower oom_score_adj, and runc would end before any container starts.
cat >"$conf/containerd.toml" <<END
version = 2
root = "$CLUSTER_DIR/containerd/root"
state = "$CLUSTER_DIR/containerd/state"
disabled_plugins = ["io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.zfs", "io.containerd.snapshotter.v1.devmapper", "io.containerd.snapshotter.v1.aufs"]
[grpc]
  address = "$socket"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "$pause_image"
  stream_server_address = "127.0.0.1"
  netns_mounts_under_state_dir = true
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
    runtime_type = "io.containerd.runc.v2"
  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
    SystemdCgroup = false
    Root = "$CLUSTER_DIR/runc"
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "$CNI_BIN"
    conf_dir = "$CLUSTER_DIR/cni/net.d"
END
cat >"$CLUSTER_DIR/cni/net.d/10-test.conflist" <<END
{"cniVersion": "0.4.0", "name": "spd", "plugins": [
  {"type": "bridge", "bridge": "$bridge", "isGateway": true, "ipMasq": false, "hairpinMode": true,
   "ipam": {"type": "host-local", "dataDir": "$CLUSTER_DIR/cni/ipam", "ranges": [[{"subnet": "$pods", "gateway": "$node_ip"}]], "routes": [{"dst": "$services"}]}}]}
END
launch containerd containerd --config "$conf/containerd.toml"
wait_for containerd 30 runtime version
for file in "$images"/*.tar; do runtime images import "$file" >/dev/null || die "$file can't be imported"; done

# 1.37 refuses cgroups v1 unless it is told otherwise.
cat >"$conf/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: $node_ip
containerRuntimeEndpoint: unix://$socket
cgroupDriver: cgroupfs
oomScoreAdj: 0
failCgroupV1: false
failSwapOn: false
makeIPTablesUtilChains: false
authentication: {anonymous: {enabled: false}, webhook: {enabled: true}, x509: {clientCAFile: $keys/ca.crt}}
authorization: {mode: Webhook}
tlsCertFile: $keys/kubelet.crt
tlsPrivateKeyFile: $keys/kubelet.key
readOnlyPort: 0
healthzBindAddress: 127.0.0.1
podLogsDir: $logs/pods
resolvConf: ""
imageGCHighThresholdPercent: 100
imageGCLowThresholdPercent: 99
evictionHard: {memory.available: 100Mi, nodefs.available: 1%, imagefs.available: 1%}
END
if [ -n "${COREDNS_BIN:-}" ]; then
  printf 'clusterDNS: [%s]\nclusterDomain: cluster.local\n' "$node_ip" >>"$conf/kubelet.yaml"
  cat >"$conf/Corefile" <<END
cluster.local {
  bind $node_ip
  kubernetes {
    kubeconfig $kubeconfig test
  }
}
END
  launch dns "$COREDNS_BIN" -conf "$conf/Corefile"
fi
launch kubelet "$K8S_BIN/kubelet" --config "$conf/kubelet.yaml" --kubeconfig "$conf/kubelet.kubeconfig" \
  --hostname-override "$node_name" --node-ip "$node_ip" --root-dir "$CLUSTER_DIR/kubelet" --cert-dir "$CLUSTER_DIR/kubelet/pki"
cat >"$conf/proxy.yaml" <<END
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
mode: iptables
clusterCIDR: $pods
hostnameOverride: $node_name
clientConnection: {kubeconfig: $kubeconfig}
nodePortAddresses: [$node_ip/32]
healthzBindAddress: 127.0.0.1:10256
metricsBindAddress: 127.0.0.1:10249
conntrack: {maxPerCore: 0, min: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s}
iptables: {localhostNodePorts: false}
oomScoreAdj: 0
END
launch proxy "$K8S_BIN/kube-proxy" --config "$conf/proxy.yaml"
wait_for "the node" 60 kube get node "$node_name"
kube wait --for=condition=Ready "node/$node_name" --timeout=90s >/dev/null || die "the node is not ready; see $logs/kubelet.log"
wait_for "the service account default" 30 kube -n default get serviceaccount default
wait_for "the ConfigMap kube-root-ca.crt" 30 kube -n default get configmap kube-root-ca.crt
wait_for "the Service of the API server" 30 curl -fsk --noproxy '*' "https://$kubernetes_service/version" --cert "$keys/admin.crt" --key "$keys/admin.key"
for file in "$pids"/*; do running "$(basename "$file")" || die "$(basename "$file") has ended; see $logs"; done
