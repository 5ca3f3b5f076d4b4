/** Several machines that run the real feature in virtual time. Records reach all nodes at once, without gossip. */
import { createHash } from 'node:crypto';
import type { NodeStatus } from '@starling/contract';
import type { EngineEvent } from '@starling/gossip';
import { createLog, TaskGroup } from '@starling/runtime';
import type { RunningFeature } from '../../core/feature/feature.ts';
import { contextOf } from '../../core/feature/context.fixture.ts';
import { settingsOf, unused } from '../../../../telemetry/src/feature/context.fixture.ts';
import { type FinderView, type FindingDraft, finderViewOf } from '../../core/findings/finder.ts';
import type { RecordKind } from '@starling/telemetry/records';
import type { ReadOptions } from '../../../../telemetry/src/machine/host.ts';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import type { ProbeRequest, ProbeResult } from '../../platform/probes/probes.ts';
import { servedPortsKind, tagOf } from '../../records/served-ports.ts';
import { MemoryDirectory, VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { dependenciesFeature } from './node.ts';
import { dependenciesKind } from '../../records/used-ports.ts';
import { publishingTo } from '../../../../telemetry/src/records/record-publisher.fixture.ts';

export interface Socket {
  readonly localPort: number;
  readonly remote: string;
  readonly remotePort: number;
  readonly state: 'ESTAB' | 'SYN-SENT' | 'TIME-WAIT' | 'CLOSE-WAIT' | 'LISTEN';
  readonly group?: string;
  readonly inode?: number;
  readonly unread?: number;
  readonly retransmits?: number;
  /** The age of a trace in seconds. */
  readonly age?: number;
  /** The second line that `ss -i` prints. */
  readonly info?: string;
}

export function listen(localPort: number, inode = localPort, unit?: string): Socket {
  const group = unit === undefined ? '/' : `/system.slice/${unit}.service`;
  return { localPort, remote: '0.0.0.0', remotePort: 0, state: 'LISTEN', inode, group };
}

/** Returns sockets whose client ports count up from `firstPort`. */
export function outgoing(
  count: number,
  remote: string,
  remotePort: number,
  more: Partial<Socket> = {},
  firstPort = 40_000,
): Socket[] {
  return Array.from({ length: count }, (_, i) => ({
    localPort: firstPort + i,
    remote,
    remotePort,
    state: 'ESTAB',
    ...more,
  }));
}

export function incoming(
  count: number,
  remote: string,
  localPort: number,
  more: Partial<Socket> = {},
  firstPort = 40_000,
): Socket[] {
  return Array.from({ length: count }, (_, i) => ({
    localPort,
    remote,
    remotePort: firstPort + i,
    state: 'ESTAB',
    ...more,
  }));
}

export class TownMachine {
  readonly id: string;
  readonly host: MemoryHost;
  sockets: readonly Socket[] = [];
  /** How much each counter of the kernel rises in 15 s. */
  rates: Readonly<Record<string, number>> = {};
  tableReads = 0;
  /** The servers, as `address:port`, that refuse this node's probes. Null switches the probes off. */
  refusingServers: readonly string[] | null = null;
  readonly probed: string[] = [];
  readonly dialled: string[] = [];
  readonly logged: unknown[] = [];
  readonly name: string;
  running: RunningFeature = {};
  onOwnAttempt: (address: string, port: number) => void = () => undefined;
  onOwnRefusal: (address: string, port: number) => void = () => undefined;

  constructor(name: string, time: VirtualTime) {
    this.name = name;
    this.id = createHash('sha256').update(name).digest('hex');
    const counters: Record<string, number> = {
      ActiveOpens: 0,
      PassiveOpens: 0,
      AttemptFails: 0,
      OutRsts: 0,
      TCPTimeouts: 0,
    };
    const host = new MemoryHost(time);
    time.scheduler.every(15_000, () => {
      for (const [counter, rate] of Object.entries(this.rates)) counters[counter] = (counters[counter] ?? 0) + rate;
    });
    const read = host.read.bind(host);
    this.host = Object.assign(host, {
      read: (path: string, options?: ReadOptions): string => {
        if (host.failures.has(path)) return read(path);
        if (path === '/proc/net/tcp' && options === undefined) this.tableReads++;
        if (path.startsWith('/proc/net/tcp')) {
          const isOfListeners = options?.isEnough !== undefined;
          return tableOf(
            this.sockets.filter(({ state }) => !isOfListeners || state === 'LISTEN'),
            path.endsWith('6'),
          );
        }
        if (path !== '/proc/net/snmp') return read(path, options);
        return `Tcp: ${Object.keys(counters).join(' ')}\nTcp: ${Object.values(counters).join(' ')}\n`;
      },
      watchOwnConnections: (onOwnAttempt: TownMachine['onOwnAttempt'], onOwnRefusal: TownMachine['onOwnRefusal']) =>
        void Object.assign(this, { onOwnAttempt, onOwnRefusal }),
    });
    host.programs.set('ss', (args) =>
      this.sockets
        .slice(0, 100)
        .map((socket) => ssLine(socket, args))
        .join(''),
    );
  }
}

/** One run of the Starling process on a machine. */
interface NodeProcess {
  readonly dependencies: 'auto' | 'false';
  readonly directory: MemoryDirectory;
  readonly tasks: TaskGroup;
  readonly listeners: { readonly kind: number; readonly listener: (node: string, value: never) => void }[];
}

export class Town {
  readonly time = new VirtualTime();
  readonly machines: TownMachine[] = [];
  /** Every payload that a node has published. */
  readonly payloads: { readonly kind: RecordKind; readonly bytes: Uint8Array }[] = [];
  readonly #records = new Map<string, unknown>();
  readonly #processes = new Map<TownMachine, NodeProcess>();

  async add(
    name: string,
    sockets: readonly Socket[] = [],
    prepare?: (machine: TownMachine) => void,
    dependencies: 'auto' | 'false' = 'auto',
  ): Promise<TownMachine> {
    const machine = new TownMachine(name, this.time);
    machine.sockets = sockets;
    prepare?.(machine);
    this.machines.push(machine);
    await this.#start(machine, dependencies, new Map());
    return machine;
  }

  /**
   * Restarts the node of a machine. The node keeps its stored files, loses its own records, and receives the records of
   * the other nodes again. The node has no peers until the next call of `connect`.
   */
  async restart(machine: TownMachine): Promise<void> {
    const stopped = this.#processes.get(machine);
    if (stopped === undefined) throw new Error(`The machine ${machine.name} is not in this town. Call add first.`);
    await stopped.directory.saveAll();
    stopped.tasks.cancelAll();
    for (const key of this.#records.keys()) if (key.endsWith(machine.id)) this.#records.delete(key);
    const { listeners } = await this.#start(machine, stopped.dependencies, new Map(stopped.directory.texts));
    for (const { kind, listener } of listeners)
      for (const { id } of this.machines) {
        const value = this.#records.get(`${kind} ${id}`);
        if (value !== undefined) listener(id, value as never);
      }
  }

  /** Delivers a record of a machine to all nodes. A test calls this method for the records of other features. */
  publish<Value>({ id }: TownMachine, kind: RecordKind<Value>, value: Value): void {
    const bytes = kind.encode(value);
    const decoded = kind.decode(bytes);
    this.payloads.push({ kind, bytes });
    this.#records.set(`${kind.number} ${id}`, decoded);
    for (const { listeners } of this.#processes.values())
      for (const each of listeners) if (each.kind === kind.number) each.listener(id, decoded as never);
  }

  async #start(
    machine: TownMachine,
    dependencies: NodeProcess['dependencies'],
    files: Map<string, string>,
  ): Promise<NodeProcess> {
    const tasks = new TaskGroup(this.time.scheduler, (error) => {
      throw error;
    });
    const directory = new MemoryDirectory(this.time, files);
    const started: NodeProcess = { dependencies, directory, tasks, listeners: [] };
    this.#processes.set(machine, started);
    const context = contextOf(
      {
        settings: settingsOf(dependenciesFeature, {
          dependencies,
          consumers: 'true',
          workloads: 'off',
          probes: machine.refusingServers !== null,
        }),
        self: { id: machine.id },
        machine: machine.host.open(),
        network: {
          statuses: () => this.#statuses(),
          record: this.#record,
          onRecord: (kind, listener) => started.listeners.push({ kind: kind.number, listener }),
        },
        publish: publishingTo((kind, value) => this.publish(machine, kind, value)),
        scheduler: tasks,
        log: createLog({ level: 'warn', format: 'json' }, { write: (line) => machine.logged.push(JSON.parse(line)) }),
      },
      directory,
    );
    const probe = async ({ target }: ProbeRequest): Promise<ProbeResult> => {
      const server = `${target.host}:${target.port}`;
      machine.probed.push(server);
      const outcome = machine.refusingServers?.includes(server) === true ? 'refused' : 'passed';
      return { outcome, status: 0, durationMs: 0, certificate: null };
    };
    machine.running = await dependenciesFeature.start({
      ...context,
      probes: { probe, queryDns: unused },
      dial: (host) => machine.dialled.push(host),
      lookForCause: unused,
    });
    return started;
  }

  /** Makes two nodes peers. Each machine is given with its address. */
  connect(a: TownMachine, addressOfA: string, b: TownMachine, addressOfB: string): void {
    const peerUp = (peer: TownMachine, host: string): EngineEvent =>
      ({
        type: 'peer-up',
        peer: peer.id,
        address: host.includes(':') ? `[${host}]:9740` : `${host}:9740`,
      }) as EngineEvent;
    a.running.onEvent?.(peerUp(b, addressOfB), this.time.now());
    b.running.onEvent?.(peerUp(a, addressOfA), this.time.now());
  }

  run(minutes: number): Promise<void> {
    return this.time.advance(60_000 * minutes);
  }

  /** Returns the published edges, such as `app (shop.service) > db:6379 working`. */
  edges(): string[] {
    return this.machines.flatMap(({ id, name }) =>
      (this.#record(dependenciesKind, id)?.uses ?? []).map(({ server, port, units, state }) => {
        const serverName = this.machines.find((machine) => tagOf(machine.id) === server)?.name ?? 'outside';
        return `${name}${units.length === 0 ? '' : ` (${units.join()})`} > ${serverName}:${port} ${state}`;
      }),
    );
  }

  portStates({ id }: TownMachine): string[] {
    return (this.#record(servedPortsKind, id)?.ports ?? []).map(({ port, state }) => `${port} ${state}`);
  }

  /** Leaves out suspicions, which people see only as the cause of another finding. */
  view(): FinderView {
    const asOf = { node: '', name: '', time: new Date(this.time.now().wallMs).toISOString() };
    return finderViewOf({ asOf, nodes: this.#statuses(), record: this.#record });
  }

  findings(): FindingDraft[] {
    return (this.machines[0]?.running.findings?.(this.view()) ?? []).filter(({ suspicion }) => suspicion === undefined);
  }

  texts(): string[] {
    return this.findings().map(({ text }) => text);
  }

  readonly #record = <Value>(kind: RecordKind<Value>, node: string): Value | undefined =>
    this.#records.get(`${kind.number} ${node}`) as Value | undefined;

  #statuses(): NodeStatus[] {
    return this.machines.map(({ id, name }) => ({ id, name, state: 'alive' }) as NodeStatus);
  }
}

const stateNumbers = { ESTAB: 1, 'SYN-SENT': 2, 'TIME-WAIT': 6, 'CLOSE-WAIT': 8, LISTEN: 10 } as const;

function hex(value: number, digits: number): string {
  return value.toString(16).toUpperCase().padStart(digits, '0');
}

/** An IPv6 address must have the form `2001:db8::7`. */
function hexAddress(address: string): string {
  if (!address.includes(':')) return Buffer.from(address.split('.').map(Number)).swap32().toString('hex').toUpperCase();
  return `B80D0120${'0'.repeat(16)}${hex(Number.parseInt(address.split('::')[1] ?? '', 16), 2)}000000`;
}

function inodeOf({ state, inode, localPort, remotePort }: Socket): number {
  return state === 'TIME-WAIT' ? 0 : (inode ?? localPort + remotePort);
}

function tableOf(sockets: readonly Socket[], isIpv6: boolean): string {
  const lines = sockets
    .filter(({ remote }) => remote.includes(':') === isIpv6)
    .map((socket) => {
      const { localPort, remote, remotePort, state, unread = 0, retransmits = 0, age = 4 } = socket;
      const openTimer = retransmits > 0 ? '01:000000C8' : '00:00000000';
      const timer = state === 'TIME-WAIT' ? `03:${hex(100 * (60 - age), 8)}` : openTimer;
      const ends = `${'0'.repeat(isIpv6 ? 32 : 8)}:${hex(localPort, 4)} ${hexAddress(remote)}:${hex(remotePort, 4)}`;
      return `   0: ${ends} ${hex(stateNumbers[state], 2)} 00000000:${hex(unread, 8)} ${timer} ${hex(retransmits, 8)}     0        0 ${inodeOf(socket)} 1\n`;
    });
  return `  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n${lines.join('')}`;
}

function ssLine(socket: Socket, args: readonly string[]): string {
  const { state, localPort, remote, remotePort, group = '/', info = '' } = socket;
  const peer = `${remote.includes(':') ? `[${remote}]` : remote}:${remotePort}`;
  const isSelected = args
    .at(-1)
    ?.split(' or ')
    .some((term) => [`dst ${peer}`, `sport = :${localPort}`].includes(term));
  if (state === 'TIME-WAIT' || (state === 'LISTEN' ? !args.includes('--listening') : isSelected !== true)) return '';
  const details = args.includes('-tnHi') ? `\n\t ${info}` : ` ino:${inodeOf(socket)} sk:1 cgroup:${group} <->`;
  return `${state} 0      0      192.0.2.200:${localPort} ${peer}${details}\n`;
}
