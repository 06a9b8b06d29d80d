#!/usr/bin/env bash
# Starts the single-node cluster, and stands in for what docs/operator.md takes from the internet: the base images, the
# operator's own image build, `docker`, `kind` and its StorageClass. The commands go to CLUSTER_DIR/bin.
set -euo pipefail
scripts=testkit/cluster/single-node
. "$scripts/settings.sh"
buildah="buildah --root $CLUSTER_DIR/buildah/root --runroot $CLUSTER_DIR/buildah/run --storage-driver overlay"

build() { # IMAGE INSTRUCTION FOLDER PROGRAM…: the programs in FOLDER, with the libraries of this machine that they need
  local image=$1 instruction=$2 folder=$3 work program file
  work=$(mktemp -d -p "$CLUSTER_DIR")
  for program in "${@:4}"; do
    file=$(type -P "${program#*=}") || die "there is no ${program#*=}"
    install -D -m755 "$file" "$work/root/$folder/$(basename "${program%=*}")"
    for library in $(ldd "$file" 2>/dev/null | grep -o '/[^ ]*'); do install -D -m755 "$library" "$work/root$library"; done
  done
  printf 'FROM scratch\nCOPY root /\n%s\n' "$instruction" >"$work/Containerfile"
  $buildah bud -q --isolation chroot -t "$image" "$work"
  rm -r "$work"
}

"$scripts/image.sh" node
build "$(grep -o 'docker.io/library/busybox:[^ ]*' examples/operator/Dockerfile)" "" bin busybox
build "$(sed -n 's/^FROM //p' examples/operator/Dockerfile)" "" bin "stellar-core=$STELLAR_CORE_BIN" sh cp grep gzip mkdir sed tee timeout
# A debug build of the operator panics when it logs JSON. With NODE_NAME, it would poll the clouds' metadata addresses.
build "docker.io/stellar/stellar-k8s:$(sed -n 's/^  tag: //p' examples/operator/values.yaml)" \
  'ENTRYPOINT ["/env", "-u", "NODE_NAME", "LOG_FORMAT=pretty", "/stellar-operator", "--offline"]' \
  . env "$STELLAR_OPERATOR_BIN"/stellar-{operator,health-sidecar}

"$scripts/up.sh"
"$scripts/volumes.sh" 4
for volume in $(kube get pv -o name); do kube patch "$volume" -p '{"spec": {"storageClassName": "standard"}}'; done

install -D -m755 dist/cli.js "$CLUSTER_DIR/bin/kubectl-stellar_peers"
install -m755 /dev/stdin "$CLUSTER_DIR/bin/docker" <<END
#!/usr/bin/env bash
# Unlike Buildah, Docker takes a name without a registry for one of docker.io.
set -- "\${@/#stellar\//docker.io/stellar/}"
[ "\$1" != build ] || set -- bud -q --pull-never --isolation chroot --build-arg BASE=$node_image --build-arg BUNDLE=prebuilt "\${@:2}"
exec $buildah "\$@"
END
install -m755 /dev/stdin "$CLUSTER_DIR/bin/kind" <<END
#!/usr/bin/env bash
set -e
for image in "\${@:3}"; do
  docker push -q "\$image" "docker-archive:$CLUSTER_DIR/load.tar:\$image"
  ctr -a "$socket" -n k8s.io images import "$CLUSTER_DIR/load.tar"
  rm "$CLUSTER_DIR/load.tar"
done
END
