/** A test host: a real node with its own network, boot id, uptime and a small disk. */
import type { ChildProcess } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { nodeProgram, writeLeaf } from '../../../processes/integration/node-process.ts';
import type { LeafOptions, TestAuthority } from '../../../support/authority.ts';
import { eventually } from '../../../support/eventually.ts';
import { Namespace, nextEvent } from './namespace.ts';

export interface HostOptions {
  readonly name: string;
  readonly address: string;
  readonly zone: string;
  /** For its certificate and the image of its disk. */
  readonly folder: string;
  readonly settings: Readonly<Record<string, string>>;
  readonly authority: TestAuthority;
  /** The namespace with the bridge. */
  readonly hub: Namespace;
}

/** Where the host mounts its disk of 64 MB, which holds the data directory and the text files. */
export const diskPath = '/srv';

export class Host {
  readonly name: string;
  readonly address: string;
  readonly zone: string;
  /** Its interface is `eth0`; the other end of the link, in the hub, has the name of the host. */
  readonly namespace: Namespace;
  /** Read at each start. */
  readonly settings: Record<string, string>;
  /** The program of its node, read at each start. */
  script = nodeProgram;
  /** The log of all its starts. */
  output = '';
  readonly #options: HostOptions;
  #process: { readonly wrapper: ChildProcess; readonly pid: number } | null = null;
  /** The uptime of the real machine at which this host booted, seconds. */
  #bootedAt = 0;

  private constructor(options: HostOptions, namespace: Namespace) {
    const { name, address, zone, folder } = (this.#options = options);
    [this.name, this.address, this.zone, this.namespace] = [name, address, zone, namespace];
    this.settings = {
      STARLING_NAME: name,
      STARLING_LABELS: `zone=${zone}`,
      STARLING_LISTEN: `${address}:9740`,
      STARLING_API_LISTEN: `${address}:9741`,
      STARLING_METRICS_LISTEN: `${address}:9742`,
      STARLING_DATA_DIR: `${diskPath}/starling`,
      STARLING_TEXTFILES: `${diskPath}/metrics`,
      STARLING_CERTIFICATE_DIR: folder,
      // All hosts see the packages and units of the real machine, whose changes would appear in their findings.
      STARLING_CHANGES: 'false',
      ...options.settings,
    };
  }

  /** The host is up, but its node does not run yet. */
  static async open(options: HostOptions): Promise<Host> {
    const { name, address, folder, hub } = options;
    const host = new Host(options, await Namespace.open());
    mkdirSync(folder);
    writeFileSync(join(folder, 'boot_id'), `${randomUUID()}\n`);
    await host.issueCertificate();
    await hub.run(`
      ip link add ${name} type veth peer name eth0 netns ${host.namespace.pid}
      ip link set ${name} master bridge0 up`);
    // With one segment in each packet, loss and size limits act as on a wire.
    await host.namespace.run(`
      ip address add ${address}/24 dev eth0
      ip link set eth0 gso_max_segs 1 up
      mount --bind '${folder}/boot_id' /proc/sys/kernel/random/boot_id
      mkfs.ext4 -q -m 0 '${folder}/disk' 64M
      mount -o loop '${folder}/disk' ${diskPath}
      mkdir ${diskPath}/metrics`);
    return host;
  }

  /** Of its node; null while that does not run. */
  get pid(): number | null {
    return this.#process?.pid ?? null;
  }

  /** The path by which the test reaches a file of this host, such as `/srv/metrics/backup.prom`. */
  pathOf(file: string): string {
    return `/proc/${this.namespace.pid}/root${file}`;
  }

  /** Replaces the certificate. A running node notices it. */
  async issueCertificate(options?: LeafOptions): Promise<void> {
    const { authority, folder } = this.#options;
    writeLeaf(folder, await authority.issue([`spiffe://starling/leaf/${this.name}`], options));
  }

  /** Starts the node, without waiting until it is ready. */
  async start(): Promise<void> {
    if (this.#process !== null) throw new Error(`${this.name} runs already`);
    const wrapper = this.namespace.spawn(
      ['unshare', '--time', `--boottime=-${this.#bootedAt}`, '--kill-child', process.execPath, this.script],
      { NODE_ENV: 'production', ...this.settings },
    );
    for (const stream of [wrapper.stdout, wrapper.stderr])
      stream?.setEncoding('utf8').on('data', (text: string) => (this.output += text));
    // `unshare` passes no signals on to its child.
    const children = `/proc/${wrapper.pid}/task/${wrapper.pid}/children`;
    const pid = await eventually(`${this.name} starts`, () => Number(readFileSync(children, 'utf8')) || null, 30_000);
    this.#process = { wrapper, pid };
    wrapper.once('exit', () => (this.#process = null));
  }

  /** Stops the node as a service manager does. */
  stop(): Promise<void> {
    return this.#end('SIGTERM');
  }

  crash(): Promise<void> {
    return this.#end('SIGKILL');
  }

  /** The link goes down first, so that peers get not even a reset. */
  async powerOff(): Promise<void> {
    await this.#options.hub.run(`ip link set ${this.name} down`);
    await this.crash();
  }

  /** Starts the node with a new boot id and an uptime of 0. */
  async boot(): Promise<void> {
    writeFileSync(join(this.#options.folder, 'boot_id'), `${randomUUID()}\n`);
    this.#bootedAt = Math.floor(uptime());
    await this.#options.hub.run(`ip link set ${this.name} up`);
    await this.start();
  }

  /** Leaves no free block on the disk. */
  async fillDisk(): Promise<void> {
    await this.namespace.run(`cat /dev/zero >${diskPath}/filler 2>/dev/null || sync -f ${diskPath}`);
  }

  async emptyDisk(): Promise<void> {
    await this.namespace.run(`rm ${diskPath}/filler; sync -f ${diskPath}`);
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    if (this.#process === null) return;
    const { wrapper, pid } = this.#process;
    process.kill(pid, signal);
    await nextEvent(wrapper, 'exit').catch(() => {
      throw new Error(`${this.name} has not exited after ${signal}. Its log ends with: ${this.output.slice(-500)}`);
    });
  }
}
