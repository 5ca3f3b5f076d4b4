#!/usr/bin/env bash
# Creates the kind cluster `starling-test` with cert-manager, the Prometheus Operator and a Prometheus, and writes its
# kubeconfig to STARLING_TEST_KUBECONFIG. `kind delete cluster --name starling-test` removes the cluster.
set -euo pipefail
export KUBECONFIG=${STARLING_TEST_KUBECONFIG:?is the absolute path of a new file for the kubeconfig}
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

# By default, a kubelet updates a mounted Secret only about once a minute, and the tests wait less long for Prometheus
# to get its new configuration.
cat k8s/kind.yaml - <<'END' | kind create cluster --name starling-test --config - --wait 5m
kubeadmConfigPatches:
  - |
    kind: KubeletConfiguration
    syncFrequency: 10s
END
helm install cert-manager oci://quay.io/jetstack/charts/cert-manager --version v1.22.0 \
  --namespace cert-manager --create-namespace --wait --values k8s/cert-manager-values.yaml

# The operator's CRDs are too large for the annotation that a client-side apply adds.
kubectl apply --server-side \
  --filename https://github.com/prometheus-operator/prometheus-operator/releases/download/v0.96.0/bundle.yaml
kubectl wait crd/prometheuses.monitoring.coreos.com --for=condition=Established --timeout=1m
kubectl apply --filename test/hosts/kubernetes/prometheus.yaml
kubectl --namespace monitoring wait prometheus/starling-test --for=condition=Available --timeout=5m
