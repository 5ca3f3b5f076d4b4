/**
 * Simulates several notifying nodes in virtual time. They see the same findings, and their records reach each other
 * with a delay.
 */
import type { AsOf, NodeStatus } from '@starling/contract';
import type { Now } from '@starling/gossip';
import type { Finding } from '@starling/monitor/api';
import { StallMeter } from '@starling/runtime';
import type { Observation } from '../../core/incidents/outcome.ts';
import type { Problem } from '../../core/incidents/problem.ts';
import { ProblemTracker } from '../../core/incidents/tracker.ts';
import type { Route } from '../../core/policy/sections/routes.ts';
import type { RecordKind } from '@starling/telemetry/records';
import { parseState } from '../../../../telemetry/src/feature/state.ts';
import { readSinks } from './addresses.ts';
import { DeliveryError } from './delivery-queue.ts';
import { Heartbeat } from './heartbeat.ts';
import type { Notification } from './message.ts';
import { Notifier } from './notifier.ts';
import { emptyState, notificationState } from './stored-state.ts';

const stepMs = 500;

export class FakeReceiver {
  /** A summary of each message that was sent, such as `begun a missing, b missing`. */
  readonly told: string[] = [];
  readonly messages: Notification[] = [];
  /** All requests, including failed requests. */
  readonly requests: { readonly sender: string; readonly second: number }[] = [];
  /** Returns the error with which a node's deliveries fail, or null if they succeed. */
  errorFor: (sender: string) => DeliveryError | null = () => null;
  answerMs = 0;

  fail(options: ConstructorParameters<typeof DeliveryError>[1] = {}): void {
    this.errorFor = () => new DeliveryError('down', options);
  }

  recover(): void {
    this.errorFor = () => null;
  }
}

export class SenderNetwork {
  nowMs = 0;
  findings: Finding[] = [];
  /** The silence that applies to findings which are no longer listed. */
  silence: Finding['silence'];
  isCatchingUp = false;
  /** Whether a node computes its findings before its notifier starts, as it does if another feature asks for them. */
  hasEarlyFindings = false;
  routes: readonly Route[] = [];
  policy: Observation['policy'];
  /** How long a published record takes to reach the other notifying nodes. */
  recordDelayMs = stepMs;
  /** The notifying nodes that do not see the findings yet. */
  readonly lagging = new Set<string>();
  /** The notifying nodes that hear of no new record. */
  readonly deaf = new Set<string>();
  /** The findings of the notifying nodes that disagree with the other nodes. */
  readonly ownFindings = new Map<string, Finding[]>();
  readonly nodes = new Map<string, Partial<NodeStatus>>();
  readonly senders = new Map<string, Notifier>();
  /** The fake notification services, by host name. The host `server` has them all, by path. */
  readonly receivers = { chat: new FakeReceiver(), other: new FakeReceiver(), heartbeat: new FakeReceiver() };
  /** The receivers that a notifying node gets at its next start. */
  addresses: string;
  readonly #stallMeters = new Map<string, StallMeter>();
  readonly #records = new Map<string, unknown>();
  readonly #listeners = new Map<
    string,
    { readonly id: string; readonly kind: number; readonly call: (node: string, value: never) => void }
  >();
  /** The saved state of each notifying node, as JSON. */
  readonly files = new Map<string, string>();
  #events: { readonly atMs: number; readonly run: () => void }[] = [];

  private constructor(addresses: string) {
    this.addresses = addresses;
  }

  /**
   * Starts a network of the monitored nodes `a` to `d` and some notifying nodes, and runs it past the start-up delay.
   */
  static async start(senders: number, addresses = 'http://chat'): Promise<SenderNetwork> {
    const network = new SenderNetwork(addresses);
    for (const node of 'abcd') network.set(node, {});
    for (let i = 0; i < senders; i++) network.start(`sender-${i}`);
    await network.run(18);
    return network;
  }

  get told(): string[] {
    return this.receivers.chat.told;
  }

  set(node: string, status: Partial<NodeStatus>): void {
    this.nodes.set(node, { id: node, state: 'alive', incarnation: 1, labels: {}, ...this.nodes.get(node), ...status });
  }

  /** Starts a notifying node, or restarts it with its saved state. */
  start(id: string): void {
    const sinks = readSinks(this.addresses);
    const file = this.files.get(id);
    this.set(id, { state: 'alive' });
    const now = (): Now => ({ monotonicMs: this.nowMs, wallMs: Date.UTC(2026, 11, 23) + this.nowMs });
    const asOf = (): AsOf => ({ node: id, name: id, time: '', ...(this.isCatchingUp && { catchingUpSince: '' }) });
    const statuses = (): NodeStatus[] => [...this.nodes.values()] as NodeStatus[];
    const tracker = new ProblemTracker(now(), (rule) => (rule === 'cpu-busy' ? 600_000 : 0));
    const withSilences = (findings: readonly Finding[]): Finding[] =>
      findings.map((finding) => ({ ...finding, ...(this.silence && { silence: this.silence }) }));
    const open = (): Iterable<Problem> => {
      const findings = this.lagging.has(id) ? [] : (this.ownFindings.get(id) ?? this.findings);
      tracker.update(
        {
          asOf: asOf(),
          nodes: statuses(),
          findings,
          withSilences,
          record: (kind, node) => this.recordOf(node, kind),
          policy: this.policy,
        },
        now(),
      );
      return tracker.open();
    };
    if (this.hasEarlyFindings) open();
    const lostTime = new StallMeter({ now });
    this.#stallMeters.set(id, lostTime);
    const notifier: Notifier = new Notifier({
      self: { id, name: id, cluster: 'starling' },
      clock: { now },
      scheduler: { lostTime },
      network: {
        asOf,
        statuses,
        record: (kind, node) => this.recordOf(node, kind),
        onRecord: (kind, call) => void this.#listeners.set(`${kind.number} ${id}`, { id, kind: kind.number, call }),
      },
      problems: { open, ended: () => tracker.ended(), resume: (saved, cause) => tracker.resume(saved, cause) },
      explainEnd: (finding) => finding,
      publish: (kind, value) =>
        this.#after(this.recordDelayMs, () => this.senders.get(id) === notifier && this.publish(id, kind, value)),
      guard: (work) => void work(),
      log: { info: () => undefined, warn: () => undefined },
      sinks: sinks.ok ? sinks.value : [],
      heartbeat: new Heartbeat(id, () => this.#request(id, this.receivers.heartbeat), this.nowMs),
      orphans: () => ({ counts: {}, problems: [] }),
      pageUrl: null,
      routes: () => this.routes,
      send: (sink, message) => this.#request(id, this.#receiverAt(sink.url()), message),
      stored: file === undefined ? emptyState : parseState(notificationState, file),
      store: (state) => void this.files.set(id, JSON.stringify(state)),
    });
    this.senders.set(id, notifier);
  }

  kill(id: string): void {
    this.senders.delete(id);
    this.set(id, { state: 'failed' });
  }

  /** Deletes all published records, as happens in a power cut of all nodes. */
  loseRecords(): void {
    this.#records.clear();
  }

  recordOf<Value>(node: string, kind: RecordKind<Value>): Value {
    return this.#records.get(`${kind.number} ${node}`) as Value;
  }

  publish<Value>(node: string, kind: RecordKind<Value>, value: Value): void {
    const decoded = kind.decode(kind.encode(value));
    this.#records.set(`${kind.number} ${node}`, decoded);
    for (const listener of this.#listeners.values())
      if (listener.kind === kind.number && !this.deaf.has(listener.id)) listener.call(node, decoded as never);
  }

  async run(seconds: number): Promise<void> {
    for (const endMs = this.nowMs + seconds * 1_000; this.nowMs < endMs;) {
      this.nowMs += stepMs;
      const due = this.#events.filter(({ atMs }) => atMs <= this.nowMs);
      this.#events = this.#events.filter(({ atMs }) => atMs > this.nowMs);
      for (const { run } of due) run();
      if (this.nowMs % 1_000 === 0) for (const [id, notifier] of this.senders) this.#sample(id, notifier);
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  #receiverAt({ host, pathname }: URL): FakeReceiver {
    return this.receivers[(host === 'server' ? pathname.slice(1) : host) as 'chat'];
  }

  #sample(id: string, notifier: Notifier): void {
    const createdAtMs = Date.UTC(2026, 11, 23) + this.nowMs;
    this.#after(this.recordDelayMs, () => this.senders.forEach((other) => other.onPushed(id, createdAtMs)));
    notifier.update();
    this.#stallMeters.get(id)?.expectRun(this.nowMs + 1_000);
  }

  #after(delayMs: number, run: () => void): void {
    this.#events.push({ atMs: this.nowMs + delayMs, run });
  }

  async #request(sender: string, receiver: FakeReceiver, message?: Notification): Promise<void> {
    receiver.requests.push({ sender, second: this.nowMs / 1_000 });
    const error = receiver.errorFor(sender);
    if (error === null && message !== undefined) {
      receiver.messages.push(message);
      receiver.told.push(summaryOf(message));
    }
    if (receiver.answerMs > 0) await new Promise<void>((resolve) => this.#after(receiver.answerMs, resolve));
    if (error !== null) throw error;
  }
}

function summaryOf({ items }: Notification): string {
  const parts = items.map(({ status, note, finding: { node, id } }, i) =>
    [items[i - 1]?.status === status ? '' : status, node, id, note === undefined ? '' : `(${note})`]
      .filter(Boolean)
      .join(' '),
  );
  return parts.join(', ');
}
