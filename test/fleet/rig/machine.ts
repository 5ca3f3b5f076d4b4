/** A made-up Debian machine: its power, its disks, its services, and the Starling node that observes them. */
import { debian } from './debian.ts';
import type { RecordedEngine } from './docker.ts';
import { FileTree } from './file-tree.ts';
import type { Fleet } from './fleet.ts';
import { Journal } from './journal.ts';
import { addKernelFiles, type TcpSocket } from './kernel-files.ts';
import type { Network } from './network.ts';
import { NodeService } from './node.ts';
import { ss, systemctl } from './programs.ts';
import { Service, type ServiceSpec } from './service.ts';
import { type Duration, epochMs, type Task, type Timeline, toMs } from './time.ts';

export interface MachineSpec {
  readonly name: string;
  readonly zone?: string;
  /** The name of the machine's Kubernetes cluster. */
  readonly cluster?: string;
  /** The name of the router behind which the machine is. A router translates addresses, and admits nothing from outside. */
  readonly router?: string;
  /** Whether the machine has a public address. If a fleet has such machines, they are its seeds. */
  readonly isPublic?: boolean;
  /** Whether the node believes that it runs in a pod. */
  readonly isPod?: boolean;
  readonly services?: readonly ServiceSpec[];
  /** Whether the node sends notifications to the chat and to the webhook of the fleet. */
  readonly isSender?: boolean;
  /** Environment variables of the node, such as `STARLING_EPHEMERAL`. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Called before the first boot. */
  readonly prepare?: (machine: Machine) => void;
}

/** A file system. A test may change its fields at any time. */
export interface Mount {
  readonly mountpoint: string;
  readonly device: string;
  readonly number: string;
  /** The default is `ext4`. */
  type?: string;
  sizeBytes: number;
  usedBytes: number;
  grownBytesPerSecond: number;
  isMounted: boolean;
  isReadOnly: boolean;
}

export const gigabyte = 2 ** 30;
const kernelMemoryBytes = 0.3 * gigabyte;

const systemServices: readonly ServiceSpec[] = [
  { name: 'systemd-journald', program: 'systemd-journal', restart: 'always' },
  { name: 'dbus', program: 'dbus-daemon', uid: 100 },
  { name: 'cron', restart: 'on-failure' },
  { name: 'ssh', program: 'sshd', ports: [22], restart: 'on-failure' },
];

export class Machine {
  readonly fleet: Fleet;
  readonly spec: MachineSpec;
  readonly name: string;
  readonly timeline: Timeline;
  readonly network: Network;
  readonly files = new FileTree(() => this.wallMs());
  readonly services = new Map<string, Service>();
  readonly node: NodeService;
  readonly mounts = new Map<string, Mount>();
  /** The programs that the node can run. A program fails by throwing or by rejecting. */
  readonly programs = new Map<string, (args: readonly string[]) => string | Promise<string>>();
  readonly journal = new Journal(this);
  /** Each function lists TCP sockets that do not listen. */
  readonly connections: (() => readonly TcpSocket[])[] = [];

  // A test may change the following fields at any time.
  /** Call `network.onChanged` after a change. */
  address: string;
  cpus = 4;
  engine: RecordedEngine | null = null;
  memoryBytes = 8 * gigabyte;
  kernel = (debian.files['/proc/sys/kernel/osrelease'] ?? '').trim();
  clockOffsetMs = 0;
  /** The share of this machine's DNS queries that get no answer, if the resolver fails only for this machine. */
  resolverLoss = 0;
  /** The rate of connections from and to this machine that are refused although all is well, as by scanners. */
  backgroundResetsPerSecond = 0;
  /** The share of the time in which processes wait for each resource. */
  readonly pressure = { cpu: 0, memory: 0, io: 0.01 };

  /** The share of the CPU time that the hypervisor withholds. */
  steal = 0;

  isOn = false;
  systemState: 'starting' | 'running' | 'stopping' = 'starting';
  bootId = '';
  readonly counters = {
    cpuSeconds: 0,
    stolenSeconds: 0,
    writtenBytes: 0,
    oomKills: 0,
    stalls: 0,
    waitedSeconds: { cpu: 0, memory: 0, io: 0 },
  };
  #bootedAtMs = 0;
  #accountedAtMs = 0;
  #lastNumber = 1_000;
  /** The pending steps of a boot or a shutdown. */
  #steps: Task[] = [];

  constructor(fleet: Fleet, spec: MachineSpec, address: string) {
    this.fleet = fleet;
    this.spec = spec;
    this.address = address;
    this.name = spec.name;
    this.timeline = fleet.timeline;
    this.network = fleet.network;
    for (const [path, target] of Object.entries(debian.links)) this.files.link(path, target);
    for (const [path, text] of Object.entries(debian.files)) this.files.write(path, text);
    for (const path of ['/run/systemd/system', '/run/systemd/units']) this.files.makeDirectory(path);
    this.files.write('/var/log/dpkg.log', '');
    addKernelFiles(this);
    fleet.traffic.attach(this);
    this.programs.set('systemctl', (args) => systemctl(this, args));
    this.programs.set('ss', (args) => ss(this, args));
    const disk = { grownBytesPerSecond: 0, isMounted: true, isReadOnly: false };
    for (const mount of [
      { mountpoint: '/', device: 'vda', number: '254:0', sizeBytes: 40 * gigabyte, usedBytes: 12 * gigabyte },
      { mountpoint: '/srv', device: 'vdb', number: '254:16', sizeBytes: 100 * gigabyte, usedBytes: 30 * gigabyte },
    ]) {
      this.mounts.set(mount.mountpoint, { ...mount, ...disk });
      this.files.makeDirectory(mount.mountpoint.replace(/\/$/, ''));
    }
    for (const service of [...systemServices, ...(spec.services ?? [])]) this.install(service);
    this.node = this.#register(new NodeService(this));
    spec.prepare?.(this);
    this.files.backdate(toMs('60d'));
  }

  service(name: string): Service {
    const service = this.services.get(name);
    if (service === undefined) throw new Error(`${this.name} has no service ${name}.`);
    return service;
  }

  /** Returns the service that accepts a client's connections to a port. */
  listenerFor(client: Machine, port: number): Service | undefined {
    return [...this.services.values()].find(
      ({ listeners, isLoopbackOnly }) => listeners.has(port) && (client === this || !isLoopbackOnly),
    );
  }

  mount(mountpoint: string): Mount {
    const mount = this.mounts.get(mountpoint);
    if (mount === undefined) throw new Error(`${this.name} has no mount ${mountpoint}.`);
    this.account();
    return mount;
  }

  /** Adds a unit, and does not start the unit. */
  install(spec: ServiceSpec): Service {
    return this.#register(new Service(this, spec));
  }

  writeUnitFiles(service: Pick<Service, 'unit' | 'spec'>): void {
    for (const path of unitFilesOf(service)) if (!this.files.has(path)) this.files.write(path, '');
  }

  uninstall(name: string): void {
    const service = this.service(name);
    service.stop();
    this.services.delete(name);
    for (const path of unitFilesOf(service)) this.files.remove(path);
  }

  /** Logs an upgrade as dpkg does. The caller restarts the services of the package. */
  upgradePackage(name: string, from: string, to: string): void {
    const time = new Date(this.wallMs()).toISOString().slice(0, 19).replace('T', ' ');
    const lines = [
      'startup archives unpack',
      `upgrade ${name}:amd64 ${from} ${to}`,
      `status unpacked ${name}:amd64 ${to}`,
      'startup packages configure',
      `configure ${name}:amd64 ${to} <none>`,
      `status installed ${name}:amd64 ${to}`,
    ];
    this.files.append('/var/log/dpkg.log', lines.map((line) => `${time} ${line}\n`).join(''));
  }

  /** Edits a file, which thereby gets another size. The caller reloads or restarts the service, and stages the effect. */
  editFile(path: string): void {
    this.files.append(path, '# edited\n');
  }

  /** Lets configuration management write the same content to some files at each of its runs. */
  manageFiles(paths: readonly string[], interval: Duration): void {
    const run = (): void => paths.forEach((path) => this.files.write(path, 'managed\n'));
    this.fleet.after(1, run);
    this.fleet.every(interval, run);
  }

  /** Switches the machine on. Its services start after `duration`. */
  boot(duration: Duration = '15s'): void {
    if (this.isOn) return;
    this.account();
    this.isOn = true;
    this.systemState = 'starting';
    this.#bootedAtMs = this.timeline.nowMs;
    this.bootId = this.randomHex(32).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
    Object.assign(this.counters, { cpuSeconds: 0, stolenSeconds: 0, writtenBytes: 0, oomKills: 0, stalls: 0 });
    this.counters.waitedSeconds = { cpu: 0, memory: 0, io: 0 };
    this.#step(duration, () => {
      for (const service of this.services.values()) if ((service.spec.startedBy ?? 'boot') === 'boot') service.start();
      this.#step('3s', () => (this.systemState = 'running'));
    });
  }

  /** Stops all services in order, and switches the machine off 5 s later. */
  shutDown(onOff: () => void = () => undefined): void {
    this.systemState = 'stopping';
    for (const service of [...this.services.values()].reverse()) service.stop();
    this.#step('5s', () => {
      this.cutPower();
      onOff();
    });
  }

  /** Shuts the machine down, and boots it after `downtime`. */
  reboot(downtime: Duration = '20s'): void {
    this.shutDown(() => this.#step(downtime, () => this.boot()));
  }

  cutPower(): void {
    for (const step of this.#steps.splice(0)) step.cancel();
    for (const service of this.services.values()) service.reset();
    this.isOn = false;
    this.network.onChanged();
  }

  wallMs(): number {
    return epochMs + this.timeline.nowMs + this.clockOffsetMs;
  }

  uptimeMs(): number {
    return this.timeline.nowMs - this.#bootedAtMs;
  }

  get usedMemoryBytes(): number {
    let bytes = kernelMemoryBytes;
    for (const service of this.services.values()) bytes += service.residentBytes;
    return bytes;
  }

  get busyCpus(): number {
    let cpus = 0;
    for (const service of this.services.values()) if (service.process !== null) cpus += service.cpu;
    return cpus;
  }

  /** Brings the counters up to the present. Each read of a counter calls this function. */
  account(): void {
    const seconds = (this.timeline.nowMs - this.#accountedAtMs) / 1_000;
    this.#accountedAtMs = this.timeline.nowMs;
    if (seconds === 0 || !this.isOn) return;
    const { counters } = this;
    counters.stolenSeconds += this.steal * this.cpus * seconds;
    const cpuShare = Math.min(1, ((1 - this.steal) * this.cpus) / this.busyCpus);
    for (const { process, usage, cpu, writtenBytesPerSecond, leakedBytesPerSecond } of this.services.values()) {
      if (process === null) continue;
      for (const total of [usage, counters]) {
        total.cpuSeconds += cpu * cpuShare * seconds;
        total.writtenBytes += writtenBytesPerSecond * seconds;
      }
      usage.leakedBytes += leakedBytesPerSecond * seconds;
    }
    for (const resource of ['cpu', 'memory', 'io'] as const)
      counters.waitedSeconds[resource] += this.pressure[resource] * seconds;
    for (const mount of this.mounts.values())
      mount.usedBytes = Math.min(mount.sizeBytes, mount.usedBytes + mount.grownBytesPerSecond * seconds);
  }

  /** Returns a new process id or socket inode. */
  nextNumber(): number {
    return ++this.#lastNumber;
  }

  randomHex(digits: number): string {
    return Array.from({ length: digits }, () => Math.floor(16 * this.network.random()).toString(16)).join('');
  }

  #register<Kind extends Service>(service: Kind): Kind {
    this.services.set(service.spec.name, service);
    this.writeUnitFiles(service);
    return service;
  }

  #step(delay: Duration, work: () => unknown): void {
    this.#steps.push(this.timeline.after(delay, work));
  }
}

function unitFilesOf({
  unit,
  spec: { name, startedBy = 'boot', lacksUnit },
}: Pick<Service, 'unit' | 'spec'>): string[] {
  if (lacksUnit === true) return [];
  return {
    boot: [`/lib/systemd/system/${unit}`, `/etc/systemd/system/multi-user.target.wants/${unit}`],
    timer: [`/lib/systemd/system/${unit}`, `/lib/systemd/system/${name}.timer`],
    transient: [`/run/systemd/transient/${unit}`],
  }[startedBy];
}
