/**
 * Turns the series that one rule selects into one value for each service: a quantile, a share or a sum. The rule then compares
 * that value with its threshold, as it does with a gauge. Series without the label `service` belong to their machine.
 */
import { metricId, type MetricDefinition, unitOfHistogram } from '@starling/gossip';
import { boundsOfBucket, bucketLabel } from '@starling/contract';
import type { Reading } from '@starling/telemetry/feature';
import { Increase } from '@starling/telemetry/machine';
import { recordedSources } from '../recorded-readings.ts';
import type { Rule } from '../rule.ts';
import { fits } from '../selection.ts';
import { measureQuantile, measureShare, minOffendingEvents } from './event-measures.ts';
import { EventWindow, type Span } from './event-window.ts';
import { factsOfService, windowSecondsOf } from './question.ts';

/** Says whose readings an update has. A machine has all its readings in each update, and each program has its own updates. */
export interface Origin {
  readonly id: string;
  /** The ids of all origins that still run. */
  readonly presentIds: ReadonlySet<string>;
  /** The service of a program. */
  readonly service?: string;
  /** The monotonic time until which all running programs of the service have reported their events. */
  readonly reportedUntilMs?: number;
}

export const ownMachine: Origin = { id: '', presentIds: new Set(['']) };

/** A service without series keeps its alert for its window and this time, in which other machines judge its moved pods. */
const handoverMs = 120_000;
/** The events that a replica counts just after its start, or just before its end, are missing for at most this time. */
const changeMs = 30_000;
/** In a longer window, the missing events of one change hardly lower the sum. */
const maxGapEffectMs = 120_000;
/** No store has more buckets. A program that keeps changing its bounds must not fill the memory. */
const maxBuckets = 2_000;
/** A reading with a reason keeps its condition, and raises no `no-data`. */
const undecided = 'the service has too few values at present';

export class ServiceValues {
  readonly #byService = new Map<string, ServiceValue>();

  /** The series that the rule has selected last. */
  get metrics(): MetricDefinition[] {
    return [...this.#byService.values()].flatMap(({ metrics }) => metrics);
  }

  /** Takes the selected readings of one origin, and returns a reading for each service. */
  update(rule: Rule, readings: readonly Reading[], origin: Origin, nowMs: number): Reading[] {
    const selected = Map.groupBy(readings, ({ metric }) => metric.attributes['service'] ?? '');
    for (const [service, [first]] of selected)
      if (first !== undefined)
        this.#byService.getOrInsertComputed(service, () => new ServiceValue(rule, service, first.metric));
    return [...this.#byService].flatMap(([service, value]) => {
      if ((origin.service ?? service) === service) value.take(rule, selected.get(service) ?? [], origin, nowMs);
      const reading = value.read(rule, origin, nowMs);
      if (reading === null) this.#byService.delete(service);
      return reading ?? [];
    });
  }
}

/** Returns true if the windows of the first rule also serve the second rule. */
export function countsSameEvents(rule: Rule, other: Rule): boolean {
  const keyOf = ({ metric, quantile, share, sum, where, except, overSeconds }: Rule): string =>
    JSON.stringify([metric, quantile === undefined, share, sum, where, except, overSeconds]);
  return keyOf(rule) === keyOf(other);
}

interface Counter {
  readonly increase: Increase;
  readonly readAtMs: number;
}

/** What the last readings of one origin have said about one service. */
interface Part {
  readonly metrics: readonly MetricDefinition[];
  readonly counters: ReadonlyMap<string, Counter>;
  /** The sum of the gauges. */
  readonly level: number;
  /** The time of the newest value, or undefined if no series has a value. */
  readonly readAtMs: number | undefined;
  /** `gone`: there is no series. `lost`: no series has a value, and nothing explains that. */
  readonly state: 'known' | 'gone' | 'lost';
}

class ServiceValue {
  readonly #metric: MetricDefinition;
  readonly #isGauge: boolean;
  readonly #windowSeconds: number;
  #window: EventWindow;
  /** True from the loss of a window with too many buckets until the next window is full. */
  #hasOverflowed = false;
  readonly #parts = new Map<string, Part>();
  #lastValueAtMs = Number.NEGATIVE_INFINITY;
  /** Until this monotonic time, the sum may lack a part. */
  #partialUntilMs = Number.NEGATIVE_INFINITY;

  constructor(rule: Rule, service: string, example: MetricDefinition) {
    this.#isGauge = example.type === 'gauge';
    const attributes: MetricDefinition['attributes'] = service === '' ? {} : { service };
    this.#metric = { name: rule.metric, attributes, unit: unitOf(rule, example), type: 'gauge', exponent: 0 };
    this.#windowSeconds = windowSecondsOf(rule, this.#isGauge);
    this.#window = new EventWindow(this.#windowSeconds);
  }

  get metrics(): MetricDefinition[] {
    return [...this.#parts.values()].flatMap(({ metrics }) => metrics);
  }

  take(rule: Rule, readings: readonly Reading[], origin: Origin, nowMs: number): void {
    const previous = this.#parts.get(origin.id);
    const known = readings.filter(({ value }) => Number.isFinite(value));
    const newestMs = known.reduce((newest, { readAtMs = nowMs }) => Math.max(newest, readAtMs), -Infinity);
    // A program creates a counter with its first event, so a running program without the series has had no event.
    const isIdle = readings.length === 0 && !this.#isGauge;
    const readAtMs = known.length > 0 ? newestMs : isIdle ? origin.reportedUntilMs : undefined;
    if (previous === undefined) this.#window.beginNoEarlierThan(readAtMs ?? nowMs);
    const part: Part = {
      metrics: readings.length === 0 ? (previous?.metrics ?? []) : readings.map(({ metric }) => metric),
      counters: this.#isGauge ? new Map() : this.#count(rule, known, previous?.counters, nowMs),
      level: known.reduce((sum, { value = 0 }) => sum + value, 0),
      readAtMs,
      state: stateOf(readings, known.length > 0),
    };
    if (!continues(previous, part) || readings.some(lacksEvents)) this.#partialUntilMs = nowMs + changeMs;
    this.#parts.set(origin.id, part);
  }

  /** Returns null once the service has ended. */
  read(rule: Rule, origin: Origin, nowMs: number): Reading | null {
    for (const id of this.#parts.keys())
      if (!origin.presentIds.has(id) && this.#parts.delete(id)) this.#partialUntilMs = nowMs + changeMs;
    const parts = [...this.#parts.values()];
    const times = parts.flatMap(({ readAtMs }) => readAtMs ?? []);
    const { service } = this.#metric.attributes;
    const about = { metric: this.#metric, sources: recordedSources };
    if (times.length > 0) {
      const endMs = this.#isGauge ? nowMs : (origin.reportedUntilMs ?? Math.min(...times));
      const level = parts.reduce((sum, part) => sum + part.level, 0);
      const value = this.#advance(rule, level, endMs, nowMs);
      this.#limitBuckets();
      const reason = this.#hasOverflowed || this.#lacksBuckets(rule) ? undefined : undecided;
      return {
        ...about,
        value,
        reason,
        ...(service !== undefined && { facts: factsOfService(rule, service, this.#isGauge) }),
      };
    }
    this.#window.skipUntil(nowMs);
    const isOver = nowMs - this.#lastValueAtMs > 1_000 * this.#windowSeconds + handoverMs;
    if (isOver && parts.every(({ state }) => state === 'gone')) return null;
    return { ...about, value: undefined, reason: parts.some(({ state }) => state === 'lost') ? undefined : undecided };
  }

  #limitBuckets(): void {
    if (this.#window.kindCount > maxBuckets) {
      this.#window = new EventWindow(this.#windowSeconds);
      this.#hasOverflowed = true;
    } else if (this.#window.isFull) this.#hasOverflowed = false;
  }

  /** Returns true if events have come, but no bucket has, as with a summary or with a histogram beyond a limit. */
  #lacksBuckets({ quantile }: Rule): boolean {
    if (quantile === undefined || (this.#window.counts.get('') ?? 0) < minOffendingEvents) return false;
    return !this.#parts.values().some(({ metrics }) => metrics.some(({ attributes }) => bucketLabel in attributes));
  }

  /** Adds the increases to the window. The first total of a series, and its first total after a gap, count nothing. */
  #count(
    rule: Rule,
    readings: readonly Reading[],
    before: Part['counters'] | undefined,
    nowMs: number,
  ): Part['counters'] {
    const counters = new Map<string, Counter>();
    const spans = new Map<string, Span & { readonly counts: Map<string, number> }>();
    for (const { metric, value, readAtMs: toMs = nowMs } of readings) {
      const id = metricId(metric);
      const { increase = new Increase('program'), readAtMs: fromMs = toMs } = before?.get(id) ?? {};
      counters.set(id, { increase, readAtMs: toMs });
      const count = increase.next(value);
      if (count === 0) continue;
      const { counts } = spans.getOrInsertComputed(`${fromMs} ${toMs}`, () => ({ fromMs, toMs, counts: new Map() }));
      const kind = kindOfEvents(rule, metric);
      counts.set(kind, (counts.get(kind) ?? 0) + count);
    }
    for (const span of spans.values()) this.#window.add(span);
    return counters;
  }

  /** Moves the window, and returns the value to compare with the threshold, or undefined if no value decides the rule. */
  #advance(rule: Rule, level: number, endMs: number, nowMs: number): number | undefined {
    const window = this.#window;
    const fromMs = Number.isFinite(this.#lastValueAtMs) ? this.#lastValueAtMs : nowMs;
    this.#lastValueAtMs = nowMs;
    // The mean of a gauge is the rate of its integral.
    if (this.#isGauge && nowMs > fromMs)
      window.add({ fromMs, toMs: nowMs, counts: new Map([['', (level * (nowMs - fromMs)) / 1_000]]) });
    // A rule with `above` keeps counting, so that a crash-looping replica cannot stop the rule from firing.
    // The rule's window then has a gap.
    const gapMs = rule.above === undefined ? 0 : Math.min(1_000 * this.#windowSeconds, maxGapEffectMs);
    const isPartial = rule.sum === true && endMs < this.#partialUntilMs + gapMs;
    if (isPartial && rule.below !== undefined) window.skipUntil(endMs);
    else window.countUntil(endMs);
    if (!window.isFull) return undefined;
    const value = this.#windowSeconds === 0 ? level : measure(rule, window);
    // A part of a sum proves only that the whole sum is at least as high.
    return isPartial && (value ?? 0) <= (rule.above ?? rule.below ?? 0) ? undefined : value;
  }
}

/** Returns false if a part begins, ends or has no value. A replica may lack a gauge for good, as when only a leader has it. */
function continues(previous: Part | undefined, part: Part): boolean {
  if (previous?.state === 'gone' && part.state === 'gone') return true;
  return previous?.readAtMs !== undefined && part.readAtMs !== undefined;
}

/** A series that no replica has at present is absent, and not unknown. */
function lacksEvents({ value, reason, replica, isInterrupted = false }: Reading): boolean {
  return isInterrupted || (value === undefined && reason !== undefined && replica !== '');
}

function stateOf(readings: readonly Reading[], hasValue: boolean): Part['state'] {
  if (readings.length === 0) return 'gone';
  return hasValue || readings.some(({ reason }) => reason !== undefined) ? 'known' : 'lost';
}

function unitOf({ metric, quantile, share }: Rule, { type, unit }: MetricDefinition): string {
  if (quantile !== undefined) return unitOfHistogram(metric);
  if (share !== undefined) return '1';
  return type === 'counter' ? `${unit}/s` : unit;
}

function kindOfEvents({ quantile, share }: Rule, { attributes }: MetricDefinition): string {
  if (quantile !== undefined) return attributes[bucketLabel] ?? '';
  return share !== undefined && fits(share, attributes) ? 'matching' : '';
}

function measure(rule: Rule, { counts, seconds }: EventWindow): number | undefined {
  if (rule.quantile !== undefined) {
    const buckets = [...counts].flatMap(([name, count]) => {
      const bounds = boundsOfBucket(name);
      return bounds === undefined ? [] : { ...bounds, count };
    });
    return measureQuantile(rule.quantile, buckets, rule);
  }
  const all = counts.values().reduce((sum, count) => sum + count, 0);
  if (rule.share !== undefined) return measureShare(counts.get('matching') ?? 0, all, rule);
  return Number((all / seconds).toPrecision(10));
}
