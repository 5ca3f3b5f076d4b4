#!/usr/bin/env bash
# A clone as other people's computers make it: by a user without root, with `umask 027` and `core.autocrlf=true`, in a
# folder whose name has a space and an accent. It has the checkout's files, also uncommitted ones, but not its history.
#
#   unusual-clone.sh make FOLDER              makes the clone in the empty FOLDER, and prints the path of the clone
#   unusual-clone.sh run FOLDER COMMAND...    runs a command in the clone as that user, with the caller's Node.js
#
# The user is `nobody` if root calls this script, so FOLDER must be in a place that everybody can reach, such as /tmp.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
verb=${1:?is make or run} folder=$(cd "${2:?is the folder for the clone}" && pwd -P)
shift 2
clone="$folder/My Projects/café"

is_root() { [ "$(id -u)" -eq 0 ]; }

# Replaces this shell with the command. The environment is new, because the caller's leads back to the checkout.
become_user() {
  local name switch=() variables=("HOME=$folder/home" "PATH=$folder/bin:/usr/local/bin:/usr/bin:/bin")
  for name in LANG TZ NODE_EXTRA_CA_CERTS SSL_CERT_FILE SSL_CERT_DIR {http,https,no}_proxy {HTTP,HTTPS,NO}_PROXY; do
    [ -z "${!name:-}" ] || variables+=("$name=${!name}")
  done
  ! is_root || switch=(setpriv "--reuid=$(id -u nobody)" "--regid=$(id -g nobody)" --clear-groups)
  umask 027
  exec ${switch[@]+"${switch[@]}"} env -i "${variables[@]}" "$@"
}

# Node.js and npm are copied, because they may be below a folder that only root can read.
copy_programs() {
  local npm program
  npm=$(node -p 'path.join(fs.realpathSync(process.argv[1]), "..", "..")' "$(command -v npm)")
  mkdir "$folder/bin"
  cp "$(node -p process.execPath)" "$folder/bin/node"
  cp -RL "$npm" "$folder/npm"
  for program in npm npx; do ln -s "../npm/bin/$program-cli.js" "$folder/bin/$program"; done
}

# Gives the user the caller's registry, and those packages of the lock file that are in the caller's cache.
copy_npm_settings() {
  mkdir "$folder/home"
  (cd "$root" && npm config get registry cafile proxy https-proxy) | grep -v '=null$' >"$folder/home/.npmrc"
  echo update-notifier=false >>"$folder/home/.npmrc"
  node -e '
    const [lockFile, from, to] = process.argv.slice(1);
    for (const { integrity = "" } of Object.values(require(lockFile).packages)) {
      const hex = Buffer.from(integrity.replace("sha512-", ""), "base64").toString("hex");
      const file = path.join("_cacache/content-v2/sha512", hex.slice(0, 2), hex.slice(2, 4), hex.slice(4));
      if (hex !== "" && fs.existsSync(path.join(from, file))) fs.cpSync(path.join(from, file), path.join(to, file));
    }' "$root/package-lock.json" "$(npm config get cache)" "$folder/home/.npm"
}

commit_checkout() {
  local git=(git "--git-dir=$folder/origin.git" "--work-tree=$root" -c core.autocrlf=false -c core.looseCompression=0)
  git init --quiet --bare "$folder/origin.git"
  "${git[@]}" add --all
  "${git[@]}" -c user.name=test -c user.email=test@localhost -c commit.gpgSign=false -c gc.auto=0 commit --quiet --no-verify --message Copy
}

case $verb in
  make)
    [ -z "$(ls -A "$folder")" ] || { echo "$folder is not empty." >&2; exit 1; }
    copy_programs
    copy_npm_settings
    commit_checkout
    ! is_root || chown -hR "$(id -u nobody):$(id -g nobody)" "$folder"
    (cd "$folder" && become_user git clone --quiet --config core.autocrlf=true origin.git "$clone")
    echo "$clone"
    ;;
  run) cd "$clone" && become_user "$@" ;;
  *) echo "The first argument is make or run, not $verb." >&2; exit 1 ;;
esac
