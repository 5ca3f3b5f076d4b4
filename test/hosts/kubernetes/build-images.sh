#!/usr/bin/env bash
# Builds the images of the node and the web UI from a clone as other people make it, and gets them to the test cluster.
# The tool STARLING_TEST_CLUSTER builds them, and loads them if its cluster is up. Without the tool, Docker builds them,
# and pushes them to STARLING_TEST_REGISTRY or loads them into kind.
# With a commit as its argument, the script builds the images of that commit instead.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

tool=${STARLING_TEST_CLUSTER:-} registry=${STARLING_TEST_REGISTRY:-localhost}
if [ -z "$tool" ] && [ "$registry" = localhost ]; then
  context=$(kubectl config current-context)
  [[ $context == kind-* ]] || { echo "The cluster $context must pull the images. Set STARLING_TEST_REGISTRY." >&2; exit 1; }
fi

folder=$(mktemp -d /tmp/starling-clone-XXXXXX)
trap 'rm -rf "$folder"' EXIT
if [ $# -eq 0 ]; then
  clone=$(test/support/unusual-clone.sh make "$folder")
else
  clone=$folder
  git archive "$1" | tar -x -C "$clone"
fi
version=$(sed -n 's/^appVersion: "\(.*\)"/\1/p' "$clone/charts/starling/Chart.yaml")
for target in node ui; do
  image=$registry/starling-$target:$version
  "${tool:-docker}" build -t "$image" --target "$target" "$clone"
  [ -z "$tool" ] || continue
  if [ "$registry" = localhost ]; then kind load docker-image --name "${context#kind-}" "$image"; else docker push "$image"; fi
done
