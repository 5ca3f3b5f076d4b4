/**
 * A fake machine with systemd for tests. The port and mount monitor runs on it with the default rules, in virtual time.
 */
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { ConditionMonitor } from '../../core/rules/condition-monitor.ts';
import { ruleOf } from '../../core/rules/overflow.ts';
import { defaultRules } from '../../core/rules/rules.ts';
import type { Reading } from '@starling/telemetry/feature';
import type { DnsResult } from '../../platform/probes/dns.ts';
import type { Machine } from '../../machine/machine.ts';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import { systemError } from '../../../../telemetry/src/machine/memory-host.fixture.ts';
import { formatState, parseState } from '../../../../telemetry/src/feature/state.ts';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { ResolverObserver } from './resolvers.ts';
import { ExpectationMonitor } from './monitor.ts';
import { expectationKinds } from './record.ts';
import { expectationsFile, type StoredExpectations } from './stored.ts';
import type { UnitProperties } from '../../machine/systemd.ts';

export interface Socket {
  readonly cgroup?: string;
  readonly program?: string;
  readonly isLoopback?: boolean;
  readonly uid?: number;
  /** The source ports of the connections that wait to be accepted. */
  readonly waiting?: readonly number[];
}

const hex = (value: number, digits: number): string => value.toString(16).toUpperCase().padStart(digits, '0');
const stepMs = 10_000;
export const defaultRoute = 'Iface\tDestination\neth0\t00000000\t0100000A\t0003\t0\t0\t100\t00000000\t0\t0\t0\n';

export class MadeUpMachine {
  readonly files = new Map([
    ['/proc/sys/kernel/random/boot_id', 'boot-0'],
    ['/proc/net/route', defaultRoute],
    ['/etc/resolv.conf', 'nameserver 192.0.2.53\n'],
    ['/etc/passwd', 'root:x:0:0::/root:/bin/sh\n'],
    ['/etc/fstab', ''],
  ]);
  readonly links = new Map<string, string>();
  /** The fake machine's mounts: for each mount point, its line of /proc/self/mountinfo without the first two ids. */
  readonly mounts = new Map([['/', '8:1 / / rw - ext4 /dev/sda1 rw']]);
  readonly brokenMounts = new Set<string>();
  readonly units = new Map<string, UnitProperties>();
  readonly ports = new Map<number, Socket & { readonly inode: number }>();
  /**
   * A log of alerts: the text of each alert that fired, and `Resolved: <id>` for each alert that ended. A finding that
   * sends no notification begins with `Shown: `.
   */
  readonly messages: string[] = [];
  /** The programs that time out, and the files that cannot be read. */
  readonly failing = new Set<string>();
  systemState = 'running';
  showsOwners = true;
  dns: DnsResult = { ok: true };
  dnsQueries = 0;
  programRuns = 0;
  nowMs = 0;
  monitor!: ExpectationMonitor;
  #conditions: ConditionMonitor | undefined;
  #saved: StoredExpectations | null = null;
  #nextScanMs = 0;
  #counter = 0;
  #unitsChangedAt = 0;
  #onUnitLinkChange: (name: string) => void = () => undefined;

  listen(port: number, socket: Socket = {}): void {
    this.ports.set(port, { inode: this.ports.get(port)?.inode ?? ++this.#counter, ...socket });
  }

  mount(path: string, { device = '8:17', type = 'xfs' } = {}): void {
    this.mounts.set(path, `${device} / ${path} rw - ${type} none rw`);
  }

  startUnit(unit: string, ports: readonly number[], properties: UnitProperties = {}): void {
    this.units.set(unit, {
      ActiveState: 'active',
      ActiveEnterTimestampMonotonic: String(this.nowMs * 1_000),
      ...properties,
    });
    this.#unitsChangedAt = ++this.#counter;
    this.links.set(`/run/systemd/units/invocation:${unit}`, String(this.#counter));
    for (const port of ports) this.listen(port, { cgroup: `/system.slice/${unit}` });
    this.#onUnitLinkChange(`invocation:${unit}`);
  }

  endUnit(unit: string, properties: UnitProperties = { ActiveState: 'inactive' }): void {
    this.units.set(unit, properties);
    this.#unitsChangedAt = ++this.#counter;
    this.links.delete(`/run/systemd/units/invocation:${unit}`);
    for (const [port, { cgroup }] of this.ports) if (cgroup === `/system.slice/${unit}`) this.ports.delete(port);
    this.#onUnitLinkChange(`invocation:${unit}`);
  }

  /** Starts the node, or restarts it with its saved state. */
  startNode(): void {
    if (this.#conditions !== undefined)
      this.#saved = parseState(
        expectationsFile,
        formatState(expectationsFile, { ...this.monitor.save(), retirements: [] }),
      );
    this.#nextScanMs = 0;
    const machine = this.#open();
    this.monitor = new ExpectationMonitor(
      {
        machine,
        kinds: expectationKinds,
        saved: this.#saved,
        showsOwners: this.showsOwners,
        isRuleOn: () => true,
        resolvers: new ResolverObserver({
          machine: { ...machine, cluster: () => null },
          clock: { now: () => ({ monotonicMs: this.nowMs, wallMs: this.nowMs }) },
          scheduler: new VirtualTime().scheduler,
          publish: () => undefined,
          probes: {
            queryDns: async () => {
              this.dnsQueries += 1;
              return this.dns;
            },
          },
        }),
      },
      this.nowMs,
    );
    this.#conditions = new ConditionMonitor(defaultRules, {
      saved: this.#conditions?.save() ?? null,
    });
  }

  /** Simulates a reboot, after which no unit runs and no port is open. */
  reboot(): void {
    for (const unit of this.units.keys()) this.endUnit(unit);
    this.ports.clear();
    this.files.set('/proc/sys/kernel/random/boot_id', `boot-${++this.#counter}`);
    this.startNode();
  }

  /**
   * Advances virtual time, and returns the alerts that fired or resolved meanwhile. `eachStep` is called every 10 s.
   */
  async run(seconds: number, eachStep?: (step: number) => void): Promise<string[]> {
    const before = this.messages.length;
    for (let step = 0; step < (seconds * 1_000) / stepMs; step++) {
      eachStep?.(step);
      const readings = [...this.#failedUnits(), ...this.monitor.readings(this.nowMs)];
      const changes = this.#conditions?.update(readings, true, {
        monotonicMs: this.nowMs,
        wallMs: 1.8e12 + this.nowMs,
      });
      this.messages.push(
        ...(changes?.begun.map(({ id, text }) => (kindOf(ruleOf({ id })).isQuiet ? `Shown: ${text}` : text)) ?? []),
        ...(changes?.ended.map(({ id }) => `Resolved: ${id}`) ?? []),
      );
      if (this.nowMs >= this.#nextScanMs) {
        await this.monitor.scan(this.nowMs);
        this.#nextScanMs = this.nowMs + (this.monitor.isHurried ? 10_000 : 30_000);
      }
      this.nowMs += stepMs;
    }
    return this.messages.slice(before);
  }

  #failedUnits(): Reading[] {
    const failed = [...this.units].filter(([, { ActiveState }]) => ActiveState === 'failed');
    return failed.map(([unit]) => ({
      metric: { name: 'starling.systemd.unit_failed', attributes: { unit }, unit: '', type: 'gauge', exponent: 0 },
      value: 1,
    }));
  }

  #read(path: string): string | null {
    if (this.failing.has(path)) throw systemError('EMFILE');
    if (path === '/proc/self/mountinfo') return [...this.mounts.values()].map((line) => `1 1 ${line}\n`).join('');
    if (path !== '/proc/net/tcp') return this.files.get(path) ?? null;
    const line = (local: string, peer: string, state: string, queue: number, inode: number, uid = 0): string =>
      `   0: ${local} ${peer} ${state} 00000000:${hex(queue, 8)} 00:00000000 00000000     ${uid}        0 ${inode} 1 0\n`;
    const listeners = [...this.ports].map(([port, { isLoopback, waiting = [], inode, uid }]) =>
      line(
        `${isLoopback === true ? '0100007F' : '00000000'}:${hex(port, 4)}`,
        '00000000:0000',
        '0A',
        waiting.length,
        inode,
        uid,
      ),
    );
    const connections = [...this.ports].flatMap(([port, { waiting = [] }]) =>
      waiting.map((peer) => line(`0100000A:${hex(port, 4)}`, `0200000A:${hex(peer, 4)}`, '01', 0, 0)),
    );
    return ['  sl  local_address rem_address   st\n', ...listeners, ...connections].join('');
  }

  #run(program: string, args: readonly string[]): string {
    this.programRuns += 1;
    if (this.failing.has(program)) throw new Error('no answer');
    if (program === 'ss') {
      const lines = [...this.ports.values()].map(({ program: name, inode, cgroup }) =>
        ['tcp LISTEN', name && `users:(("${name}",pid=1,fd=3))`, `ino:${inode}`, cgroup && `cgroup:${cgroup}`].join(
          ' ',
        ),
      );
      return lines.join('\n');
    }
    if (args.includes('--property=SystemState')) return `SystemState=${this.systemState}\n`;
    if (args[0] === 'list-sockets') return '';
    if (args[0] === 'list-units')
      return [...this.units]
        .map(([unit, { ActiveState, SubState }]) =>
          SubState === 'auto-restart' || ActiveState === 'failed'
            ? `${unit} loaded ${ActiveState} ${SubState} X\n`
            : '',
        )
        .join('');
    const blocks = args
      .slice(args.indexOf('--') + 1)
      .map((unit) => Object.entries({ Id: unit, ...this.units.get(unit) }));
    return blocks.map((block) => block.map(([name, value]) => `${name}=${value}\n`).join('')).join('\n');
  }

  #open(): Machine {
    const host = Object.assign(new MemoryHost(), {
      files: this.files,
      links: this.links,
      read: (path: string) => this.#read(path) ?? '',
      watch: (_path: string, onChange: (name: string) => void) => void (this.#onUnitLinkChange = onChange),
      statAsync: (path: string) => Promise.reject(systemError(this.brokenMounts.has(path) ? 'EIO' : 'EACCES')),
      run: async (program: string, args: readonly string[]) => this.#run(program, args),
    });
    Object.defineProperty(host.time, 'monotonicMs', { get: () => this.nowMs });
    const changedAt = (): number => this.#unitsChangedAt;
    host.statuses.set('/run/systemd/system', {}).set('/run/systemd/units', {
      get mtimeMs() {
        return changedAt();
      },
    });
    return host.open();
  }
}
