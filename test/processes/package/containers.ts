/**
 * Machines with a real systemd and sshd, as containers on a bridge. All of it lives in one network and mount namespace and in one
 * scratch folder, so nothing is installed on this machine, and no packet leaves it.
 */
import { type ChildProcess, execFile } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Namespace } from '../../hosts/incidents/fleet/namespace.ts';
import { eventually } from '../../support/eventually.ts';

export interface Result {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

const debianPackages = 'systemd systemd-container openssh-server openssh-client libfaketime';
const bootMs = 120_000;
const path = '/usr/sbin:/usr/bin:/sbin:/bin';
const execute = promisify(execFile);

/** Unpacks the Debian packages that this machine lacks, without installing them. */
const downloadTools = `
  mkdir -p lists/partial archives/partial tools/usr/lib tools/usr/bin tools/usr/sbin
  apt="apt-get -qq -o Dir::State::Lists=$PWD/lists -o Dir::Cache=$PWD -o Dir::Cache::archives=$PWD/archives -o Debug::NoLocking=1 -o APT::Sandbox::User=root"
  $apt update
  $apt install -y --download-only --no-install-recommends ${debianPackages}
  for folder in bin sbin lib; do ln -s usr/$folder tools/$folder; done
  find archives -name '*.deb' | while read -r deb; do dpkg-deb --fsys-tarfile "$deb" | tar -x --keep-directory-symlink -C tools; done`;

/** A root with the /usr of this machine, but without its Node.js and its services. */
const makeRoot = `
  mkdir -p upper work root/usr root/etc/ssh root/etc/systemd/system/multi-user.target.wants root/root/.ssh root/var/lib/dpkg/info
  mount -t overlay overlay -o lowerdir=/usr,upperdir=$PWD/upper,workdir=$PWD/work root/usr
  cd root
  for folder in bin sbin lib lib64; do ln -s usr/$folder $folder; done
  rm -rf usr/bin/node usr/sbin/policy-rc.d usr/lib/systemd/system/multi-user.target.wants usr/lib/systemd/system/timers.target.wants
  printf 'root:*:0:0::/root:/bin/sh\\nsshd:*:100:100::/run/sshd:/usr/sbin/nologin\\n' >etc/passwd
  printf 'root:x:0:\\nsshd:x:100:\\n' >etc/group
  tr -d - </proc/sys/kernel/random/uuid >etc/machine-id
  cp /usr/lib/os-release ../../hosts etc
  cp /var/lib/dpkg/status var/lib/dpkg
  echo 1 >var/lib/dpkg/info/format
  cp ../../host-key etc/ssh/ssh_host_ed25519_key
  cp ../../user-key root/.ssh/id_ed25519
  cp ../../user-key.pub root/.ssh/authorized_keys
  echo "* $(cat ../../host-key.pub)" >root/.ssh/known_hosts
  echo 'PasswordAuthentication no' >etc/ssh/sshd_config
  printf '[Service]\\nRuntimeDirectory=sshd\\nExecStart=/usr/sbin/sshd -D\\n' >etc/systemd/system/test-sshd.service
  ln -s ../test-sshd.service etc/systemd/system/multi-user.target.wants`;

export class Containers {
  readonly #hub: Namespace;
  readonly #folder: string;
  /** Below that of this process. systemd-nspawn needs one for each container. */
  readonly #cgroup: string;
  readonly #running = new Map<string, { readonly child: ChildProcess; readonly init: string }>();

  private constructor(hub: Namespace, folder: string) {
    const own = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1] ?? '';
    this.#hub = hub;
    this.#folder = folder;
    this.#cgroup = join('/sys/fs/cgroup', own, `starling-test-${process.pid}`);
  }

  /** Each machine sees `shared` as /mnt, and the others by their names. */
  static async start(folder: string, shared: string, names: readonly string[]): Promise<Containers> {
    mkdirSync(folder, { recursive: true });
    await execute('sh', ['-ec', downloadTools], { cwd: folder });
    const containers = new Containers(await Namespace.open(), folder);
    const addressOf = (name: string) => `10.78.0.${names.indexOf(name) + 1}`;
    try {
      await containers.#hub.run(`
        cd ${folder}
        mount -t overlay overlay -o lowerdir=$PWD/tools/usr:/usr /usr
        mount -t tmpfs tmpfs /run
        mount -t cgroup2 cgroup2 /sys/fs/cgroup
        ip link add hub type bridge
        ip link set hub up
        for key in host-key user-key; do ssh-keygen -q -t ed25519 -N '' -f $key; done
        printf '127.0.0.1 localhost\\n${names.map((name) => `${addressOf(name)} ${name}\\n`).join('')}' >hosts`);
      await Promise.all(names.map((name) => containers.#boot(name, addressOf(name), shared)));
      return containers;
    } catch (error) {
      await containers.stop();
      throw error;
    }
  }

  /** Runs a shell script as root on that machine. */
  async try(name: string, script: string): Promise<Result> {
    const args = ['--target', this.#running.get(name)?.init ?? '', '--all', 'sh', '-ec', `cd; ${script}`];
    return execute('nsenter', args, { env: { PATH: path, HOME: '/root' } }).then(
      (output) => ({ ...output, code: 0 }),
      ({ code, stdout, stderr }: Result) => ({ code, stdout, stderr }),
    );
  }

  /** Returns the output. Rejects if the script fails. */
  async run(name: string, script: string): Promise<string> {
    const { code, stdout, stderr } = await this.try(name, script);
    if (code !== 0) throw new Error(`${name}: ${script}: exit code ${code}\n${stdout}${stderr.slice(-2_000)}`);
    return stdout;
  }

  /** The path by which the test reaches the files of that machine. */
  rootOf(name: string): string {
    return `/proc/${this.#running.get(name)?.init}/root`;
  }

  async stop(): Promise<void> {
    for (const { child } of this.#running.values()) child.kill('SIGKILL');
    const remove = `[ ! -d ${this.#cgroup} ] || find ${this.#cgroup} -depth -type d -delete`;
    await eventually('the containers end', () => this.#hub.run(remove).catch(() => null), bootMs);
    await this.#hub.close();
  }

  async #boot(name: string, address: string, shared: string): Promise<void> {
    const [folder, cgroup] = [join(this.#folder, name), join(this.#cgroup, name)];
    await this.#hub.run(`mkdir -p ${folder} ${cgroup}; cd ${folder}; ${makeRoot}`);
    const flags = `--register=no --keep-unit --link-journal=no --resolv-conf=off --timezone=off --console=passive --tmpfs=/usr/local`;
    const nspawn = `systemd-nspawn --quiet ${flags} --network-bridge=hub --bind-ro=${shared}:/mnt -D ${folder}/root -M ${name} --boot`;
    // A container would outlive a killed systemd-nspawn, but not the first process of the namespace around it.
    const confined = `unshare --pid --kill-child --mount-proc sh -ec 'echo $$ >${cgroup}/cgroup.procs; exec ${nspawn}'`;
    const child = this.#hub.spawn(['sh', '-ec', `exec ${confined}`]);
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream?.on('data', (text: Buffer) => (output += text.toString()));
    this.#running.set(name, { child, init: '' });
    const findInit = () => this.#hub.run(`grep -m1 . ${cgroup}/payload/init.scope/cgroup.procs`).catch(() => null);
    const init = await eventually(() => `${name} boots: ${output}`, findInit, bootMs, 200);
    this.#running.set(name, { child, init: init.trim() });
    const isUp = async () => (await this.try(name, 'systemctl is-active test-sshd')).code === 0;
    await eventually(`${name} runs sshd`, isUp, bootMs, 200);
    await this.run(name, `ip address add ${address}/24 dev host0; ip link set host0 up`);
  }
}
