#!/bin/sh
# Builds promtool and prometheus into the folder of FILE, because Debian and conda-forge have only Prometheus 2. Needs Go.
#
#     test/support/build-prometheus.sh FILE
set -eu
minor=17
patch=1
# Go knows Prometheus 3.x.y as the module v0.3xx.y. The service discoveries for clouds would take most of the build.
module=github.com/prometheus/prometheus
CGO_ENABLED=0 GOBIN=$(dirname "$(realpath "$1")") go install -trimpath -tags remove_all_sd -gcflags='all=-l -dwarf=false' \
  -ldflags="-s -w -X github.com/prometheus/common/version.Version=3.$minor.$patch" \
  "$module/cmd/promtool@v0.3$minor.$patch" "$module/cmd/prometheus@v0.3$minor.$patch"
