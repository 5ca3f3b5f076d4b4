/**
 * The availability and the mean duration of each check over the last day, month and year.
 *
 * Every node sums up the verdicts that it computes anyway, under the check's name. The figures therefore do not depend
 * on which nodes probe, and they outlast an edit of the check. The probers publish their totals once an hour, and a node
 * that has joined later or was away fills its gaps from these totals.
 */
import type { Now } from '@starling/gossip';
import { maxChecks } from '../../core/policy/limits.js';
import type { FinderView } from '../../core/finder.js';
import { type StateDeclaration, stored } from '../../core/state.js';
import { median } from '../../core/verdicts/attempts.js';
import { checkTotalsKind, type SpanName, spanNames, type Totals } from './record.js';
import { type CheckVerdict, findEntry, localVerdictOf } from './verdicts.js';

/** `index` is the slot's start in Unix time, divided by its length. `durationSum` is milliseconds times `upSeconds`. */
type Slot = [index: number, observedSeconds: number, upSeconds: number, durationSum: number];
type History = Record<SpanName, Slot[]>;
export type Histories = Map<string, History>;

/** A span consists of the present slot and the `count` - 1 slots before it. */
const spans: Readonly<Record<SpanName, { readonly slotSeconds: number; readonly count: number }>> = {
  day: { slotSeconds: 3_600, count: 24 },
  month: { slotSeconds: 86_400, count: 30 },
  year: { slotSeconds: 14 * 86_400, count: 26 },
};
/** A removed check keeps its history until this many checks have one. */
const maxHistories = 3 * maxChecks;
/** A longer time between two verdicts is a pause of this node, about which nothing is known. */
const maxStepMs = 300_000;
/** While no check changes its state, the time is counted in steps of at least this length. */
const minStepMs = 10_000;
const fillIntervalMs = 60_000;
const minGapSeconds = 600;
/** In the first minutes of an hour, the probers' totals may still include a slot that has just left the span. */
const publicationMs = 300_000;

const slotList = stored.list(stored.list({ type: 'number', minimum: 0 }));

export const availabilityFile: StateDeclaration<Histories, (History & { name: string })[]> = {
  name: 'check-availability.json',
  maxBytes: 2 ** 20,
  content: 'availability of checks',
  schema: stored.list(stored.object({ name: stored.text, day: slotList, month: slotList, year: slotList })),
  toStored: (histories) => {
    const round = (slots: readonly Slot[]): Slot[] => slots.map((slot) => slot.map(Math.round) as Slot);
    return [...histories].map(([name, { day, month, year }]) => ({
      name,
      day: round(day),
      month: round(month),
      year: round(year),
    }));
  },
  fromStored: (entries) => {
    const isComplete = entries.every((entry) =>
      spanNames.every((span) => entry[span].every((slot) => slot.length >= 4)),
    );
    return isComplete ? new Map(entries.map(({ name, day, month, year }) => [name, { day, month, year }])) : null;
  },
};

export class Availability {
  readonly histories: Histories;
  #previous: { readonly verdicts: readonly CheckVerdict[]; readonly atMs: number } | null = null;
  #nextFillMs = 0;

  constructor(saved: Histories | null) {
    this.histories = saved ?? new Map<string, History>();
  }

  /** Counts the time since the previous call for the previous verdicts. */
  update(
    verdicts: readonly CheckVerdict[],
    { record }: Pick<FinderView, 'record'>,
    { monotonicMs, wallMs }: Now,
  ): void {
    const previous = this.#previous;
    const isFillDue = monotonicMs >= this.#nextFillMs && wallMs % 3_600_000 >= publicationMs;
    const isEarly = previous !== null && !isFillDue && monotonicMs - previous.atMs < minStepMs;
    if (isEarly && haveSameStates(verdicts, previous.verdicts)) return;
    this.#previous = { verdicts, atMs: monotonicMs };
    if (previous === null || monotonicMs - previous.atMs > maxStepMs) return;
    const observedSeconds = (monotonicMs - previous.atMs) / 1_000;
    if (isFillDue) this.#nextFillMs = monotonicMs + fillIntervalMs;
    for (const verdict of previous.verdicts) {
      const share = upShareOf(verdict);
      if (share === null) continue;
      const durationMs = median(
        verdict.places.flatMap(({ state, vote }) => (state === 'up' && vote ? vote.durationMs : [])),
      );
      const history = this.#historyOf(verdict.check.name);
      const step = { observedSeconds, upSeconds: share * observedSeconds, durationMs };
      for (const span of spanNames) addTo(history, span, indexAt(span, wallMs), step);
      if (isFillDue) this.#fillGaps(verdict, record, wallMs);
    }
  }

  totalsOf(name: string, span: SpanName, nowMs: number): Totals {
    const newest = indexAt(span, nowMs);
    const slots = (this.histories.get(name)?.[span] ?? []).filter(
      ([index]) => index > newest - spans[span].count && index <= newest,
    );
    const sumOf = (column: 1 | 2 | 3): number => slots.reduce((sum, slot) => sum + slot[column], 0);
    return { observedSeconds: sumOf(1), upSeconds: sumOf(2), durationMs: sumOf(3) / (sumOf(2) || 1) };
  }

  /** Spreads what most probers have observed beyond this node's knowledge over the unobserved time, newest first. */
  #fillGaps({ check, places }: CheckVerdict, record: FinderView['record'], nowMs: number): void {
    const published = places.flatMap(({ node }) => findEntry(record(checkTotalsKind, node.id) ?? [], check) ?? []);
    // Among three probers, one alone must not write the history.
    if (published.length < (places.length > 2 ? 2 : 1)) return;
    for (const span of spanNames) {
      const { slotSeconds, count } = spans[span];
      // Take each figure as a median, so that one prober cannot dictate it.
      const medianOf = (valueOf: (totals: Totals) => number): number =>
        median(published.map((totals) => valueOf(totals[span])));
      const own = this.totalsOf(check.name, span, nowMs);
      const gapSeconds = medianOf(({ observedSeconds }) => observedSeconds) - own.observedSeconds;
      if (gapSeconds < minGapSeconds) continue;
      const downSeconds = medianOf(downSecondsOf) - downSecondsOf(own);
      const upShare = 1 - Math.min(1, Math.max(0, downSeconds / gapSeconds));
      const durationMs = medianOf((totals) => totals.durationMs);
      const history = this.#historyOf(check.name);
      const newest = indexAt(span, nowMs);
      for (let index = newest, leftSeconds = gapSeconds; index > newest - count && leftSeconds > 0; index--) {
        const pastSeconds = Math.min(slotSeconds, nowMs / 1_000 - index * slotSeconds);
        const knownSeconds = history[span].find((slot) => slot[0] === index)?.[1] ?? 0;
        const observedSeconds = Math.max(0, Math.min(leftSeconds, pastSeconds - knownSeconds));
        addTo(history, span, index, { observedSeconds, upSeconds: upShare * observedSeconds, durationMs });
        leftSeconds -= observedSeconds;
      }
    }
  }

  #historyOf(name: string): History {
    const history = this.histories.get(name) ?? { day: [], month: [], year: [] };
    // Keep the map in the order of last use, so that the check that was removed first is forgotten first.
    this.histories.delete(name);
    this.histories.set(name, history);
    if (this.histories.size > maxHistories) this.histories.delete(this.histories.keys().next().value as string);
    return history;
  }
}

function haveSameStates(verdicts: readonly CheckVerdict[], others: readonly CheckVerdict[]): boolean {
  const isSame = ({ check, state, affected }: CheckVerdict, other: CheckVerdict | undefined): boolean =>
    other?.check.id === check.id && other.state === state && other.affected.length === affected.length;
  return verdicts.length === others.length && verdicts.every((verdict, index) => isSame(verdict, others[index]));
}

/** Returns the fraction of visitors that the service serves at present, or null if that is unknown. */
function upShareOf(verdict: CheckVerdict): number | null {
  const verdicts = verdict.check.isOnEachNode ? verdict.places.map(localVerdictOf) : [verdict];
  const shares = verdicts.flatMap(({ state, affected }) => {
    if (state === 'unreliable') return 1 - median(affected.map(({ quality }) => quality.unreliable?.share ?? 0));
    return state === 'unknown' ? [] : Number(state !== 'down');
  });
  return shares.length === 0 ? null : shares.reduce((sum, share) => sum + share) / shares.length;
}

function downSecondsOf({ observedSeconds, upSeconds }: Totals): number {
  return observedSeconds - upSeconds;
}

function indexAt(span: SpanName, unixMs: number): number {
  return Math.floor(unixMs / 1_000 / spans[span].slotSeconds);
}

function addTo(
  history: History,
  span: SpanName,
  index: number,
  { observedSeconds, upSeconds, durationMs }: Totals,
): void {
  let slot = history[span].find(([other]) => other === index);
  if (slot === undefined) {
    slot = [index, 0, 0, 0];
    // Keep the nearest slots instead of the newest, so that a wrong clock for a short time loses little.
    const nearest = [slot, ...history[span]].sort((a, b) => Math.abs(a[0] - index) - Math.abs(b[0] - index));
    history[span] = nearest.slice(0, spans[span].count + 1);
  }
  slot[1] += observedSeconds;
  slot[2] += upSeconds;
  slot[3] += upSeconds * durationMs;
}
