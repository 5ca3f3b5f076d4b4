/**
 * Measures how a record spreads through the network, for the web UI. Nothing is sent unless somebody asks `GET /v1/trace`.
 *
 * The asked node requests a mark from one machine, and the machines take turns. That machine signs a mark, which travels
 * like any urgent record. Each node that receives the mark reports its age and the peer that has delivered it. That report
 * goes only to the nodes that are read, so a trace takes two broadcasts. The relays add up the age from their own waits and
 * round trips, so no clocks are compared:
 *
 *     nas signs;  pi +48 ms from nas;  office +139 ms from pi
 *
 * Programs on the library sign and report too, so the network layer has that part (`TraceParticipant`). In a large network,
 * only a sample of the members reports.
 */
import { compareNames, type TraceResponse } from '@starling/contract';
import { type NodeId, tracePrefixOf, type TraceStep } from '@starling/gossip';
import { isReporter, maxReporters, traceIntervalMs, TraceParticipant } from '@starling/network/traces';
import { readBoolean, setting, type ValidSettingValues } from '@starling/runtime';
import type { Feature, FeatureContext } from '../feature/feature.ts';
import type { Needs } from '../feature/needs.ts';
import { findNode } from '../members/find-node.ts';
import { traceKind } from './record.ts';

const settings = {
  traces: setting(
    'TRACES',
    'true',
    readBoolean,
    'Lets this node take part in the measured spreading of a record that the web UI shows. Its report tells every member the name of one of its peers, and no address.',
  ),
} as const;

type Context = FeatureContext<ValidSettingValues<typeof settings>> & Needs<'getsLiveRecords'>;

/** A request without a mark is given up after this time, and so is a missing report. */
const deadlineMs = 4_000;

interface Trace {
  readonly number: number;
  readonly origin: NodeId;
  /** When this node received the mark, on the monotonic clock and as a Unix time. */
  readonly seenAtMs: number;
  readonly wallMs: number;
  readonly arrivals: Map<NodeId, TraceStep>;
}

export const tracesFeature: Feature<typeof settings, Needs<'getsLiveRecords'>> = {
  settings,
  start: (context) => {
    const tracer = new Tracer(context);
    const { self, network, clock, scheduler, random } = context;
    const participant = new TraceParticipant({
      self: self.id,
      clock,
      scheduler,
      random,
      memberCount: () => network.nodeCount(),
      publish: (step, delivery) => context.publish(traceKind, step, delivery),
      onStep: (origin, step) => (step.type === 'mark' ? tracer.onMark(origin, step) : tracer.onArrival(origin, step)),
    });
    return {
      ...(context.settings.traces && { onEvent: (event) => participant.onEvent(event) }),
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
  #markSeenAtMs = Number.NEGATIVE_INFINITY;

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
    const beganAtMs = Math.max(this.#requestedAtMs, this.#markSeenAtMs);
    if (own.traces && origin !== undefined && members.length > 1 && this.#nowMs >= beganAtMs + this.#intervalMs) {
      this.#lastOrigin = origin;
      this.#requestedAtMs = this.#nowMs;
      const atMs = this.#context.clock.now().wallMs;
      const request: TraceStep = { type: 'request', atMs, trace: 0, node: tracePrefixOf(origin), ageMs: 0, hops: 0 };
      this.#context.publish(traceKind, request, { isUrgent: true });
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

  onMark(origin: NodeId, step: TraceStep): void {
    const arrivals = new Map([...this.#earlyArrivals].filter(([, { trace }]) => trace === step.trace));
    this.#earlyArrivals.clear();
    this.#markSeenAtMs = this.#nowMs;
    // A node that nobody reads gets no reports, and must not show that as a record that has reached nobody.
    if (!this.#context.getsLiveRecords()) return;
    const { wallMs } = this.#context.clock.now();
    this.#traces = [
      { number: step.trace, origin, seenAtMs: this.#nowMs, wallMs, arrivals },
      ...this.#traces.slice(0, 1),
    ];
  }

  onArrival(reporter: NodeId, step: TraceStep): void {
    const trace = this.#traces.find(({ number }) => number === step.trace);
    const arrivals = trace?.arrivals ?? this.#earlyArrivals;
    if (reporter !== trace?.origin && (arrivals.has(reporter) || arrivals.size < 4 * maxReporters))
      arrivals.set(reporter, step);
  }

  /** Returns the running members in the order of their turns. */
  #members(): NodeId[] {
    const running = this.#context.network.statuses().filter(({ state }) => state === 'alive');
    return running.sort(compareNames).map(({ id }) => id);
  }

  #unreported({ number, origin, arrivals }: Trace, members: readonly NodeId[]): NodeId[] {
    const nodeCount = this.#context.network.nodeCount();
    return members.filter((id) => id !== origin && !arrivals.has(id) && isReporter(id, number, nodeCount));
  }

  #describe(trace: Trace, members: readonly NodeId[]): NonNullable<TraceResponse['trace']> {
    const nodes = this.#context.network.statuses();
    const idsByPrefix = new Map(nodes.map(({ id }) => [tracePrefixOf(id), id]));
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
