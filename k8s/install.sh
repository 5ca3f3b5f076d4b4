#!/usr/bin/env bash
# Builds both images, gets them to the cluster of the current kubectl context, installs or upgrades the chart, and waits.
#
#   k8s/install.sh [REGISTRY] [options of helm]
#
# A new release is five gossiping pods, or one node on each machine with `--values charts/starling/values-machines.yaml`.
# An existing release keeps its values.
#
# The images are pushed to REGISTRY, such as registry.example.com/team. Clusters of kind, k3d and minikube need none, nor do those
# that share the images of Docker. NAMESPACE (starling) and BUILDER (docker; also podman) can be set.
# The images are built for the CPUs of the cluster's machines, or for PLATFORMS, such as linux/amd64,linux/arm64.
set -euo pipefail
root=$(dirname "${BASH_SOURCE[0]}")/..
namespace=${NAMESPACE:-starling} builder=${BUILDER:-docker} registry=localhost
if [[ ${1:--} != -* ]]; then registry=${1%/}; shift; fi

fail() { echo "$1" >&2; exit 1; }
for program in "$builder" kubectl helm; do command -v "$program" >/dev/null || fail "Install $program first."; done
context=$(kubectl config current-context)
[[ $registry != localhost || $context =~ ^(kind-|k3d-|(minikube|docker-desktop|rancher-desktop|orbstack|colima)$) ]] ||
  fail "The cluster $context must pull the images from a registry. Name one: $0 registry.example.com/team"

cluster_platforms() { # prints those of linux/amd64 and linux/arm64 that the cluster has, separated by a comma
  local architectures architecture supported=()
  architectures=$(kubectl get nodes --selector kubernetes.io/os=linux \
    --output 'jsonpath={range .items[*]}{.status.nodeInfo.architecture}{"\n"}{end}') && [ -n "$architectures" ] ||
    fail "The machines of $context cannot be listed. Name their CPUs: PLATFORMS=linux/amd64,linux/arm64 $0 ..."
  for architecture in $(sort -u <<<"$architectures"); do
    case $architecture in
      amd64 | arm64) supported+=("linux/$architecture") ;;
      *) echo "Starling has no image for $architecture, so machines with that CPU get no node." >&2 ;;
    esac
  done
  [ ${#supported[@]} -gt 0 ] || fail "The cluster $context has no machine with amd64 or arm64."
  (IFS=,; echo "${supported[*]}")
}
platforms=${PLATFORMS:-$(cluster_platforms)}
[[ $registry != localhost || $platforms != *,* ]] ||
  fail "Images for several CPUs ($platforms) need a registry. Name one: $0 registry.example.com/team"

archive=$(mktemp) errors=$(mktemp)
trap 'rm -f "$archive" "$errors"' EXIT
deliver() { # image
  if [ "$registry" != localhost ]; then "$builder" push "$1"; return; fi
  case $context in
    kind-*) "$builder" save "$1" >"$archive"; kind load image-archive --name "${context#kind-}" "$archive" ;;
    k3d-*) "$builder" save "$1" >"$archive"; k3d image import --cluster "${context#k3d-}" "$archive" ;;
    minikube) "$builder" save "$1" >"$archive"; minikube image load "$archive" ;;
  esac
}

build_failed() {
  fail "The image $1 could not be built for $platforms, so nothing was installed. For a CPU other than that of this computer,
$builder needs QEMU; for several CPUs, Docker needs a builder from \"docker buildx create --use\":
https://docs.docker.com/build/building/multi-platform/"
}
build_and_deliver() { # target image
  local options=(--platform "$platforms" --target "$1")
  if [[ $platforms != *,* ]]; then
    "$builder" build "${options[@]}" --tag "$2" "$root" || build_failed "$2"
    deliver "$2"
  elif [[ $builder == *podman ]]; then
    "$builder" build "${options[@]}" --manifest "$2" "$root" || build_failed "$2"
    "$builder" manifest push --all "$2" "docker://$2"
  else
    "$builder" buildx build "${options[@]}" --tag "$2" --push "$root" || build_failed "$2"
  fi
}

# A new tag each time, because machines do not pull a tag that they have.
tag=$(sed -n 's/^appVersion: "\(.*\)"/\1/p' "$root/charts/starling/Chart.yaml")-$(date -u +%Y%m%d%H%M%S)
for target in node ui; do build_and_deliver $target "$registry/starling-$target:$tag"; done

kubectl get namespace "$namespace" >/dev/null 2>&1 || kubectl create namespace "$namespace"
# A level that somebody has chosen stays. If the pods cannot start under that level, the chart says what to change.
level=$(kubectl get namespace "$namespace" --output 'jsonpath={.metadata.labels.pod-security\.kubernetes\.io/enforce}')
if [[ -z $level && $* =~ values-machines\.yaml && ! $* =~ node\.(access=pod|hostAccess=false)|values-autopilot\.yaml ]]; then
  kubectl label namespace "$namespace" pod-security.kubernetes.io/enforce=privileged
fi

upgrade() { # options of helm
  helm upgrade starling "$root/charts/starling" --namespace "$namespace" --reset-then-reuse-values \
    --set-string "image.registry=$registry,image.node.tag=$tag,image.ui.tag=$tag" "$@"
}
# Only Helm knows whether the release exists, because the options may name another namespace or cluster.
if upgrade "$@" 2>"$errors"; then
  cat "$errors" >&2
elif grep -q 'has no deployed releases' "$errors"; then
  upgrade --install --values "$root/charts/starling/values-pods.yaml" "$@"
else
  fail "$(<"$errors")"
fi

# With one of these options, Helm has waited as the user has chosen, or has installed nothing.
[[ " $*" =~ \ --(wait|dry-run)($|[\ =]) ]] && exit
if [[ " $*" =~ \ (-n|--namespace|--kube) ]]; then
  echo "Helm got another namespace or cluster than kubectl. To wait for the pods there, run k8s/wait.sh in that context."
  exit
fi
[[ " $* " =~ \ --timeout[\ =](([0-9]+h)?([0-9]+m)?([0-9]+s)?)\  ]] && timeout=${BASH_REMATCH[1]} || timeout=5m
NAMESPACE=$namespace RELEASE=starling "$root/k8s/wait.sh" "$timeout"
