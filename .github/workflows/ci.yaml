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
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          # The compatibility tests build earlier releases from the git history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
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
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          # The tests upgrade from the chart of the last release.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: 26
      - uses: helm/kind-action@a1b0e391336a6ee6713a0583f8c6240d70863de3 # v1.12.0
        with:
          install_only: true
          version: v0.30.0
          kubectl_version: v1.34.0
      - name: Create a cluster with cert-manager and Prometheus
        run: test/hosts/kubernetes/kind.sh
      - run: npm ci
      - name: Run the tests on the cluster
        run: .ci/run cluster
