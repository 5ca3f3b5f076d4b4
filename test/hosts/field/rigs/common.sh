# What all rigs share. The trial calls a rig as `RIG VERB ARGUMENT...` (../shell-rig.ts), with these verbs:
#
#   install          fills the cache with the programs and images that the rig needs
#   up SHAPE...      starts one site for each shape, and writes a line "CHECK_URL VISIT_URL [HOST_NAME]" for each to $state/urls
#   outside COMMAND  runs a command where the visitors and the chat are
#   watch            installs Starling as the manual says, with the policy in $state/policy.json
#   stage NAME N     stages a fault or an ordinary act on site N
#   report FOLDER    saves the status, the graph and the logs of the nodes
#   down             ends every process that the rig has started
set -euo pipefail
shopt -s inherit_errexit
state=${FIELD_STATE:?is the folder of this run}
product=${FIELD_PRODUCT:?is a built checkout}
cache=${FIELD_CACHE:?is the folder for programs and images}
has_logs=${FIELD_LOGS:-false}
rigs=$(dirname "$(realpath "${BASH_SOURCE[0]}")")
node=$(realpath "$(command -v node)")

fail() { echo "${0##*/}: $*" >&2; exit 2; }

await() {
  local end=$((SECONDS + 300))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < end)) || fail "timed out: $*"
    sleep 1
  done
}

# in_parallel LIMIT FUNCTION ARGUMENT...: calls the function once for each argument, and fails if one call fails.
in_parallel() {
  local argument call calls=()
  for argument in "${@:3}"; do
    if ((${#calls[@]} == $1)); then
      wait "${calls[0]}"
      calls=("${calls[@]:1}")
    fi
    "$2" "$argument" &
    calls+=($!)
  done
  for call in "${calls[@]}"; do wait "$call"; done
}

# fetch_programs NAME[=VERSION]...: fetches programs that Debian lacks from conda-forge, into $cache/conda/bin.
fetch_programs() {
  local package verb=install missing=()
  for package; do [[ -x $cache/conda/bin/${package%=*} ]] || missing+=("$package"); done
  ((${#missing[@]} > 0)) || return 0
  [[ -d $cache/conda ]] || verb=create
  micromamba "$verb" -q -y -p "$cache/conda" --override-channels -c conda-forge --no-deps "${missing[@]}"
}

# Writes an archive of the files that the last stages of the Dockerfile take from the build of the product.
product_files() (
  cd "$product"
  tar -c package.json services/{cli,node,gateway}/{package.json,dist/bundle*} services/cli/{bin,packaging} \
    ui/dist node_modules/@matrixai/quic-linux-x64
)

# save_reports FOLDER: saves the Markdown report of each incident. The rig's function `starling` runs the command line.
save_reports() {
  local id
  mkdir -p "$1/reports"
  for id in $(starling incidents --json | "$node" -p 'JSON.parse(fs.readFileSync(0)).incidents.map(({ id }) => id).join(" ")'); do
    starling incidents "$id" --markdown >"$1/reports/$id.md"
  done
}

# save_doctor FILE: saves the output and the exit code of `starling doctor`.
save_doctor() { starling doctor >"$1" 2>&1 || echo "Exit code $?" >>"$1"; }

run_verb() {
  [[ ${1:-} =~ ^(install|up|outside|watch|stage|report|down)$ ]] || fail "no such verb: ${1:-}"
  "$@"
}
