name: CI

on:
  push:
    branches: [main]
  pull_request:
  # The release workflow runs these tests before it publishes.
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          # The compatibility tests build earlier releases from the git history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 20
      # Root is needed to install tools, and for the network namespaces of the test hosts.
      - name: Run the tests
        run: sudo env "PATH=$PATH" .ci/run
