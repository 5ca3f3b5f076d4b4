#!/usr/bin/env bash
# Creates the kind cluster `starling-test` with cert-manager, and writes its kubeconfig to STARLING_TEST_KUBECONFIG.
# `kind delete cluster --name starling-test` removes the cluster.
set -euo pipefail
export KUBECONFIG=${STARLING_TEST_KUBECONFIG:?is the absolute path of a new file for the kubeconfig}
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

kind create cluster --name starling-test --config k8s/kind.yaml --wait 5m
helm install cert-manager oci://quay.io/jetstack/charts/cert-manager --version v1.19.1 \
  --namespace cert-manager --create-namespace --wait --values k8s/cert-manager-values.yaml
