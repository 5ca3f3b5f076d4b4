# What the rigs on Kubernetes share: the cluster, Traefik, and the installation of Starling. Source common.sh first.
# STARLING_TEST_CLUSTER is the tool that brings the cluster up.
cluster=${STARLING_TEST_CLUSTER:?is the path of the tool that brings a cluster up}

outside() { "$cluster" run -- "$@"; }
kubectl() { outside kubectl "$@"; }

# start_cluster [OPTION...]
start_cluster() {
  # The tool has only one cluster, so `down` must not end a cluster that was up before.
  ! kubectl get nodes >/dev/null 2>&1 || fail "a cluster is up already"
  touch "$state/has-cluster"
  "$cluster" up --machines 2 "$@"
}

install_traefik() {
  fetch_programs traefik=3.7
  [[ -d $cache/gateway-api ]] ||
    cp -rT "$(go mod download -json sigs.k8s.io/gateway-api@v1.5.1 | sed -n 's/.*"Dir": "\(.*\)".*/\1/p')/config/crd/standard" "$cache/gateway-api"
}

# build_controller PROGRAM: makes an image with the name of the program.
build_controller() {
  local name=${1##*/}
  mkdir "$state/$name"
  cp "$1" "$state/$name"
  "$cluster" build -t "localhost/$name:1" -f - "$state/$name" <<<$'FROM debian:bookworm-slim\n'"COPY $name /"
}

start_traefik() {
  build_controller "$cache/conda/bin/traefik"
  kubectl create -f "$cache/gateway-api"
  kubectl wait --for condition=Established crd/{gatewayclasses,gateways,httproutes}.gateway.networking.k8s.io
  kubectl apply -f "$rigs/blog/ingress.yaml"
}

# Builds the last stages of the product's Dockerfile. The product's own build stands in for the stages that run npm.
build_product() {
  local context=$state/context version target service
  version=$(sed -n 's/^appVersion: "\(.*\)"/\1/p' "$product/charts/starling/Chart.yaml")
  mkdir "$context"
  product_files | tar -x -C "$context"
  for service in node gateway; do cp "$context/services/$service/dist/"{bundle,main}.js; done
  sed -En '/^FROM \S+ AS runtime/,$ { s#--from=\S+ /app/##; p }' "$product/Dockerfile" >"$context/Dockerfile"
  for target in node ui; do "$cluster" build -t "localhost/starling-$target:$version" --layers=false --target $target "$context"; done
}

# Prints the address at which pods reach the chat.
outside_address() { kubectl get endpointslice kubernetes --output 'jsonpath={.endpoints[0].addresses[0]}'; }

# install_chart [OPTION OF HELM...]
install_chart() {
  local address
  build_product
  address=$(outside_address)
  outside helm install starling "$product/charts/starling" --namespace starling --create-namespace --wait "$@" --values - <<END
node: { notify: { addresses: ["slack:http://$address:9099/"] }, logs: $has_logs }
policy: $(<"$state/policy.json")
END
  kubectl --namespace starling rollout status daemonset/starling --timeout=3m
}

watch() { install_chart; }

starling() { kubectl --namespace starling exec daemonset/starling -- starling "$@"; }

report_cluster() {
  kubectl get pods --all-namespaces -o wide >"$1/pods.txt"
  kubectl --namespace starling logs -l app.kubernetes.io/instance=starling --prefix --tail 300 >"$1/starling.log"
  starling status >"$1/status.txt" 2>&1 || true
  starling checks --json >"$1/checks.json" 2>&1 || true
  save_reports "$1" || true
}

report() { report_cluster "$1"; }

down() { [[ ! -e $state/has-cluster ]] || "$cluster" down; }
