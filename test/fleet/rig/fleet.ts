/**
 * A virtual fleet: real nodes on made-up machines, in one process and in virtual time (test/README.md).
 *
 *     const fleet = await Fleet.start(shop());
 *     fleet.machine('db-1').cutPower();
 *     await fleet.run('5m');
 *     expect(fleet.takeTexts()).toEqual([expect.stringContaining('db-1: missing')]);
 *
 * An act changes a machine, a service or the network at once. Time passes only in `run`, `until`, `api` and `apply`.
 */
import type { Person } from '@starling/contract';
import { type ReplicatedEntry, signEntry } from '@starling/gossip/format';
import type { Finding, MonitorRouteHandlers, PolicyResponse } from '@starling/monitor/api';
import type { ProbeRequest } from '../../../services/monitor/src/platform/probes/probes.ts';
import { packPolicy, policyEntryKey, policyKind, readPolicy } from '@starling/monitor/policy';
import { type Random, seededRandom } from '@starling/gossip';
import { cluster } from '../../protocol/simulator/src/toy-crypto.ts';
import { createKey, type Key } from './keys.ts';
import { Machine, type MachineSpec } from './machine.ts';
import { Network } from './network.ts';
import { Receivers, type WebhookBody } from './receivers.ts';
import { type Duration, epochMs, type Task, Timeline, toMs } from './time.ts';
import { Traffic } from './traffic.ts';
import { gossipPort } from './transport.ts';
import type { MonitorBase } from './node.ts';

export interface FleetSpec {
  readonly machines: readonly MachineSpec[];
  /** The policy that is applied after the first boot. */
  readonly policy?: object;
  /** Environment variables of all nodes. */
  readonly settings?: Readonly<Record<string, string>>;
  /** Further DNS names, each with the name of its machine. */
  readonly aliases?: Readonly<Record<string, string>>;
  readonly seed?: number;
  /** How long the healthy fleet runs before `start` resolves. The default is long enough to learn dependencies. */
  readonly warmUp?: Duration;
  /** Changes the base of every node before each start. */
  readonly adapt?: ((base: MonitorBase, machine: Machine) => MonitorBase) | undefined;
}

/** A message in the chat. */
export interface Message {
  readonly atMs: number;
  readonly sender: string;
  readonly text: string;
}

export interface ApiRequest {
  readonly person?: Person;
  /** The id by which a handler recognises a repeated request. */
  readonly writeId?: string | undefined;
  readonly params?: Readonly<Record<string, string>>;
  readonly query?: Readonly<Record<string, string>>;
  /** The machine whose node answers. The default is the first machine whose node runs. */
  readonly from?: string | undefined;
  /** A health check does not end idle mode. */
  readonly isHealthCheck?: boolean;
}

/** Takes the answer out of a handler's union with a promise. `Awaited` exceeds the compiler's limits on large answers. */
type Answer<Id extends keyof MonitorRouteHandlers> = Exclude<ReturnType<MonitorRouteHandlers[Id]>, Promise<unknown>>;

export class Fleet {
  readonly spec: FleetSpec;
  readonly timeline = new Timeline();
  readonly network: Network;
  readonly traffic = new Traffic(this);
  readonly receivers = new Receivers();
  readonly random: Random;
  readonly operator: Key;
  readonly seeds: readonly string[];
  /** Every probe that a node has sent to a service. */
  readonly probes: { readonly atMs: number; readonly from: string; readonly request: ProbeRequest }[] = [];
  /** Errors that nodes have logged or thrown. `run` throws them. */
  readonly errors: string[] = [];
  #policyEntry: ReplicatedEntry | undefined;
  #takenMessages = 0;

  private constructor(spec: FleetSpec) {
    this.spec = spec;
    this.random = seededRandom(spec.seed ?? 1);
    this.network = new Network(this.random);
    this.operator = createKey(this.random);
    const publicAddresses = spec.machines.flatMap((one, i) => (one.isPublic ? this.network.addressOf(one, i + 1) : []));
    const seedAddresses =
      publicAddresses.length > 0 ? publicAddresses : [1, 2].map((n) => this.network.addressOf({}, n));
    this.seeds = seedAddresses.map((address) => `${address}:${gossipPort}`);
    for (const [alias, name] of Object.entries(spec.aliases ?? {})) this.network.aliases.set(alias, name);
    this.network.listeners.push(() => {
      for (const { node } of this.machines) node.transport?.checkPaths();
    });
  }

  static async start(spec: FleetSpec): Promise<Fleet> {
    // The reader of policies loads its library on demand, which would take real time in the middle of a run.
    await readPolicy('rules: {}');
    const fleet = new Fleet(spec);
    for (const machine of spec.machines) fleet.add(machine);
    await fleet.run('30s');
    if (spec.policy !== undefined) await fleet.apply(spec.policy);
    await fleet.run(spec.warmUp ?? '4m');
    return fleet;
  }

  /** The time since the start of the fleet. */
  get nowMs(): number {
    return this.timeline.nowMs;
  }

  get machines(): Machine[] {
    return [...this.network.machines.values()];
  }

  machine(name: string): Machine {
    const machine = this.network.machines.get(name);
    if (machine === undefined) throw new Error(`The fleet has no machine ${name}.`);
    return machine;
  }

  /** Returns the seeds of a node. A pod behind a router also finds the other pods of its cluster, as with the chart. */
  seedsOf({ spec }: Machine): readonly string[] {
    if (spec.router === undefined || spec.cluster === undefined) return this.seeds;
    const pods = this.machines.filter((other) => other.spec.cluster === spec.cluster);
    return [...this.seeds, ...pods.map(({ address }) => `${address}:${gossipPort}`)];
  }

  /** Adds a machine, and boots it. */
  add(spec: MachineSpec): Machine {
    const machine = new Machine(this, spec, this.network.addressOf(spec, this.network.machines.size + 1));
    this.network.machines.set(spec.name, machine);
    machine.boot(10_000 + 5_000 * this.random());
    return machine;
  }

  /** Schedules an act. The act may call `request`, but nothing that lets time pass. */
  after(delay: Duration, act: () => unknown): Task {
    return this.timeline.after(delay, act);
  }

  /** Resolves after the delay, for an act of several steps that runs beside `run`. */
  sleep(delay: Duration): Promise<void> {
    return new Promise((resolve) => this.after(delay, resolve));
  }

  every(interval: Duration, act: () => unknown): void {
    this.after(interval, () => {
      this.every(interval, act);
      act();
    });
  }

  /** Lets time pass, and ends early once `isDone` returns true. */
  async run(duration: Duration, isDone?: () => boolean): Promise<void> {
    await this.timeline.run(duration, isDone);
    if (this.errors.length > 0) throw new Error(this.errors.splice(0).join('\n'));
  }

  /** Lets time pass until the condition holds, which is tested each second. Returns the time that has passed. */
  async until(isTrue: () => boolean, limit: Duration = '10m'): Promise<number> {
    const startMs = this.nowMs;
    while (!isTrue()) {
      if (this.nowMs - startMs >= toMs(limit))
        throw new Error(`After ${limit}, this is still false: ${String(isTrue)}\n${this.describe()}`);
      await this.run('1s');
    }
    return this.nowMs - startMs;
  }

  /** Everything that people have got in the chat. */
  get messages(): Message[] {
    return this.receivers.deliveries
      .filter(({ type, host }) => type === 'slack' && host === 'chat.example')
      .map(({ atMs, sender, body }) => ({ atMs, sender, text: (JSON.parse(body) as { text: string }).text }));
  }

  /** Everything that the webhook has got. */
  get webhookBodies(): WebhookBody[] {
    const deliveries = this.receivers.deliveries.filter(({ type }) => type === 'webhook');
    return deliveries.map(({ body }) => JSON.parse(body) as WebhookBody);
  }

  /** Returns the texts of the messages since the previous call. */
  takeTexts(): string[] {
    const texts = this.messages.slice(this.#takenMessages).map(({ text }) => text);
    this.#takenMessages += texts.length;
    return texts;
  }

  /** Returns the present findings of a node. The call does not end idle mode. */
  findings(from?: string): readonly Finding[] {
    return this.answering(from).node.api?.findings?.recent() ?? [];
  }

  sentences(from?: string): string[] {
    return this.findings(from).map(({ sentence }) => sentence);
  }

  /** Returns the messages and findings, for the text of a failed test. */
  describe(): string {
    const messages = this.messages.map(
      ({ atMs, sender, text }) => `${new Date(epochMs + atMs).toISOString()} from ${sender}: ${text}`,
    );
    const answering = this.machines.filter(({ name }) => this.isAnswering(name));
    const views = new Map(answering.map(({ name }) => [this.sentences(name).join('\n'), name]));
    return [
      'Messages:',
      ...messages,
      ...[...views].map(([sentences, name]) => `Findings of ${name}:\n${sentences}`),
    ].join('\n');
  }

  /** Calls a route of the HTTP API by its operation id. Like a real request, the call ends idle mode. */
  api<Id extends keyof MonitorRouteHandlers>(id: Id, request: ApiRequest = {}): Promise<Answer<Id>> {
    return this.complete(this.#request(id, request)) as never;
  }

  /** Sends a request like `api`, but lets no time pass. The promise settles during a later `run`. */
  request<Id extends keyof MonitorRouteHandlers>(id: Id, request: ApiRequest = {}): Promise<Answer<Id>> {
    return this.#request(id, request) as never;
  }

  #request(id: keyof MonitorRouteHandlers, request: ApiRequest): Promise<unknown> {
    const { params = {}, query = {}, from, isHealthCheck, person, writeId } = request;
    return this.#inNode(from, async ({ node }) => {
      if (isHealthCheck !== true) node.api?.onRead?.();
      return JSON.parse(
        await node.answer(id, { params, query, ...(person && { person }), ...(writeId && { writeId }) }),
      ) as unknown;
    });
  }

  /** Returns the text of a node's /metrics. A scrape does not end idle mode. */
  metrics(from?: string, query = ''): Promise<string> {
    return this.complete(
      this.#inNode(
        from,
        async ({ node }) => (await node.metricsPort?.registry.metrics(new URLSearchParams(query))) ?? '',
      ),
    );
  }

  /** Returns the text of a node's /metrics/network. */
  networkMetrics(from?: string): Promise<string> {
    const read = async ({ node }: Machine): Promise<string> =>
      [...(node.metricsPort?.streamedExposition?.pieces('prometheus') ?? [])].join('');
    return this.complete(this.#inNode(from, read));
  }

  /** Signs and applies a policy, as `starling apply` does. */
  apply(policy: object, from?: string): Promise<PolicyResponse> {
    return this.complete<unknown>(this.requestPolicy(policy, from)) as never;
  }

  /** Applies a policy like `apply`, but lets no time pass. */
  requestPolicy(policy: object, from?: string): Promise<PolicyResponse> {
    const draft = { key: policyEntryKey, expiresAtMs: null, value: packPolicy(JSON.stringify(policy)) };
    const history = { previous: this.#policyEntry, nowMs: epochMs + this.nowMs };
    this.#policyEntry = signEntry({ cluster, kind: policyKind }, draft, this.operator, history);
    const entry = Buffer.from(policyKind.encode([this.#policyEntry])).toString('base64url');
    return this.#request('applyPolicy', { query: { entry }, from }) as never;
  }

  /** Whether the node of this machine runs. Without a name, whether any node runs. */
  isAnswering(name?: string): boolean {
    return this.machines.some((machine) => answersAs(machine, name));
  }

  /** Returns the named machine, or the first machine whose node runs. */
  answering(name?: string): Machine {
    const machine = this.machines.find((one) => answersAs(one, name));
    if (machine === undefined) throw new Error(`No node runs on ${name ?? 'any machine'}.`);
    return machine;
  }

  #inNode<Value>(from: string | undefined, work: (machine: Machine) => Promise<Value>): Promise<Value> {
    const machine = this.answering(from);
    return new Promise((resolve) => machine.node.process?.after(0, () => resolve(work(machine))));
  }

  /** Lets time pass until a promise has settled, which may wait for several requests. */
  async complete<Value>(promise: Promise<Value>): Promise<Value> {
    let isSettled = false;
    const settle = (): void => void (isSettled = true);
    void this.timeline.whileLoading(promise.then(settle, settle));
    await this.run('1m', () => isSettled);
    if (!isSettled) throw new Error('The node has not answered within a minute.');
    return promise;
  }
}

function answersAs(machine: Machine, name: string | undefined): boolean {
  return machine.node.api !== undefined && (name ?? machine.name) === machine.name;
}
