#!/usr/bin/env bash
# Starts what `npm run release -- --registry REGISTRY` has put into release/, for the CPU of this machine: the archive,
# both images with Compose, and the chart with both images on the kind cluster of test/hosts/kubernetes/kind.sh.
# It needs a disposable machine with Docker, skopeo, kind, kubectl and Helm.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

registry=${1:?is the registry that the release was built for}
export KUBECONFIG=${STARLING_TEST_KUBECONFIG:?is the kubeconfig of the kind cluster}
version=$(node -p 'require("./package.json").version')
scratch=$(mktemp -d)

expect_answer() { # pattern command...: repeats the command for two minutes, until it prints the pattern
  local pattern=$1 answer deadline=$((SECONDS + 120)); shift
  until answer=$("$@" 2>&1 || true); [[ $answer =~ $pattern ]]; do
    [ "$SECONDS" -lt "$deadline" ] || { printf '%s\n' "$* does not print $pattern, but:" "$answer" >&2; exit 1; }
    sleep 2
  done
}

tar -xzf "release/starling-$version-linux-$(node -p process.arch).tar.gz" --strip-components=1 -C "$scratch"
expect_answer "^$version\$" "$scratch/bin/starling" --version

for target in node ui; do
  image=$registry/starling-$target
  skopeo copy "oci-archive:release/starling-$target-$version.oci.tar" "docker-archive:$scratch/$target.tar:$image:$version"
  docker load --input "$scratch/$target.tar"
  docker tag "$image:$version" "$image:latest"
  kind load image-archive --name starling-test "$scratch/$target.tar"
done

# The web UI can verify a record only if it reaches a running node.
export STARLING_REGISTRY=$registry
docker compose up --detach --no-build
expect_answer ': verified' docker compose exec -T ui starling verify "${HOSTNAME%%.*}"
docker compose down --volumes

helm install starling "release/starling-$version.tgz" --namespace starling-release --create-namespace --wait
expect_answer ': verified' kubectl --namespace starling-release exec deployment/starling-ui -- starling verify starling-test-worker
helm uninstall starling --namespace starling-release --wait
