/**
 * A Docker engine that repeats what a real engine answered (test/hosts/compose/record.test.ts). It runs the Compose project `shop`:
 * a proxy with the published port 8080, an application and a database.
 */
import { readFileSync } from 'node:fs';
import type { PageRequest } from '../../../services/monitor/src/platform/probes/probes.ts';
import {
  MadeUpNamespace,
  type Outcome,
} from '../../../services/monitor/src/traffic/dependencies/namespaces.fixture.ts';
import type { Machine } from './machine.ts';
import type { Service } from './service.ts';
import type { VirtualProcess } from './time.ts';

interface Listed {
  readonly Id: string;
  readonly State: string;
  readonly Status: string;
  readonly Labels: Readonly<Record<string, string>>;
  readonly NetworkSettings: { readonly Networks: Readonly<Record<string, { readonly IPAddress: string }>> };
}

export interface Answer {
  readonly act: string;
  readonly atMs: number;
  /** Null while the engine is away. */
  readonly list?: readonly Listed[] | null;
  readonly event?: { readonly Action: string };
}

export const recordedAnswers = readFileSync(new URL('docker-28.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Answer);

const programs: Readonly<Record<string, string>> = { proxy: 'haproxy', web: 'node', db: 'redis-server' };
const servers: Readonly<Record<string, readonly [string, number]>> = { proxy: ['web', 8_000], web: ['db', 6_379] };
const serviceOf = ({ Labels }: Listed): string =>
  Labels['com.docker.compose.oneoff'] === 'False' ? (Labels['com.docker.compose.service'] ?? '') : '';

export class RecordedEngine {
  /** The paths that the node has asked for. */
  readonly requests = new Set<string>();
  /** What each service logs every second. */
  readonly logs = new Map<string, { readonly sinceMs: number; readonly line: string }>();
  /** The servers outside the engine that the application calls, as `ADDRESS:PORT`. */
  readonly calls = new Map<string, Outcome>();
  /** Further labels of the containers of each service. */
  readonly labels = new Map<string, Readonly<Record<string, string>>>();
  /** The folder of the machine that each service has mounted, and its path in the container. */
  readonly mounts = new Map<string, { readonly Source: string; readonly Destination: string }>();
  /** The page that each service has at `PORT/PATH`, by `SERVICE:PORT/PATH`. The argument is the id of the container. */
  readonly pages = new Map<string, (container: string) => string>();
  isAway = false;
  /** Docker neither opens nor lists the ports of a container in an internal network. */
  publishesPorts = true;
  refusesEvents = false;
  /** The recorder asked for the list once a second. A busy engine updates its list some time after an event. */
  listLagMs = -1_000;
  /** If true, the shop answers with errors although its containers run. */
  isFailing = false;
  /** The services that keep their clients waiting. */
  holding: readonly string[] = [];
  readonly #machine: Machine;
  readonly #daemon: Service;
  readonly #answers: readonly Answer[];
  readonly #running = new Map<string, { readonly pid: number; readonly namespace: MadeUpNamespace }>();
  #hasSharedSocket = false;
  #list: readonly Listed[] = [];
  #streams: { readonly onLine: (line: string) => void; readonly end: () => void }[] = [];
  /** Like the real engine, this engine forgets its events when it restarts. */
  pastEvents: { readonly atMs: number; readonly line: string }[] = [];

  constructor(machine: Machine, act: string) {
    this.#machine = machine;
    this.#answers = recordedAnswers.filter((answer) => answer.act === act);
    this.#daemon = machine.install({ name: 'docker', program: 'dockerd', ports: [8_080] });
    machine.engine = this;
    this.#list = this.#answers[0]?.list ?? [];
    const awaitDaemon = (): unknown =>
      this.#daemon.process === null ? machine.timeline.after(100, awaitDaemon) : this.refresh();
    awaitDaemon();
  }

  /** @param pauseMs a pause before each deployment */
  play(pauseMs = 0): void {
    let delayMs = 0;
    let previous = '';
    for (const { atMs, list, event } of this.#answers.slice(1)) {
      if (event?.Action === 'create' && previous !== 'create') delayMs += pauseMs;
      previous = event?.Action ?? previous;
      const dueMs = delayMs + Math.max(0, atMs + (event === undefined ? this.listLagMs : 0));
      this.#machine.timeline.after(dueMs, () => (event === undefined ? this.#show(list ?? null) : this.#emit(event)));
    }
  }

  async answer(process: VirtualProcess, path: string, onLine?: (line: string) => void): Promise<Buffer> {
    const { pathname, searchParams } = new URL(path, 'http://docker');
    const timeOf = (name: string): number => 1_000 * Number(searchParams.get(name));
    this.requests.add(pathname.replace(/[0-9a-f]{64}/, 'ID'));
    await process.sleep(5);
    if (this.isAway) throw new Error('connect ECONNREFUSED');
    if (pathname === '/containers/json')
      return Buffer.from(JSON.stringify(this.#list.map((one) => this.#labelled(one))));
    if (onLine === undefined) return this.#log(pathname, timeOf('since'), timeOf('until'));
    if (this.refusesEvents) throw new Error('HTTP status 403 for /events');
    for (const { atMs, line } of this.pastEvents) if (atMs >= timeOf('since')) onLine(line);
    return new Promise((resolve) =>
      this.#streams.push({
        onLine: (line) => process.after(1, () => onLine(line)),
        end: () => process.after(1, () => resolve(Buffer.alloc(0))),
      }),
    );
  }

  /** Answers a request to the address of a container. Returns undefined if no running container has the address. */
  readPage({ address, port, path, onText }: PageRequest): Promise<string | null> | undefined {
    const container = this.#list.find((listed) => listed.State === 'running' && addressOf(listed) === address);
    if (container === undefined) return undefined;
    const page = this.pages.get(`${serviceOf(container)}:${port}${path}`);
    if (page === undefined) return Promise.resolve('connection refused');
    return Promise.resolve(onText(page(container.Id)) ? null : 'the page is too large');
  }

  #labelled(container: Listed): Listed {
    const mount = this.mounts.get(serviceOf(container));
    return {
      ...container,
      ...(mount && { Mounts: [{ Type: 'bind', ...mount }] }),
      ...(!this.publishesPorts && { Ports: [] }),
      Labels: { ...container.Labels, ...this.labels.get(serviceOf(container)) },
    };
  }

  #log(path: string, fromMs: number, untilMs: number): Buffer {
    const container = this.#list.find(({ Id }) => path.includes(Id));
    const { sinceMs = Infinity, line = '' } = (container && this.logs.get(serviceOf(container))) ?? {};
    const frames: Buffer[] = [];
    for (let atMs = Math.max(fromMs, sinceMs); atMs < untilMs; atMs += 1_000) {
      const text = Buffer.from(`${new Date(atMs).toISOString()} ${line}\n`);
      frames.push(Buffer.from([2, 0, 0, 0, 0, 0, 0, text.length]), text);
    }
    return Buffer.concat(frames);
  }

  #emit(event: object): void {
    const atMs = this.#machine.wallMs();
    const line = JSON.stringify({ ...event, time: Math.floor(atMs / 1_000), timeNano: atMs * 1e6 });
    this.pastEvents.push({ atMs, line });
    for (const { onLine } of this.#streams) onLine(line);
  }

  // oxlint-disable-next-line complexity
  #show(list: readonly Listed[] | null): void {
    this.isAway = list === null;
    if (list === null) {
      for (const { end } of this.#streams.splice(0)) end();
      this.pastEvents = [];
    } else this.#list = list;
    const running = (list ?? []).filter(({ State }) => State === 'running');
    const { files } = this.#machine;
    for (const [id, { pid }] of this.#running) {
      if (running.some(({ Id }) => Id === id)) continue;
      for (const path of [groupOf(id), `/proc/${pid}`]) files.remove(path);
      this.#running.delete(id);
    }
    const find = (service = ''): Listed | undefined => running.find((container) => serviceOf(container) === service);
    for (const container of running) {
      const { namespace } = this.#running.get(container.Id) ?? this.#start(container);
      const [service = 'none', port] = servers[serviceOf(container)] ?? [];
      const server = find(service);
      namespace.update();
      namespace.ports = [Object.values(servers).find(([name]) => name === serviceOf(container))?.[1] ?? 80];
      namespace.heldRequests = this.holding.includes(serviceOf(container)) ? 3 : 0;
      // The name of a container that does not run does not resolve, so its clients make no attempts.
      namespace.calls.clear();
      const usesTcp = !this.#hasSharedSocket || service !== 'web';
      if (server !== undefined && usesTcp)
        namespace.calls.set(`${addressOf(server)}:${port}`, this.holding.includes(service) ? 'pooled' : 'short');
      if (serviceOf(container) === 'web') for (const call of this.calls) namespace.calls.set(...call);
    }
    const { listeners } = this.#daemon;
    if (find('proxy') === undefined || !this.publishesPorts) listeners.clear();
    else if (listeners.size === 0) listeners.set(8_080, this.#machine.nextNumber());
    this.#daemon.failureShare = Number(this.isFailing || find('web') === undefined || find('db') === undefined);
    this.#daemon.isBlocked = this.holding.includes('proxy');
    const proxy = find('proxy');
    const helper = this.#daemon.pid;
    if (proxy === undefined) return;
    files.write(`/proc/${helper}/comm`, 'docker-proxy\n');
    files.write(
      `/proc/${helper}/cmdline`,
      ['docker-proxy', '-host-port', 8_080, '-container-ip', addressOf(proxy)].join('\0'),
    );
  }

  /** Lets the proxy reach the application through a Unix socket in a volume, with some accepted and queued connections. */
  shareSocket(connections: { accepted: number; queued: number }): void {
    const { files } = this.#machine;
    const line = (flags: string, inode: number): string => `0: 3 0 ${flags} 0001 01 ${inode} /run/web/web.sock\n`;
    const waiting = (): string =>
      Array.from({ length: connections.accepted + connections.queued }, (_, i) =>
        line('00000000', i < connections.accepted ? 100 + i : 0),
      ).join('');
    this.#hasSharedSocket = true;
    this.refresh();
    for (const container of this.#list) {
      const service = serviceOf(container);
      const pid = this.#running.get(container.Id)?.pid;
      if (service !== 'proxy' && service !== 'web') continue;
      files.write(`/proc/${pid}/mountinfo`, '9 1 8:1 /volumes/socket/_data /run/web rw - ext4 /dev/sda1 rw\n');
      files.write(`/proc/${pid}/net/unix`, service === 'web' ? line('00010000', 99) : waiting);
    }
  }

  /** Gives the application connections to a Unix socket of the host. */
  useSocketOfHost(count: number): void {
    const web = this.#list.find((container) => serviceOf(container) === 'web');
    const lines = Array.from(
      { length: count },
      (_, i) => `0: 3 0 00000000 0001 03 ${100 + i} /run/mysqld/mysqld.sock\n`,
    );
    this.#machine.files.write(`/proc/${this.#running.get(web?.Id ?? '')?.pid}/net/unix`, lines.join(''));
  }

  /** Removes the proxy, gives its port to a container that serves nothing, and creates a proxy that cannot start. */
  takePortOfProxy(): void {
    const proxy = this.#list.find((container) => serviceOf(container) === 'proxy');
    if (proxy === undefined) throw new Error('the proxy does not run');
    const actor = { ID: proxy.Id, Attributes: { ...proxy.Labels, exitCode: '0', signal: '15' } };
    for (const Action of ['kill', 'stop', 'die', 'destroy']) this.#emit({ Type: 'container', Action, Actor: actor });
    const other = { ...proxy, Id: 'a'.repeat(64), Names: ['/other'], Labels: {} };
    const created = { ...proxy, Id: 'b'.repeat(64), State: 'created', Status: 'Created', Ports: [] };
    this.#show([...this.#list.filter((container) => container !== proxy), other, created]);
    this.#daemon.listeners.set(8_080, this.#machine.nextNumber());
    this.#daemon.failureShare = 1;
  }

  /** Stops and removes a container, as an updater does before it creates the new container. */
  remove(service: string): void {
    const container = this.#list.find((listed) => serviceOf(listed) === service);
    this.stop(service);
    this.#emit({ Type: 'container', Action: 'destroy', Actor: { ID: container?.Id, Attributes: container?.Labels } });
    this.#show(this.#list.filter(({ Id }) => Id !== container?.Id));
  }

  /** Starts a further container of a service, and returns its id. */
  addReplica(service: string): string {
    const number = this.#machine.nextNumber();
    const original = recordedAnswers[0]?.list?.find((listed) => serviceOf(listed) === service) as Listed;
    const Id = `${number}`.padEnd(64, 'e');
    const name = `shop-${service}-${number}`;
    const Labels = { ...original.Labels, 'com.docker.compose.container-number': `${number}` };
    const NetworkSettings = { Networks: { shop_default: { IPAddress: `172.18.${number >> 8}.${number & 255}` } } };
    const container = { ...original, Id, Names: [`/${name}`], Labels, NetworkSettings };
    this.#emit({ Type: 'container', Action: 'start', Actor: { ID: Id, Attributes: { ...Labels, name } } });
    this.#show([...this.#list, container]);
    return Id;
  }

  removeReplica(id: string): void {
    const Attributes = { ...this.#list.find(({ Id }) => Id === id)?.Labels, exitCode: '0', signal: '15' };
    for (const Action of ['kill', 'die', 'destroy'])
      this.#emit({ Type: 'container', Action, Actor: { ID: id, Attributes } });
    this.#show(this.#list.filter(({ Id }) => Id !== id));
  }

  /** Removes all containers, as `docker compose down` does. Returns the function that starts new containers. */
  takeDown(): () => void {
    const list = this.#list.map((container) => ({ ...container, Id: `${this.#machine.nextNumber()}`.padEnd(64, 'c') }));
    for (const container of list) this.remove(serviceOf(container));
    return () => {
      for (const { Id, Labels } of list)
        for (const Action of ['create', 'start'])
          this.#emit({ Type: 'container', Action, Actor: { ID: Id, Attributes: Labels } });
      this.#show(list);
    };
  }

  /** Stops a container on request, and returns the function that starts the container again. */
  stop(service: string): () => void {
    const list = this.#list;
    const container = list.find((listed) => serviceOf(listed) === service);
    if (container === undefined) throw new Error(`${service} does not run`);
    const actor = { ID: container.Id, Attributes: { ...container.Labels, exitCode: '0', signal: '15' } };
    for (const Action of ['kill', 'die', 'stop']) this.#emit({ Type: 'container', Action, Actor: actor });
    const exited = { ...container, State: 'exited', Status: 'Exited (0) 1 second ago' };
    this.#show(list.map((listed) => (listed === container ? exited : listed)));
    return () => {
      this.#emit({ Type: 'container', Action: 'start', Actor: actor });
      this.#show(list);
    };
  }

  /**
   * Stops all containers as a shutdown of the engine does. Returns the function that starts the engine again, whose containers
   * have no restart policy.
   */
  shutDown(): () => void {
    for (const container of this.#list) this.stop(serviceOf(container));
    this.#machine.timeline.after(200, () => this.#show(null));
    return () => this.refresh();
  }

  /** Ends the streams of events, as a restart of the proxy in front of the engine does. */
  endStreams(): void {
    for (const { end } of this.#streams.splice(0)) end();
  }

  /** Applies a change of `isFailing`, `holding` or `calls`. */
  refresh(): void {
    this.#show(this.#list);
  }

  #start(container: Listed): { readonly pid: number; readonly namespace: MadeUpNamespace } {
    const { files, timeline } = this.#machine;
    const pid = this.#machine.nextNumber();
    const namespace = new MadeUpNamespace(() => timeline.nowMs);
    files.write(`${groupOf(container.Id)}/cgroup.procs`, `${pid}\n`);
    files.write(`/proc/${pid}/comm`, `${programs[serviceOf(container)] ?? 'sh'}\n`);
    files.write(`/proc/${pid}/net/fib_trie`, `  |-- ${addressOf(container)}\n     /32 host LOCAL\n`);
    files.write(`/proc/${pid}/net/tcp`, () => namespace.tcp());
    files.write(`/proc/${pid}/net/snmp`, () => namespace.snmp());
    this.#running.set(container.Id, { pid, namespace });
    return { pid, namespace };
  }
}

function groupOf(id: string): string {
  return `/sys/fs/cgroup/system.slice/docker-${id}.scope`;
}

function addressOf({ NetworkSettings }: Listed): string {
  return Object.values(NetworkSettings.Networks)[0]?.IPAddress ?? '';
}
