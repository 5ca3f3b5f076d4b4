/**
 * Five test hosts that run real programs as units. There is no systemd: each program gets a control group below
 * `system.slice`, and writes its log to a file.
 */
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { TestHosts, type FleetOptions } from '../incidents/fleet/fleet.ts';
import type { Host } from '../incidents/fleet/host.ts';
import type { Namespace } from '../incidents/fleet/namespace.ts';
import { eventually } from '../../support/eventually.ts';

export const hostAddress = (host: number): string => `198.18.0.${host}`;
/** The hub of the fleet runs no node, so its programs are outside the network. */
export const outside = 254;

export interface SiteOptions extends Pick<FleetOptions, 'product' | 'onEnd'> {
  readonly hasLogs?: boolean;
}

export class Unit {
  readonly #namespace: Namespace;
  readonly #group: string;
  readonly #log: string;
  /** Read at each start. */
  command: readonly string[];

  constructor(namespace: Namespace, group: string, log: string, command: readonly string[]) {
    this.#namespace = namespace;
    this.#group = group;
    this.#log = log;
    this.command = command;
  }

  start(): this {
    fs.mkdirSync(this.#group, { recursive: true });
    const log = fs.openSync(this.#log, 'a');
    const enter = [
      'sh',
      '-c',
      'echo $$ >"$0"; cd /; exec "$@"',
      `/proc/${process.pid}/root${this.#group}/cgroup.procs`,
    ];
    this.#namespace.spawn([...enter, ...this.command], { LANG: 'C.UTF-8' }, ['ignore', log, log]);
    fs.closeSync(log);
    return this;
  }

  kill(): Promise<void> {
    return removeGroup(this.#group);
  }

  async restart(): Promise<void> {
    await this.kill();
    this.start();
  }

  signal(signal: NodeJS.Signals): void {
    for (const pid of fs.readFileSync(join(this.#group, 'cgroup.procs'), 'utf8').match(/\d+/g) ?? [])
      process.kill(Number(pid), signal);
  }
}

export class Site {
  readonly fleet: TestHosts;
  /** Every user can read this folder. It holds the settings, the data and the logs of the programs. */
  readonly folder: string;
  readonly #groups: string;

  private constructor(fleet: TestHosts, folder: string, groups: string) {
    this.fleet = fleet;
    this.folder = folder;
    this.#groups = groups;
  }

  /** The nodes are stopped when this function returns. `watch` starts them. By default, the site ends with the test. */
  static async open(hosts = 5, { hasLogs = true, ...options }: SiteOptions = {}): Promise<Site> {
    const folder = fs.mkdtempSync(join(tmpdir(), 'starling-stack-'));
    fs.chmodSync(folder, 0o755);
    const [hierarchy = ''] = execFileSync('findmnt', ['-nt', 'cgroup2', '-o', 'TARGET'], { encoding: 'utf8' }).split(
      '\n',
    );
    const groups = fs.mkdtempSync(join(hierarchy, 'starling-stack-'));
    const onEnd = options.onEnd ?? onTestFinished;
    onEnd(async () => {
      await removeGroup(groups);
      fs.rmSync(folder, { recursive: true, force: true });
    });
    fs.writeFileSync(join(folder, 'resolv.conf'), `nameserver ${hostAddress(5)}\n`);
    const prepare = async (host: Host): Promise<void> => {
      // The usual certificate of a test lasts only for an hour.
      await host.issueCertificate({ notAfter: new Date(Date.now() + 12 * 3_600_000) });
      const notify = host.settings['STARLING_NOTIFY'];
      if (notify !== undefined) host.settings['STARLING_NOTIFY'] = `slack:${notify}`;
      fs.mkdirSync(join(groups, host.name, 'system.slice'), { recursive: true });
      // The host sees only its own control groups, so that `ss` names its units.
      await host.namespace.run(`
        echo $$ >/proc/${process.pid}/root${groups}/${host.name}/cgroup.procs
        umount -l /sys; umount -l /sys; mount -t sysfs sysfs /sys
        unshare --cgroup mount -t cgroup2 none /sys/fs/cgroup`);
    };
    // All test hosts share the CPUs of the real machine, so the load of that machine must not count as their own load.
    const settings = { STARLING_LOGS: String(hasLogs), STARLING_CONSUMERS: 'true', STARLING_COLLECTORS_OFF: 'cpu' };
    const fleet = await TestHosts.start({ ...options, hosts, settings, prepare });
    await Promise.all(fleet.hosts.map((host) => host.stop()));
    // A node expects the ports that it finds at its first start, and other ports only after a while.
    for (const { namespace, settings } of fleet.hosts)
      await namespace.run(`rm -f ${settings['STARLING_DATA_DIR']}/expectations.json`);
    const site = new Site(fleet, folder, groups);
    for (const { namespace } of fleet.hosts) await namespace.run(`mount --bind ${folder}/resolv.conf /etc/resolv.conf`);
    return site;
  }

  /** Starts the nodes with one check for each URL, and nothing else in the policy. */
  async watch(checks: Readonly<Record<string, string>>): Promise<void> {
    const policy = this.write('policy.json', JSON.stringify({ checks }));
    for (const host of this.fleet.hosts) host.settings['STARLING_POLICY'] = policy;
    await Promise.all(this.fleet.hosts.map((host) => host.start()));
  }

  namespace(host: number): Namespace {
    return host === outside ? this.fleet.hub : this.fleet.host(host).namespace;
  }

  unit(host: number, name: string, command: readonly string[]): Unit {
    const group = join(this.#groups, `host-${host}`, 'system.slice', `${name}.service`);
    return new Unit(this.namespace(host), group, join(this.folder, `${name}.host-${host}.log`), command);
  }

  /** Writes a file into the folder of the site, and returns its path. */
  write(name: string, text: string): string {
    fs.writeFileSync(join(this.folder, name), text);
    return join(this.folder, name);
  }
}

async function removeGroup(group: string): Promise<void> {
  fs.writeFileSync(join(group, 'cgroup.kill'), '1');
  const isEmpty = () => fs.readFileSync(join(group, 'cgroup.events'), 'utf8').includes('populated 0') || null;
  await eventually(`the processes of ${group} end`, isEmpty, 60_000);
  execFileSync('find', [group, '-depth', '-type', 'd', '-delete']);
}
