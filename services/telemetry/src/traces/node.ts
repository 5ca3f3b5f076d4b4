/**
 * Measures how a record spreads through the network, for the web UI. Nothing is sent unless somebody asks `GET /v1/trace`.
 *
 * The asked node requests a mark from one machine, and the machines take turns. That machine signs a mark, which travels
 * like any urgent record. Each node that receives the mark reports its age and the peer that has delivered it. The relays add
 * up the age from their own waits and round trips, so no clocks are compared:
 *
 *     nas signs;  pi +48 ms from nas;  office +139 ms from pi
 *
 * In a large network, only a sample reports (sample.ts). A node marks and reports at most once in half an interval, so a
 * member that sends many requests causes little more traffic than an open web UI does.
 */
import { compareNames, type TraceResponse } from '@starling/contract';
import type { EngineEvent, NodeId } from '@starling/gossip';
import { readBoolean, setting, type ValidSettingValues } from '@starling/runtime';
import type { Feature, FeatureContext } from '../feature/feature.js';
import type { Needs } from '../feature/needs.js';
import { findNode } from '../members/find-node.js';
import { prefixOf, traceKind, traceNumbers, type TraceStep } from './record.js';
import { isReporter, maxReporters, traceIntervalMs } from './sample.js';

const settings = {
  traces: setting(
    'TRACES',
    'true',
    readBoolean,
    'Lets this node take part in the measured spreading of a record that the web UI shows. Its report tells every member the name of one of its peers, and no address.',
  ),
} as const;

type OwnNeeds = Needs<'nodesWithout'>;
type Context = FeatureContext<ValidSettingValues<typeof settings>> & OwnNeeds;
type MergedBundle = Extract<EngineEvent, { type: 'bundle-merged' }>;

/** A mark waits for the request to pass, and a report for the mark, so that neither delays the measured record. */
const markDelayMs = 100;
const reportDelayMs = 400;
/** A request without a mark is given up after this time, and so is a missing report. */
const deadlineMs = 4_000;
/** An older step belongs to a trace that is over. */
const maxStepAgeMs = 10_000;

interface Trace {
  readonly number: number;
  readonly origin: NodeId;
  /** When this node received the mark, on the monotonic clock and as a Unix time. */
  readonly seenAtMs: number;
  readonly wallMs: number;
  readonly arrivals: Map<NodeId, TraceStep>;
}

export const tracesFeature: Feature<typeof settings, OwnNeeds> = {
  settings,
  start: (context) => {
    const tracer = new Tracer(context);
    return {
      onEvent: (event) => {
        if (event.type === 'bundle-merged' && event.kinds.includes(traceKind.number)) tracer.onRecord(event);
      },
      handlers: { getTrace: ({ query }) => tracer.watch(query.origin) },
    };
  },
};

class Tracer {
  readonly #context: Context;
  /** The two latest traces, newest first. */
  #traces: readonly Trace[] = [];
  /** On a slow link, the reports of other nodes can overtake the mark. */
  readonly #earlyArrivals = new Map<NodeId, TraceStep>();
  #lastOrigin: NodeId | null = null;
  #requestedAtMs = Number.NEGATIVE_INFINITY;
  #markedAtMs = Number.NEGATIVE_INFINITY;
  #reportedAtMs = Number.NEGATIVE_INFINITY;

  constructor(context: Context) {
    this.#context = context;
  }

  get #nowMs(): number {
    return this.#context.clock.now().monotonicMs;
  }

  get #intervalMs(): number {
    return traceIntervalMs(this.#context.network.nodeCount());
  }

  /** Begins the next trace if it is due, and returns the latest complete trace. @throws ProblemError */
  watch(wantedOrigin: string | undefined): TraceResponse {
    const { network, settings: own } = this.#context;
    const members = this.#members();
    const origin =
      wantedOrigin === undefined
        ? members[(members.indexOf(this.#lastOrigin ?? '') + 1) % members.length]
        : findNode(network.statuses(), wantedOrigin).id;
    const beganAtMs = Math.max(this.#requestedAtMs, this.#traces[0]?.seenAtMs ?? Number.NEGATIVE_INFINITY);
    if (own.traces && origin !== undefined && members.length > 1 && this.#nowMs >= beganAtMs + this.#intervalMs) {
      this.#lastOrigin = origin;
      this.#requestedAtMs = this.#nowMs;
      this.#publish({ type: 'request', trace: 0, node: prefixOf(origin), ageMs: 0, hops: 0 });
    }
    const [newest] = this.#traces;
    const complete = this.#traces.find(
      (trace) => this.#nowMs >= trace.seenAtMs + deadlineMs || this.#unreported(trace, members).length === 0,
    );
    const awaitsMark = this.#nowMs < this.#requestedAtMs + deadlineMs && (newest?.seenAtMs ?? -1) < this.#requestedAtMs;
    return {
      asOf: network.asOf(),
      state: !own.traces ? 'off' : awaitsMark || newest !== complete ? 'measuring' : 'waiting',
      intervalSeconds: this.#intervalMs / 1_000,
      trace: complete === undefined ? null : this.#describe(complete, members),
    };
  }

  onRecord({ origin, bundle, via, hops, ageMs, uncappedAgeMs = ageMs, path }: MergedBundle): void {
    const { self, network, scheduler, random, settings: own } = this.#context;
    const step = network.record(traceKind, origin);
    const isFresh = step !== undefined && Math.abs(bundle.timeMs - step.atMs) < 1_000 && ageMs < maxStepAgeMs;
    if (!own.traces || !isFresh || path === 'restored') return;
    if (step.type === 'arrival') return this.#onArrival(origin, step);
    if (step.type === 'request') {
      if (step.node !== prefixOf(self.id) || this.#nowMs < this.#markedAtMs + this.#intervalMs / 2) return;
      this.#markedAtMs = this.#nowMs;
      const trace = Math.floor(random() * traceNumbers);
      scheduler.after(markDelayMs, () => this.#publish({ type: 'mark', trace, node: '', ageMs: 0, hops: 0 }));
      return;
    }
    if (this.#nowMs < this.#reportedAtMs + this.#intervalMs / 2) return;
    this.#reportedAtMs = this.#nowMs;
    const arrivals = new Map([...this.#earlyArrivals].filter(([, { trace }]) => trace === step.trace));
    this.#earlyArrivals.clear();
    const { wallMs } = this.#context.clock.now();
    this.#traces = [
      { number: step.trace, origin, seenAtMs: this.#nowMs, wallMs, arrivals },
      ...this.#traces.slice(0, 1),
    ];
    if (via === null || !isReporter(self.id, step.trace, network.nodeCount())) return;
    const arrival = { type: 'arrival', trace: step.trace, node: prefixOf(via), ageMs: uncappedAgeMs, hops } as const;
    scheduler.after(reportDelayMs, () => this.#publish(arrival));
  }

  #onArrival(reporter: NodeId, step: TraceStep): void {
    const trace = this.#traces.find(({ number }) => number === step.trace);
    const arrivals = trace?.arrivals ?? this.#earlyArrivals;
    if (reporter !== trace?.origin && (arrivals.has(reporter) || arrivals.size < 4 * maxReporters))
      arrivals.set(reporter, step);
  }

  #publish(step: Omit<TraceStep, 'atMs'>): void {
    this.#context.publish(traceKind, { ...step, atMs: this.#context.clock.now().wallMs }, { isUrgent: true });
  }

  /** Returns the running nodes that know traces, which a program on the library does not, in the order of their turns. */
  #members(): NodeId[] {
    const lacking = new Set(this.#context.nodesWithout(traceKind.number));
    const running = this.#context.network.statuses().filter(({ id, state }) => state === 'alive' && !lacking.has(id));
    return running.sort(compareNames).map(({ id }) => id);
  }

  #unreported({ number, origin, arrivals }: Trace, members: readonly NodeId[]): NodeId[] {
    const nodeCount = this.#context.network.nodeCount();
    return members.filter((id) => id !== origin && !arrivals.has(id) && isReporter(id, number, nodeCount));
  }

  #describe(trace: Trace, members: readonly NodeId[]): NonNullable<TraceResponse['trace']> {
    const nodes = this.#context.network.statuses();
    const idsByPrefix = new Map(nodes.map(({ id }) => [prefixOf(id), id]));
    const arrivals = [...trace.arrivals].map(([node, step]) => ({
      node,
      via: idsByPrefix.get(step.node) ?? null,
      delaySeconds: step.ageMs / 1_000,
      hops: step.hops,
    }));
    return {
      id: trace.number,
      origin: trace.origin,
      time: new Date(trace.wallMs).toISOString(),
      isSampled: nodes.length > maxReporters,
      arrivals: arrivals.sort((a, b) => a.delaySeconds - b.delaySeconds || a.hops - b.hops),
      unreported: this.#unreported(trace, members),
    };
  }
}
