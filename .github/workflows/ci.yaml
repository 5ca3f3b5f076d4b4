name: CI

on:
  push:
    branches: [main]
  pull_request:
  # The release workflow runs these tests before it publishes.
  workflow_call:
  schedule:
    - cron: "17 3 * * *"

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    # The limit leaves room for a runner without caches, and for the further cases of the nightly run.
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # The compatibility tests build earlier releases from the git history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      # Root is needed to install tools, and for the network namespaces of the test hosts.
      - name: Run the tests
        env:
          # The nightly run lets the random tests try all of their cases.
          THOROUGH: ${{ github.event_name == 'schedule' && '1' || '0' }}
        # The next job runs the stage that needs a cluster.
        run: sudo env CI=true "PATH=$PATH" "STARLING_TEST_THOROUGH=$THOROUGH" .ci/run --without-cluster

  # This job fails if a test is skipped, so a release cannot skip the tests on a cluster.
  cluster:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    env:
      STARLING_TEST_KUBECONFIG: /tmp/starling-test.kubeconfig
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          # The tests upgrade from the chart of the last release.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with:
          node-version: 26
      - uses: helm/kind-action@ea822c7bf1874f08e5a491df991c228edffc3376 # v1.15.2
        with:
          install_only: true
          version: v0.34.0
          kubectl_version: v1.38.0
      - name: Create a cluster with cert-manager and Prometheus
        run: test/hosts/kubernetes/kind.sh
      - run: npm ci
      - name: Run the tests on the cluster
        run: .ci/run cluster
