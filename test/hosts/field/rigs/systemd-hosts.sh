# Test hosts that boot systemd from a Debian image, and the verbs "watch" and "report" for these hosts. A rig that sources this
# file defines:
#
#   name_of N            prints the name of host N
#   all_servers          prints the unit names of the servers that the image starts by default
#   print_preparation N  prints shell commands, which run in the root folder of host N before that host boots
#   log_files            a variable with the paths of the logs that "report" saves beside the journal
source "$(dirname "${BASH_SOURCE[0]}")/hosts.sh"
starling_on_host='/opt/node /opt/starling/services/cli/bin/starling.mjs'
files=$state/files # Every host sees this folder as /mnt.

all_hosts() { ls "$state" | sed -n 's/^host-//p' | sort -n; }

# boot N SERVER...: boots systemd on host N. Of the servers in the image, only the given servers start.
boot() {
  local here=$state/host-$1 name masked unused
  name=$(name_of "$1")
  masked=$(echo systemd-{binfmt,sysctl,modules-load,random-seed,repart,firstboot}.service systemd-journald-audit.socket \
    apt-daily{,-upgrade}.timer {fstrim,e2scrub_all}.timer e2scrub_reap.service proc-sys-fs-binfmt_misc.automount \
    sys-kernel-{config,debug,tracing}.mount sys-fs-fuse-connections.mount dev-hugepages.mount console-getty.service getty.target)
  unused=$(printf '%s\n' $(all_servers) | { grep -vxF "$(printf '%s\n' "${@:2}")" || true; } | xargs)
  connect_host "$1"
  truncate -s 2G "$here/root.img"
  mkfs.ext4 -q -e remount-ro -O ^has_journal -E lazy_itable_init=1 "$here/root.img"
  cat >"$here/boot" <<END
mount -t tmpfs tmpfs /run; mount -t cgroup2 cgroup2 /sys/fs/cgroup; echo \$\$ >/sys/fs/cgroup/$run_name/$1/cgroup.procs
mount -o loop,nobarrier,noinit_itable $here/root.img $here/root; cd $here/root; mkdir usr root; mount -o bind,ro $image/usr usr
tar -c -C $image --numeric-owner --exclude var/lib/postgresql --exclude var/lib/dpkg/info bin sbin lib lib64 etc var | tar -x --numeric-owner
mkdir -p var/log/journal var/lib/dpkg/info; : >etc/resolv.conf
echo $name >etc/hostname; echo 127.0.0.1 localhost $name >etc/hosts; tr -d - </proc/sys/kernel/random/uuid >etc/machine-id
for unit in $masked; do ln -sf /dev/null etc/systemd/system/\$unit; done
for server in $unused; do rm -f etc/systemd/system/*.wants/\$server.service etc/systemd/system/*.wants/\$server.socket; done
$(print_preparation "$1")
exec env -i PATH=/usr/sbin:/usr/bin SYSTEMD_NSPAWN_API_VFS_WRITABLE=network systemd-nspawn -q --register=no --keep-unit \
  --link-journal=no --resolv-conf=off --timezone=off --console=passive --capability=CAP_NET_ADMIN --bind-ro=$product:/opt/starling \
  --bind-ro=$node:/opt/node --bind-ro=$files:/mnt -D $here/root -M $name --boot
END
  setsid -f ip netns exec "$run_name-$1" unshare --mount --uts --pid --fork --kill-child --mount-proc sh -e "$here/boot" \
    </dev/null >"$here/boot.log" 2>&1
  await has_booted "$1"
}

has_booted() {
  grep -m1 . "$groups/$1/payload/init.scope/cgroup.procs" >"$state/host-$1/init" && on "$1" 'systemctl is-active -q multi-user.target'
}

# issue_certificate NAME ISSUER EXTENSION
issue_certificate() {
  openssl req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc -keyout "$files/$1.key" -subj "/CN=$1" |
    openssl x509 -req -CA "$files/$2.crt" -CAkey "$files/$2.key" -days 90 -extfile <(echo "$3") -out "$files/$1.crt"
}

# Makes the folder $files, with a root certificate and the intermediate certificate "issuer".
create_authority() {
  mkdir -m 755 "$files"
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc -keyout "$files/root.key" -out "$files/root.crt" \
    -days 900 -subj /CN=root
  issue_certificate issuer root basicConstraints=critical,CA:TRUE
}

# The CPUs are those of the real machine, and a node with busy CPUs never calls a check slow, so the CPUs are not measured.
join_host() {
  put "$1" /etc/systemd/system/starling-node.service.d/trial.conf <<END
[Service]
Environment=STARLING_POLICY=/mnt/policy.json STARLING_CHECKS_CA_FILE=/mnt/root.crt STARLING_COLLECTORS_OFF=cpu
END
  put "$1" /etc/systemd/system/starling-gateway.service.d/trial.conf <<END
[Service]
Environment=STARLING_GATEWAY_TOKEN_SCOPE=write
END
  on "$1" "$starling_on_host join -" <"$state/host-$1/invitation"
}

watch() {
  local host
  cp "$state/policy.json" "$files"
  create_network "$subnet.1,$subnet.2"
  operator invite web-1 --page >"$state/host-1/invitation"
  for host in $(all_hosts | tail -n +2); do operator invite "$(name_of "$host")" >"$state/host-$host/invitation"; done
  in_parallel 5 join_host $(all_hosts)
}

report() {
  local host
  report_gateway "$1"
  for host in $(all_hosts); do
    on "$host" "journalctl -n 400 -o short-iso; tail -n 20 $log_files; ss -tanpi; ss -xanp" \
      >"$1/$(name_of "$host").log" 2>&1 || cp "$state/host-$host/boot.log" "$1/$(name_of "$host").log"
  done
}
