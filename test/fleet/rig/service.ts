/** A made-up systemd service. It shows in the units, control groups, processes and sockets of its machine. */
import { debian, withValues } from './debian.ts';
import type { Machine } from './machine.ts';
import { type Duration, VirtualProcess } from './time.ts';
import type { ConnectionStyle } from './traffic.ts';

export interface ServiceSpec {
  /** The unit's name without `.service`. */
  readonly name: string;
  readonly program?: string;
  readonly uid?: number;
  readonly ports?: readonly number[];
  /** The path of a listening Unix socket. */
  readonly socket?: string;
  /** The names of the services of the same machine that each request needs, through their Unix sockets. */
  readonly callsLocally?: readonly string[];
  /** Servers that each request needs, such as `db-1:6379`. */
  readonly calls?: readonly string[];
  /** Servers of which each request needs only one. */
  readonly balances?: readonly string[];
  /** Servers that each request tries in order, until one of them answers well. */
  readonly fallbacks?: readonly string[];
  /** Servers that the service uses, but that no request needs: a cache, or the target of a health checker or exporter. */
  readonly polls?: readonly string[];
  /** The mount point that each request writes to. Requests fail while that file system is full. */
  readonly writesTo?: string;
  /** If true, the program runs in a login session, and systemd has no service for the program. */
  readonly lacksUnit?: boolean;
  /** The default is `pooled` for `calls`, and `closed-by-server` for all other servers. */
  readonly connections?: ConnectionStyle;
  readonly restart?: 'no' | 'on-failure' | 'always';
  readonly restartDelay?: Duration;
  /** The time from the start of the process until the ports are open. */
  readonly startup?: Duration;
  /** The exit code after SIGTERM. A JVM exits with 143, and systemd then marks the unit as failed. */
  readonly stopExitCode?: number;
  /** `timer`: a timer starts the unit. `transient`: `systemd-run` does. Neither kind starts at boot. */
  readonly startedBy?: 'boot' | 'timer' | 'transient';
  readonly memoryBytes?: number;
  /** In cores. */
  readonly cpu?: number;
  /** The time that the service itself needs for a request. */
  readonly responseMs?: number;
  /** A folder such as `/srv/shop`. The unit's `WorkingDirectory` is its link `current`, which points to `releases/1`. */
  readonly releases?: string;
}

export type UnitState = 'inactive' | 'active' | 'auto-restart' | 'failed';

export class Service {
  readonly machine: Machine;
  readonly spec: ServiceSpec;
  readonly unit: string;
  readonly group: string;
  state: UnitState = 'inactive';
  /** The socket inode of each open port. */
  readonly listeners = new Map<number, number>();
  /** Timers of the present run. Null while the service does not run. */
  process: VirtualProcess | null = null;
  pid = 0;

  // A test may change the following fields at any time.
  ports: readonly number[];
  calls: readonly string[];
  balances: readonly string[];
  fallbacks: readonly string[];
  polls: readonly string[];
  memoryBytes: number;
  cpu: number;
  responseMs: number;
  writtenBytesPerSecond = 0;
  /** The memory that the process leaks. A restart frees that memory. */
  leakedBytesPerSecond = 0;
  /** The share of requests that get the status 500. */
  failureShare = 0;
  /** If true, the kernel accepts connections, but the process never answers. */
  isHung = false;
  /** If true, the process reads each request but never answers, as a database does while a table is locked. */
  isBlocked = false;
  isLoopbackOnly = false;
  /** The number of connections that wait to be accepted. */
  acceptQueue = 0;
  /** If set, each run exits with 1 after this time, as with a bad configuration. */
  crashesAfter: Duration | null = null;
  /** The validity of the TLS certificate, as Unix times. */
  certificate: { readonly notBeforeMs: number; readonly notAfterMs: number } | null = null;
  /** Properties that `systemctl show` prints besides the computed ones. */
  readonly properties: Record<string, string | number> = {};

  readonly usage = { cpuSeconds: 0, writtenBytes: 0, leakedBytes: 0, oomKills: 0 };
  #run = 0;
  #release = 0;

  constructor(machine: Machine, spec: ServiceSpec) {
    this.machine = machine;
    this.spec = spec;
    this.unit = `${spec.name}.service`;
    const template = /^(.+)@/.exec(spec.name)?.[1];
    this.group =
      spec.lacksUnit === true
        ? `/user.slice/user-${this.uid}.slice/session-${machine.nextNumber()}.scope`
        : `/system.slice/${template === undefined ? '' : `system-${template}.slice/`}${this.unit}`;
    this.ports = spec.ports ?? [];
    this.calls = spec.calls ?? [];
    this.balances = spec.balances ?? [];
    this.fallbacks = spec.fallbacks ?? [];
    this.polls = spec.polls ?? [];
    this.memoryBytes = spec.memoryBytes ?? 8e6;
    this.cpu = spec.cpu ?? 0.001;
    this.responseMs = spec.responseMs ?? 2;
    this.reset();
    if (spec.releases !== undefined) this.switchRelease();
  }

  get uid(): number {
    return this.spec.uid ?? 0;
  }

  /** The services that this service calls through Unix sockets. */
  get localServers(): Service[] {
    return (this.spec.callsLocally ?? []).map((name) => this.machine.service(name));
  }

  get residentBytes(): number {
    return this.process === null ? 0 : this.memoryBytes + this.usage.leakedBytes;
  }

  /** Whether the file system that the service writes to is full. */
  get lacksSpace(): boolean {
    if (this.spec.writesTo === undefined) return false;
    const { usedBytes, sizeBytes } = this.machine.mount(this.spec.writesTo);
    return usedBytes >= sizeBytes;
  }

  writeLog(line: string): void {
    this.machine.journal.write(this.unit, line);
  }

  /** Does what `systemctl start` does. */
  start(): void {
    if (this.state !== 'active' && this.machine.isOn) this.#launch(0);
  }

  /** Does what `systemctl stop` does. */
  stop(): void {
    const code = this.spec.stopExitCode ?? 0;
    if (this.state === 'active') this.#end(code === 0 ? 'success' : 'exit-code', code, false);
    else if (this.state === 'auto-restart') this.state = 'inactive';
  }

  restart(): void {
    this.stop();
    this.start();
  }

  /** Does what `systemctl reload` does. */
  reload(): void {
    const time = new Date(this.machine.wallMs()).toISOString().slice(0, 19).replace('T', ' ');
    this.properties['ExecReload'] =
      `{ path=/bin/kill ; argv[]=/bin/kill -HUP $MAINPID ; ignore_errors=no ; start_time=[Mon ${time} UTC] ; stop_time=[Mon ${time} UTC] ; pid=154 ; code=exited ; status=0 }`;
  }

  /** Unpacks the next release, and points the link `current` to it. The caller restarts the service. */
  switchRelease(suffix = ''): void {
    const { machine, spec } = this;
    const release = `releases/${++this.#release}${suffix}`;
    for (const file of ['main.js', 'lib/cart.js']) machine.files.write(`${spec.releases}/${release}/${file}`, '');
    machine.files.link(`${spec.releases}/current`, release);
    this.properties['WorkingDirectory'] = `${spec.releases}/current`;
  }

  /** Ends the process with SIGKILL. systemd restarts the service if `restart` says so. */
  kill(): void {
    this.#end('signal', 9, true);
  }

  /** Lets the kernel kill the process because the machine has no memory left. */
  killForMemory(): void {
    this.machine.counters.stalls += 40;
    this.#killByKernel();
  }

  #killByKernel(): void {
    this.usage.oomKills += 1;
    this.machine.counters.oomKills += 1;
    this.#end('oom-kill', 9, true);
  }

  /** Lets the kernel kill the process at the unit's `MemoryMax`. */
  killAtMemoryLimit(limitBytes: number): void {
    this.properties['MemoryMax'] = limitBytes;
    this.#killByKernel();
  }

  /** Lets the process exit by itself. */
  exit(code: number): void {
    this.#end(code === 0 ? 'success' : 'exit-code', code, true);
  }

  /** Forgets the unit's state, as a reboot or `systemctl reset-failed` does. */
  reset(): void {
    this.#end('success', 0, false);
    this.state = 'inactive';
    const times = { ActiveEnterTimestampMonotonic: 0, InactiveEnterTimestampMonotonic: 0 };
    Object.assign(this.properties, { Result: 'success', NRestarts: 0, ExecMainCode: 0, ExecMainStatus: 0 }, times);
  }

  #launch(restarts: number): void {
    const { machine, spec } = this;
    machine.account();
    const process = new VirtualProcess(machine.timeline, () => machine.wallMs());
    this.process = process;
    this.state = 'active';
    this.pid = machine.nextNumber();
    this.#run += 1;
    Object.assign(this.usage, { cpuSeconds: 0, writtenBytes: 0, leakedBytes: 0, oomKills: 0 });
    Object.assign(this.properties, { Result: 'success', NRestarts: restarts, ExecMainCode: 0, ExecMainStatus: 0 });
    this.properties['ActiveEnterTimestampMonotonic'] = machine.uptimeMs() * 1_000;
    this.properties['InactiveExitTimestampMonotonic'] = machine.uptimeMs() * 1_000;
    this.#addFiles();
    // The first run opens its ports before the node starts, as if Starling were installed on a running machine.
    process.after((this.#run === 1 && machine.systemState === 'starting' ? undefined : spec.startup) ?? 200, () => {
      for (const port of this.ports) this.listeners.set(port, machine.nextNumber());
    });
    if (this.crashesAfter !== null) process.after(this.crashesAfter, () => this.exit(1));
    this.onStarted(process);
  }

  /** A subclass runs its program here. */
  protected onStarted(_process: VirtualProcess): void {}

  protected onEnded(): void {}

  #end(result: string, status: number, mayRestart: boolean): void {
    const { machine, process, spec } = this;
    if (process === null) return;
    machine.account();
    process.isAlive = false;
    this.process = null;
    this.onEnded();
    this.listeners.clear();
    const isClean = result === 'success';
    const isRestarted = mayRestart && (spec.restart === 'always' || (spec.restart === 'on-failure' && !isClean));
    this.state = isRestarted ? 'auto-restart' : isClean ? 'inactive' : 'failed';
    const isExit = isClean || result === 'exit-code';
    Object.assign(this.properties, { Result: result, ExecMainCode: isExit ? 1 : 2, ExecMainStatus: status });
    this.properties['InactiveEnterTimestampMonotonic'] = machine.uptimeMs() * 1_000;
    // After a request, the unit stops being active before its process exits. A crash has the opposite order.
    this.properties['ActiveExitTimestampMonotonic'] = machine.uptimeMs() * 1_000 - (mayRestart ? 0 : 2);
    this.properties['ExecMainExitTimestampMonotonic'] = machine.uptimeMs() * 1_000 - 1;
    for (const path of [`/sys/fs/cgroup${this.group}`, `/proc/${this.pid}`, this.#invocationLink])
      machine.files.remove(path);
    const run = this.#run;
    if (isRestarted)
      machine.timeline.after(spec.restartDelay ?? 100, () => {
        if (this.state === 'auto-restart' && this.#run === run) this.#launch(Number(this.properties['NRestarts']) + 1);
      });
  }

  get #invocationLink(): string {
    return `/run/systemd/units/invocation:${this.unit}`;
  }

  #addFiles(): void {
    const { machine, usage, pid } = this;
    const program = (this.spec.program ?? this.spec.name).slice(0, 15);
    const accounted = (read: () => number) => (): number => {
      machine.account();
      return read();
    };
    const resident = accounted(() => this.residentBytes);
    const cpuSeconds = accounted(() => usage.cpuSeconds);
    const unitFiles = {
      ...debian.unit,
      'cgroup.procs': `${pid}\n`,
      'cpu.stat': withValues(debian.unit['cpu.stat'], { usage_usec: () => cpuSeconds() * 1e6 }),
      'memory.stat': withValues(debian.unit['memory.stat'], { anon: resident }),
      'memory.current': () => `${Math.round(resident())}\n`,
      'memory.events': withValues(debian.unit['memory.events'], { oom_kill: () => usage.oomKills }),
    };
    const stat = (debian.process['stat'] ?? '').split(' ');
    const startTicks = Math.round(machine.uptimeMs() / 10);
    const status = (debian.process['status'] ?? '')
      .replace('redis-server', program)
      .replace(/^Uid:.*/m, `Uid:${`\t${this.uid}`.repeat(4)}`);
    const processFiles = {
      ...debian.process,
      comm: `${program}\n`,
      cgroup: `0::${this.group}\n`,
      status: withValues(status, { VmRSS: () => resident() / 1_024, RssAnon: () => resident() / 1_024 }),
      stat: () => {
        const used = { 13: Math.round(cpuSeconds() * 100), 14: 0, 23: Math.round(resident() / 4_096) };
        return Object.assign([...stat], { 0: pid, 1: `(${program})`, 21: startTicks }, used).join(' ');
      },
    };
    for (const [name, content] of Object.entries(unitFiles))
      machine.files.write(`/sys/fs/cgroup${this.group}/${name}`, content);
    for (const [name, content] of Object.entries(processFiles)) machine.files.write(`/proc/${pid}/${name}`, content);
    if (this.spec.lacksUnit !== true) machine.files.link(this.#invocationLink, machine.randomHex(32));
  }
}
