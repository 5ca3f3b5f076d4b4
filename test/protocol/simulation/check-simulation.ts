/**
 * A light simulation of service checks, on the fake timers of vitest. Assignment, prober, record, verdicts and findings are the
 * real ones on every node. Gossip is a shared table of records, and a probe is a call of `answer`.
 */
import { createHash } from 'node:crypto';
import type { AsOf, NodeStatus } from '@starling/contract';
import type { Finding } from '@starling/monitor/api';
import { TaskGroup, TimerScheduler } from '@starling/runtime';
import { expect, onTestFinished, vi } from 'vitest';
import type { ServiceCheck } from '../../../services/monitor/src/core/policy/check-definition.ts';
import { Graph } from '../../../services/monitor/src/core/causes/graph.ts';
import { OwnChecks } from '../../../services/monitor/src/traffic/checks/own-checks.ts';
import type { ProbeResult } from '../../../services/monitor/src/platform/probes/probes.ts';
import { formatState, parseState } from '../../../services/telemetry/src/feature/state.ts';
import { reportCheck } from '../../../services/monitor/src/traffic/checks/report.ts';
import { type SavedVotes, votesFile } from '../../../services/monitor/src/traffic/checks/saved-votes.ts';
import { type FinderView, finderViewOf, runFinders } from '../../../services/monitor/src/core/findings/finder.ts';
import { validPolicy } from '../../../services/monitor/src/core/policy/policy.fixture.ts';
import { type PolicyInForce, applyPolicy } from '../../../services/monitor/src/core/policy/policy.ts';
import { policyStatusKind } from '../../../services/monitor/src/core/policy/record.ts';
import type { RecordKind } from '../../../services/telemetry/src/records/record-kind.ts';
import { publishingTo } from '../../../services/telemetry/src/records/record-publisher.fixture.ts';

export interface SimulatedHost {
  readonly id: string;
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  state: NodeStatus['state'];
  stateSinceMs: number;
  checks: OwnChecks | null;
  isOverloaded?: boolean;
  stop?: () => Promise<void>;
  /** The content of its file of votes. */
  saved: string | null;
  clockOffsetSeconds: number;
  readonly records: Map<number, unknown>;
}

export const simulationStartMs = Date.UTC(2027, 0, 10, 12);
const measurementMs = 5_000;
const completeMeasurementMs = 15_000;

export class CheckSimulation {
  readonly hosts: SimulatedHost[];
  /** Every probe so far. */
  probes: { readonly host: SimulatedHost; readonly check: string }[] = [];
  urgentRecords = 0;
  /** The newest sentence of each finding that would have caused a notification, by the key of the finding. */
  readonly alerts = new Map<string, string>();
  /** The causes of all findings, with one entry for each change. */
  readonly timeline: string[] = [];
  answer: (host: SimulatedHost, check: ServiceCheck) => Partial<ProbeResult> = () => ({});
  #policy: PolicyInForce | null = null;
  #statuses: NodeStatus[] | null = null;

  private constructor(size: number, zones: readonly string[]) {
    this.hosts = Array.from({ length: size }, (_, index) => ({
      id: createHash('sha256').update(String(index)).digest('hex'),
      name: `host-${index + 1}`,
      labels: { zone: zones[index % zones.length] ?? '' },
      state: 'alive',
      stateSinceMs: 0,
      checks: null,
      saved: null,
      clockOffsetSeconds: 0,
      records: new Map(),
    }));
  }

  /** Resolves when every check has its first results. Host n has the address 10.0.0.n. */
  static async start(size: number, checks: object, zones = ['zone-a', 'zone-b', 'zone-c']): Promise<CheckSimulation> {
    const simulation = new CheckSimulation(size, zones);
    await simulation.apply(checks);
    vi.useFakeTimers({ now: simulationStartMs });
    onTestFinished(() => void vi.useRealTimers());
    for (const host of simulation.hosts) simulation.boot(host);
    await simulation.advance(20);
    return simulation;
  }

  async apply(checks: object): Promise<void> {
    const policy = await validPolicy({ checks });
    this.#policy = applyPolicy(policy, 'signed', { name: '', labels: {} });
  }

  boot(host: SimulatedHost, { runsChecks = true } = {}): void {
    host.records.clear();
    this.setRecord(host, policyStatusKind, { ...policyStatusKind.examples[0]!, runsChecks });
    const now = () => ({ wallMs: Date.now() + 1_000 * host.clockOffsetSeconds, monotonicMs: Date.now() });
    const timers = new TimerScheduler({ now }, (delayMs, onExpiry) => {
      const timer = setTimeout(onExpiry, delayMs);
      return { cancel: () => clearTimeout(timer) };
    });
    const scheduler = new TaskGroup(timers, (error) => expect.unreachable(String(error)));
    let currentVotes: (() => SavedVotes) | undefined;
    const save = async () => void (host.saved = currentVotes ? formatState(votesFile, currentVotes()) : host.saved);
    let isStopped = false;
    host.stop = () => {
      isStopped = true;
      scheduler.cancelAll();
      return save();
    };
    host.checks = new OwnChecks({
      self: host,
      network: {
        asOf: () => this.#asOf(host),
        statuses: () => this.#currentStatuses(),
        record: this.#record,
      },
      policy: () => this.#policy,
      publish: publishingTo((kind, value, { isUrgent }) => {
        this.urgentRecords += Number(isUrgent);
        this.setRecord(host, kind, value);
      }),
      clock: { now },
      scheduler,
      lastFindings: () => [],
      lastGraph: () => new Graph({ nodes: [] }, []),
      lookForCause: () => undefined,
      probe: async (check) => {
        this.probes.push({ host, check: check.name });
        const result = { outcome: 'passed', status: 0, durationMs: 10, certificate: null } as const;
        const answer = { ...result, ...this.answer(host, check) };
        await new Promise((resolve) =>
          setTimeout(resolve, answer.outcome.endsWith('timeout') ? check.timeoutMs : answer.durationMs),
        );
        return isStopped ? new Promise(() => undefined) : answer;
      },
      ownAddresses: () => [host.name.replace('host-', '10.0.0.')],
      savedAvailability: { loaded: null, track: () => undefined, save: async () => undefined },
      saved: {
        loaded: host.saved === null ? null : parseState(votesFile, host.saved),
        track: (current) => (currentVotes = current),
        save,
      },
    });
    this.#setState(host, 'alive');
  }

  /** Ends the process. Its last records stay in the views of the other nodes. */
  async kill(host: SimulatedHost, state: NodeStatus['state'] = 'failed'): Promise<void> {
    await host.stop?.();
    host.checks = null;
    this.#setState(host, state);
  }

  setRecord<Value>(host: SimulatedHost, kind: RecordKind<Value>, value: Value): void {
    host.records.set(kind.number, kind.decode(kind.encode(value)));
  }

  async advance(seconds: number): Promise<void> {
    for (let elapsedMs = 0; elapsedMs < 1_000 * seconds; elapsedMs += measurementMs) {
      this.#statuses = null;
      // A complete measurement makes every node read all members, which would take too long in a large network.
      const isComplete = this.hosts.length < 10 && Date.now() % completeMeasurementMs === 0;
      for (const host of this.hosts) host.checks?.update(isComplete, host.isOverloaded);
      await vi.advanceTimersByTimeAsync(measurementMs);
      const findings = this.findings();
      for (const { key, sentence, isQuiet } of findings) if (isQuiet !== true) this.alerts.set(key, sentence);
      const causes = findings.map(({ cause }) => cause).join();
      if (causes !== (this.timeline.at(-1) ?? '')) this.timeline.push(causes);
    }
  }

  /** Lets every node evaluate the checks, as a real node does by itself. */
  evaluateEverywhere(): void {
    for (const host of this.hosts)
      host.checks?.findings(
        finderViewOf({ asOf: this.#asOf(host), nodes: this.#currentStatuses(), record: this.#record }),
      );
  }

  probersOf(check: string): SimulatedHost[] {
    return this.hosts.filter(({ checks }) => checks?.names.includes(check));
  }

  findings(asOfChanges: Partial<AsOf> = {}): Finding[] {
    const { observer, view } = this.#observe(asOfChanges);
    return runFinders([() => observer.findings(view)], view);
  }

  /** The sentences of the findings, with a mark after each non-alerting finding. */
  sentences(asOfChanges: Partial<AsOf> = {}): string[] {
    return this.findings(asOfChanges).map(({ sentence, isQuiet }) =>
      isQuiet === true ? `${sentence} (quiet)` : sentence,
    );
  }

  report(): ReturnType<typeof reportCheck>[] {
    const { observer, view } = this.#observe({});
    return observer.verdicts(view).map((verdict) => reportCheck(verdict, view));
  }

  #observe(asOfChanges: Partial<AsOf>): { readonly observer: OwnChecks; readonly view: FinderView } {
    const host = this.hosts.find(({ checks }) => checks !== null)!;
    this.#statuses = null;
    const asOf = { ...this.#asOf(host), ...asOfChanges };
    return {
      observer: host.checks!,
      view: finderViewOf({ asOf, nodes: this.#currentStatuses(), record: this.#record }),
    };
  }

  #hostsById: ReadonlyMap<string, SimulatedHost> | undefined;

  readonly #record = <Value>(kind: RecordKind<Value>, id: string): Value | undefined =>
    (this.#hostsById ??= new Map(this.hosts.map((host) => [host.id, host]))).get(id)?.records.get(kind.number) as Value;

  #asOf({ id, name, clockOffsetSeconds }: SimulatedHost): AsOf {
    return { node: id, name, time: new Date(Date.now() + 1_000 * clockOffsetSeconds).toISOString() };
  }

  #setState(host: SimulatedHost, state: NodeStatus['state']): void {
    if (host.state !== state) host.stateSinceMs = Date.now();
    host.state = state;
    for (const { checks } of this.hosts) checks?.onMembersChanged();
  }

  #currentStatuses(): NodeStatus[] {
    return (this.#statuses ??= this.hosts.map(({ id, name, labels, state, stateSinceMs, clockOffsetSeconds }) => {
      const stateSinceSeconds = (Date.now() - stateSinceMs) / 1_000;
      const ageSeconds = state === 'alive' ? 0 : stateSinceSeconds;
      const stop = state === 'left' && { stopReason: 'shut-down' };
      return { id, name, labels, state, stateSinceSeconds, ageSeconds, clockOffsetSeconds, ...stop } as NodeStatus;
    }));
  }
}
