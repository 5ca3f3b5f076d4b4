#!/usr/bin/env bash
# Waits until the last `helm install` or `helm upgrade` of Starling has reached every machine that is up.
# Helm's own `--wait` also waits for the pod of a dead machine, and then marks the release as failed.
#
#   k8s/wait.sh [TIMEOUT]
#
# TIMEOUT is 5m by default. NAMESPACE (that of the kubectl context) and RELEASE (starling) can be set.
set -euo pipefail
release=${RELEASE:-starling} timeout=${1:-5m}

fail() { echo "$1" >&2; exit 1; }
[[ $timeout =~ ^(([0-9]+)h)?(([0-9]+)m)?(([0-9]+)s)?$ ]] || fail "The timeout must be a duration such as 10m, not $timeout."
deadline=$((10#${BASH_REMATCH[2]:-0} * 3600 + 10#${BASH_REMATCH[4]:-0} * 60 + 10#${BASH_REMATCH[6]:-0}))
ready='{.status.conditions[?(@.type=="Ready")].status}'

# Prints the machines that Kubernetes reports as not ready. A user who may not list machines waits for all of them.
dead_machines() {
  kubectl get nodes --output "jsonpath={range .items[*]}{.metadata.name} $ready{\"\\n\"}{end}" 2>/dev/null |
    awk '$2 != "True" { print $1 }' | xargs || true
}

# Prints what the DaemonSet still waits for on the machines that are up, or nothing.
describe_unfinished() { # namespace name dead-machines
  local get=(kubectl --namespace "$1" get) state generation observed desired revision
  local selector=(--selector "app.kubernetes.io/instance=$release,app.kubernetes.io/component=node")
  state=$("${get[@]}" daemonset "$2" \
    --output 'jsonpath={.metadata.generation} {.status.observedGeneration} {.status.desiredNumberScheduled}') || return
  read -r generation observed desired <<<"$state"
  if [ "$generation" != "$observed" ]; then echo "Kubernetes has not begun the rollout"; return; fi
  revision=$("${get[@]}" controllerrevisions "${selector[@]}" --sort-by .revision \
    --output 'jsonpath={.items[-1:].metadata.labels.controller-revision-hash}') || return
  local fields="{.spec.nodeName},{.metadata.labels.controller-revision-hash},$ready,{.metadata.deletionTimestamp}"
  # A pod that is not scheduled yet names its machine only in its affinity.
  fields+=',{.spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchFields[0].values[0]}'
  "${get[@]}" pods "${selector[@]}" --output "jsonpath={range .items[*]}$fields{\"\\n\"}{end}" |
    awk -F , -v revision="$revision" -v desired="$desired" -v dead=" $3 " '
      $1 == "" { $1 = $5 }
      !seen[$1]++ { machines++ }
      !index(dead, " " $1 " ") && ($2 != revision || $3 != "True" || $4 != "") { late = late " " $1 }
      END {
        if (late != "") print "these machines have no new pod that is ready:" late
        else if (machines < desired) print machines + 0 " of " desired " machines have a pod"
      }'
}

wait_for_daemon_set() { # namespace name
  local dead unfinished
  while :; do
    dead=$(dead_machines)
    unfinished=$(describe_unfinished "$1" "$2" "$dead") || unfinished="the pods could not be read"
    [ -n "$unfinished" ] || break
    [ "$SECONDS" -lt "$deadline" ] || fail "After $timeout, $unfinished. See docs/operate/troubleshooting.md.${dead:+
These machines are down, and count towards node.updateStrategy.rollingUpdate.maxUnavailable: $dead}"
    sleep 2
  done
  echo "Starling runs on every machine${dead:+ that is up. These machines are down: $dead}."
}

fields='{.kind},{.metadata.namespace},{.metadata.name},{.spec.updateStrategy.type}'
objects=$(helm get manifest "$release" ${NAMESPACE:+--namespace "$NAMESPACE"} |
  kubectl get --filename - --output "jsonpath={range .items[*]}$fields{\"\\n\"}{end}")
while IFS=, read -r kind namespace name strategy; do
  # With this strategy, Kubernetes replaces no pod by itself.
  [ "$strategy" != OnDelete ] || continue
  case $kind in
    DaemonSet) wait_for_daemon_set "$namespace" "$name" ;;
    Deployment | StatefulSet)
      kubectl --namespace "$namespace" rollout status "$kind/$name" --timeout "$((deadline > SECONDS ? deadline - SECONDS : 1))s"
      ;;
  esac
done <<<"$objects"
