/**
 * The availability and the mean duration of each check over the last day, month and year, and in each calendar month.
 *
 * Every node sums up the timeline of each check (timeline.ts), under the check's name. The figures therefore do not depend
 * on which nodes probe, and they outlast an edit of the check. A node that has joined later or was away adopts the
 * histories of its peers, and so does each side of a split when the split heals (slot-merge.ts).
 */
import { BoundedMap } from '@starling/gossip';
import { maxChecks } from '../../core/policy/limits.ts';
import { confirmedEntries } from '../../core/replicated/confirmed-entries.ts';
import { type StateDeclaration, stored } from '@starling/telemetry/records';
import { type SpanName, spanNames, type Totals } from './record.ts';
import { type GoodTimes, noteGoodTime } from './counted-harm.ts';
import { mergeSlots, type Slot } from './slot-merge.ts';
import type { Period } from './timeline.ts';

/** The index of a slot in `calendar` counts the months in UTC since the year 0. Files before 0.7.0 have no such slots. */
type History = Record<SpanName, Slot[]> &
  GoodTimes & {
    calendar?: Slot[];
    /** The Unix time since which this node has known the check. Absent in the files of releases up to 0.8.0. */
    sinceMs?: number;
    /** The Unix time up to which this node has counted a site that only its own machine serves. Absent for other sites. */
    ownUntilMs?: number;
  };
export type Histories = Map<string, History>;

/** A span consists of the present slot and the `count` - 1 slots before it. */
const spans: Readonly<Record<SpanName, { readonly slotSeconds: number; readonly count: number }>> = {
  day: { slotSeconds: 3_600, count: 24 },
  month: { slotSeconds: 86_400, count: 30 },
  year: { slotSeconds: 14 * 86_400, count: 26 },
};
const calendarMonths = 13;
const maxTimeOffMs = 366 * 86_400_000;
/** A removed check keeps its history until this many checks have one. */
const maxHistories = 3 * maxChecks;

const slotList = stored.list(stored.list({ type: 'number', minimum: 0 }));

export const availabilityFile: StateDeclaration<Histories, (History & { name: string })[]> = {
  name: 'check-availability.json',
  maxBytes: 2 ** 20,
  content: 'availability of checks',
  hasMeasurements: true,
  schema: stored.list(
    stored.object(
      { name: stored.text, day: slotList, month: slotList, year: slotList },
      { calendar: slotList, served: slotList, sinceMs: stored.time, ownUntilMs: stored.time },
    ),
  ),
  toStored: (histories) => {
    const round = (slots: readonly Slot[]): Slot[] => slots.map((slot) => slot.map(Math.round) as Slot);
    return [...histories].map(([name, history]) => ({
      name,
      ...history,
      day: round(history.day),
      month: round(history.month),
      year: round(history.year),
      ...(history.calendar && { calendar: round(history.calendar) }),
    }));
  },
  fromStored: (entries) => {
    const isComplete = entries.every((entry) =>
      [...spanNames.flatMap((span) => entry[span]), ...(entry.calendar ?? [])].every((slot) => slot.length >= 4),
    );
    if (!isComplete) return null;
    const isPair = ({ length }: readonly number[]): boolean => length === 2;
    return new Map(
      entries.map(({ name, served, ...rest }) => [name, { ...rest, ...(served && { served: served.filter(isPair) }) }]),
    );
  },
};

/** The failing share of a period as it was counted so far, and as it is now. A share of null is unknown, and is not counted. */
interface ShareChange {
  readonly before: number | null;
  readonly after: number | null;
  readonly durationMs: number;
}

export interface MonthTotals extends Totals {
  /** Such as `2027-01`. */
  readonly month: string;
}

export class Availability {
  /** The map is in the order of last use, so that the check that was removed first is forgotten first. */
  readonly histories: Histories = new BoundedMap<string, History>(maxHistories);
  #hasNewCheck = false;

  constructor(saved: Histories | null) {
    for (const [name, history] of saved ?? []) this.histories.set(name, history);
  }

  count(name: string, { fromMs, untilMs }: Period, { before, after, durationMs }: ShareChange): void {
    if (before === after) return;
    const history = this.#historyOf(name);
    this.#hasNewCheck ||= history.sinceMs === undefined;
    history.sinceMs ??= startOf(history, fromMs);
    const observedShare = Number(after !== null) - Number(before !== null);
    const upShare = (before ?? 1) - (after ?? 1);
    // Every slot begins with a full hour, so an hour never belongs to two slots.
    for (let startMs = fromMs; startMs < untilMs;) {
      const endMs = Math.min(untilMs, (Math.floor(startMs / 3_600_000) + 1) * 3_600_000);
      const seconds = (endMs - startMs) / 1_000;
      const totals = { observedSeconds: observedShare * seconds, upSeconds: upShare * seconds, durationMs };
      for (const span of spanNames) addTo(history, span, indexAt(span, startMs), totals);
      startMs = endMs;
    }
  }

  /** Notes up to when a site has been counted while only this machine serves it. Null ends that state. */
  noteOwnSite(name: string, untilMs: number | null): void {
    const history = this.histories.get(name);
    if (history === undefined) return;
    if (untilMs === null) delete history.ownUntilMs;
    else history.ownUntilMs = Math.max(0, Math.round(untilMs));
  }

  /** The names of the sites for which the next start would count the time off. */
  get ownSites(): string[] {
    return [...this.histories].flatMap(([name, { ownUntilMs }]) => (ownUntilMs === undefined ? [] : name));
  }

  /**
   * Counts the time between two boots as down for each site that only this machine serves, and returns these periods.
   * Call this method at the start, before the peers fill that time.
   */
  countTimeOff(bootAtMs: number): Map<string, Period> {
    const periods = new Map<string, Period>();
    for (const [name, { ownUntilMs, day }] of [...this.histories]) {
      this.noteOwnSite(name, null);
      // A boot after more than a year is rather a clock that was wrong.
      if (ownUntilMs === undefined || bootAtMs <= ownUntilMs || bootAtMs - ownUntilMs > maxTimeOffMs) continue;
      // A file that release 0.9.0 has written after a rollback has an outdated field beside later counts.
      if (day.some(([index]) => index > indexAt('day', ownUntilMs))) continue;
      const period = { fromMs: ownUntilMs, untilMs: bootAtMs };
      this.count(name, period, { before: null, after: 1, durationMs: 0 });
      periods.set(name, period);
    }
    return periods;
  }

  /** Returns true once after the history of a check has begun. */
  takeHasNewCheck(): boolean {
    const hasNewCheck = this.#hasNewCheck;
    this.#hasNewCheck = false;
    return hasNewCheck;
  }

  goodTimesOf(name: string): GoodTimes {
    return this.#historyOf(name);
  }

  /** Merges the histories of peers into the histories of this node. */
  adopt(copies: readonly Histories[], nowMs: number, quorum = 2): void {
    const names = confirmedEntries(
      copies.map((copy) => [...copy.keys()]),
      String,
      () => 0,
    );
    const known = [...this.histories.keys()].filter((name) => copies.some((copy) => copy.has(name)));
    for (const name of [...new Set([...known, ...names])].slice(-maxHistories)) {
      const history = this.#historyOf(name);
      const others = copies.map((copy) => copy.get(name));
      const watched = { fromMs: history.sinceMs ?? nowMs, untilMs: nowMs };
      history.calendar = mergeSlots(
        calendarOf(history),
        others.map((other) => other?.calendar ?? []),
        (index) => commonSeconds(watched, Date.UTC(index / 12, index % 12), Date.UTC(index / 12, (index % 12) + 1)),
        quorum,
      ).slice(0, calendarMonths);
      for (const span of spanNames) {
        const slotMs = 1_000 * spans[span].slotSeconds;
        history[span] = mergeSlots(
          history[span],
          others.map((other) => other?.[span] ?? []),
          (index) => commonSeconds(watched, index * slotMs, (index + 1) * slotMs),
          quorum,
        ).slice(0, spans[span].count + 1);
      }
      this.#hasNewCheck ||= history.sinceMs === undefined;
      history.sinceMs = Math.min(watched.fromMs, startOf(history, nowMs));
      const served = others.map((other) => other?.served ?? []);
      for (const time of confirmedEntries(
        served,
        ([, lastMs]) => String(Math.round(lastMs / 10_000)),
        ([firstMs]) => -firstMs,
      ))
        noteGoodTime(history, ...time);
    }
  }

  /** Returns the calendar months in which the check had a verdict, newest first. */
  monthsOf(name: string): MonthTotals[] {
    const history = this.histories.get(name);
    return (history === undefined ? [] : calendarOf(history))
      .filter(([, observedSeconds]) => observedSeconds > 0)
      .sort((a, b) => b[0] - a[0])
      .map(([index, observedSeconds, upSeconds, durationSum]) => ({
        month: `${Math.floor(index / 12)}-${String((index % 12) + 1).padStart(2, '0')}`,
        observedSeconds,
        upSeconds,
        durationMs: durationSum / (upSeconds || 1),
      }));
  }

  totalsOf(name: string, span: SpanName, nowMs: number): Totals {
    const newest = indexAt(span, nowMs);
    const slots = (this.histories.get(name)?.[span] ?? []).filter(
      ([index]) => index > newest - spans[span].count && index <= newest,
    );
    const sumOf = (column: 1 | 2 | 3): number => slots.reduce((sum, slot) => sum + slot[column], 0);
    return { observedSeconds: sumOf(1), upSeconds: sumOf(2), durationMs: sumOf(3) / (sumOf(2) || 1) };
  }

  #historyOf(name: string): History {
    const history = this.histories.get(name) ?? { day: [], month: [], year: [] };
    this.histories.set(name, history);
    return history;
  }
}

/** Returns the latest time at which a history with so much observed time can have begun. */
function startOf({ year }: History, nowMs: number): number {
  return Math.max(
    0,
    Math.round(year.reduce((startMs, [, observedSeconds]) => startMs - 1_000 * observedSeconds, nowMs)),
  );
}

function commonSeconds(period: Period, fromMs: number, untilMs: number): number {
  return Math.max(0, Math.min(period.untilMs, untilMs) - Math.max(period.fromMs, fromMs)) / 1_000;
}

function monthAt(unixMs: number): number {
  const date = new Date(unixMs);
  return 12 * date.getUTCFullYear() + date.getUTCMonth();
}

const monthOfDay = (dayIndex: number): number => monthAt(1_000 * spans.month.slotSeconds * dayIndex);

/** A `check-availability.json` from before 0.7.0 has no calendar, which then begins with the stored 30 days. */
function calendarOf(history: History): Slot[] {
  return (history.calendar ??= history.month.reduce<Slot[]>(
    (slots, [day, observedSeconds, upSeconds, durationSum]) =>
      withTotals(slots, monthOfDay(day), calendarMonths, {
        observedSeconds,
        upSeconds,
        durationMs: durationSum / (upSeconds || 1),
      }),
    [],
  ));
}

function indexAt(span: SpanName, unixMs: number): number {
  return Math.floor(unixMs / 1_000 / spans[span].slotSeconds);
}

/** What is added to a day is added to its calendar month too. */
function addTo(history: History, span: SpanName, index: number, totals: Totals): void {
  if (span === 'month') history.calendar = withTotals(calendarOf(history), monthOfDay(index), calendarMonths, totals);
  history[span] = withTotals(history[span], index, spans[span].count + 1, totals);
}

function withTotals(slots: Slot[], index: number, maxSlots: number, totals: Totals): Slot[] {
  const known = slots.find(([other]) => other === index);
  const slot: Slot = known ?? [index, 0, 0, 0];
  // A correction that takes time back leaves the mean duration as it is.
  const durationMs = totals.upSeconds < 0 ? slot[3] / (slot[2] || 1) : totals.durationMs;
  slot[1] = Math.max(0, slot[1] + totals.observedSeconds);
  slot[2] = Math.max(0, slot[2] + totals.upSeconds);
  slot[3] = Math.max(0, slot[3] + totals.upSeconds * durationMs);
  if (known !== undefined) return slots;
  // Keep the nearest slots instead of the newest, so that a wrong clock for a short time loses little.
  return [slot, ...slots].sort((a, b) => Math.abs(a[0] - index) - Math.abs(b[0] - index)).slice(0, maxSlots);
}
