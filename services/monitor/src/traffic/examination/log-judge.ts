/**
 * Compares what the examined services log now with what they logged before the symptom.
 *
 * The earlier log is read once, as the baseline. Each sample then reads only what has been added, so a busy log is read whole.
 * The text is split into records (log-records.ts), each record is reduced to its message (log-messages.ts), and equal messages
 * are counted (log-patterns.ts).
 */
import { BoundedMap } from '@starling/gossip';
import type { WatchedSources } from '../../records/gap-subjects.ts';
import { withoutAddresses } from '../../platform/foreign-text.ts';
import { known, reasonOf, type Result, type Unknown, unknown } from '@starling/telemetry/machine';
import type { Machine } from '../../machine/machine.ts';
import { type ErrorLine, reportLimits, type ServiceReport } from '../common/service-reports.ts';
import { logMemoryMs } from './log-files.ts';
import {
  byImportance,
  compare,
  type Excerpt,
  lastWordsOf,
  type Pattern,
  recurringIn,
  sumOf,
  type Tally,
  tallyOf,
  unseenIn,
} from './log-patterns.ts';
import type { Log } from './log-source.ts';
import { ServiceLog } from './logs.ts';

const maxWatchedUnits = 256;
/** A fault begins at most this long before its symptom is dated. */
const leadMs = 45_000;
/** A check may notice a fault a minute late, so the first seconds of a new container may already belong to the fault. */
const minBaselineMs = { ofNewService: 25_000, otherwise: 1_000 } as const;
const windowMs = 90_000;
/** The errors of a fault may go on for this time after its examination has ended. */
const aftermathMs = 60_000;
const mebibyte = 1_024 * 1_024;
/** The baseline is longer than each later excerpt, so that a rare record is not taken for a new record. */
export const maxLogBytes = { baseline: 64 * mebibyte, excerpt: 32 * mebibyte, lastWords: mebibyte / 4 } as const;
/** The number of different records of each level that are reduced to their messages. */
const maxQuoted = { baseline: 600, excerpt: 150 } as const;

export interface FoundLine extends ErrorLine, Pick<Pattern, 'upstream' | 'endpoint'> {
  readonly source: string;
  /** True if the service was created just before the symptom, so that nobody knows whether the line is new. */
  readonly lacksPast?: true;
}

/** A line in the log of a web server, with the unit that has written the line. */
export interface RelayedLine {
  readonly author: string;
  readonly line: FoundLine;
}

type FoundPattern = Pattern & Pick<FoundLine, 'source' | 'lacksPast'> & { readonly spanMs: number };

/** What the examination of one service has read so far. */
interface Reading {
  readonly splitMs: number;
  /** The baseline of each source. A source that could not be read has none, and is tried again. */
  readonly baselines: Map<string, Tally>;
  samples: { readonly middleMs: number; readonly tallies: ReadonlyMap<string, Tally | Unknown> }[];
  /** The errors and warnings that the baseline lacks, however rare and old they are. Kept only for a suspect service. */
  readonly unseen: Map<string, FoundPattern>;
  readUntilMs: number;
  hasAllBaselines: boolean;
  /** True if the log has had new errors, or could not be compared with its past. */
  mayHoldFault: boolean;
  readonly earlierFault: EarlierFault | undefined;
}

/** A recent fault, whose log lines must not enter the next baseline (platform/learning.ts). */
interface EarlierFault {
  readonly untilMs: number;
  /** The baselines from before the fault. */
  readonly baselines: ReadonlyMap<string, Tally>;
}

export class LogJudge {
  readonly #open: (unit: string) => Log;
  /** The units whose log files could be read at some time. */
  readonly #opened: WatchedSources;
  readonly #logs = new BoundedMap<string, Log>(maxWatchedUnits);
  readonly #readings = new Map<string, Reading>();
  readonly #earlierFaults = new Map<string, EarlierFault>();
  /** The lines that each web server passes on, by the unit of that web server. */
  readonly #relayed = new Map<string, readonly RelayedLine[]>();

  constructor(
    machine: Machine,
    open = (unit: string): Log => new ServiceLog(machine, unit),
    opened: WatchedSources = new Set(),
  ) {
    this.#opened = opened;
    this.#open = open;
  }

  /** Why a log file of a watched service cannot be read, with the remedy; null if all can be read. */
  get obstacle(): string | null {
    return [...this.#logs.values()].find(({ obstacle }) => obstacle !== undefined)?.obstacle ?? null;
  }

  /** The obstacle of a log that this node could read earlier; null if there is no such log. */
  get newObstacle(): string | null {
    return (
      [...this.#logs].find(([unit, log]) => log.obstacle !== undefined && this.#opened.has(unit))?.[1].obstacle ?? null
    );
  }

  /** Notes how long the log files of a unit are now. No content is read. */
  async mark(unit: string, group: string | undefined, nowMs: number): Promise<void> {
    const log = this.#logs.get(unit) ?? this.#open(unit);
    // Setting the log again makes the map evict the unit that has not been marked for longest.
    this.#logs.set(unit, log);
    await log.mark(group, nowMs);
    if (log.hasOpenFiles === true) this.#opened.add(unit);
  }

  /**
   * Returns the new errors of a unit. The list is empty only if every source was read and compared with its past.
   * @param isSuspect true if the unit shows another sign of a fault, so that an error need not repeat
   */
  // oxlint-disable-next-line complexity
  async newErrors(unit: string, symptomAtMs: number, nowMs: number, isSuspect = false): Promise<Result<FoundLine[]>> {
    const log = this.#logs.get(unit);
    if (log === undefined) return unknown('its unit is not known');
    const reading = this.#readings.get(unit) ?? this.#beginReading(unit, log, symptomAtMs, nowMs);
    const unread = await readBaselines(log, reading);
    const fromMs = Math.max(reading.readUntilMs, nowMs - windowMs);
    const tallies = await talliesOf(await log.read(fromMs, nowMs, maxLogBytes.excerpt), maxQuoted.excerpt);
    const recent = reading.samples.filter(({ middleMs }) => nowMs - middleMs < windowMs);
    reading.samples = [...recent, { middleMs: (fromMs + nowMs) / 2, tallies }];
    reading.readUntilMs = nowMs;

    const fresh: FoundPattern[] = [];
    const gaps: Unknown[] = tallies.size === 0 ? [unknown('it has no journal and no log file of its own')] : [];
    for (const [source, latest] of tallies) {
      const before = reading.baselines.get(source);
      const now = sumOf(reading.samples.map((sample) => sample.tallies.get(source)).filter(isTally));
      if (!isTally(latest)) gaps.push(latest);
      const isNewService = before?.beginsWithService === true;
      if (
        before === undefined ||
        before.spanMs < (isNewService ? minBaselineMs.ofNewService : minBaselineMs.otherwise)
      ) {
        reading.mayHoldFault ||= before !== undefined;
        gaps.push(unread.get(source) ?? unknown('it does not reach back to before the fault'));
        for (const pattern of isNewService ? recurringIn(now) : [])
          fresh.push({ ...pattern, source, spanMs: now.spanMs, lacksPast: true });
        continue;
      }
      const comparison = compare(before, now);
      fresh.push(...comparison.fresh.map((pattern) => ({ ...pattern, source, spanMs: now.spanMs })));
      for (const [key, pattern] of isSuspect ? unseenIn(before, now) : [])
        if (reading.unseen.size < reportLimits.lines)
          reading.unseen.set(key, { ...pattern, source, spanMs: now.spanMs });
      if (comparison.isUndecided) gaps.push(unknown('too little of it is from before the fault'));
      if (now.omitted.error > 0) gaps.push(unknown('it has too many different errors'));
    }
    if (fresh.length === 0 && isSuspect) fresh.push(...reading.unseen.values());
    if (fresh.length === 0) return gaps[0] ?? known([]);
    reading.mayHoldFault = true;
    const lines = byImportance(fresh).map(({ quotation, count, source, spanMs, upstream, endpoint, lacksPast }) => {
      const perMinute = Math.max(1, Math.round((60_000 * count) / Math.max(1_000, spanMs)));
      return { text: quotation, perMinute, source, upstream, endpoint, ...(lacksPast && { lacksPast }) };
    });
    return known(distinct(lines));
  }

  #beginReading(unit: string, log: Log, symptomAtMs: number, nowMs: number): Reading {
    const splitMs = Math.max(symptomAtMs - leadMs, nowMs - logMemoryMs / 2);
    const fault = this.#earlierFaults.get(unit);
    const reading = newReading(splitMs, splitMs - (fault?.untilMs ?? 0) < logMemoryMs ? fault : undefined);
    this.#readings.set(unit, reading);
    log.searchAgain?.();
    return reading;
  }

  /** Returns the records that say why a unit has ended. */
  async lastErrors(unit: string, endedAtMs: number, nowMs: number): Promise<Result<FoundLine[]>> {
    // The span includes the present millisecond.
    const excerpts = await this.#logs.get(unit)?.read(endedAtMs - leadMs, nowMs + 1, maxLogBytes.lastWords);
    const errors: FoundLine[] = [];
    const others: FoundLine[] = [];
    let gap: Unknown | undefined;
    for (const [source, excerpt] of excerpts ?? []) {
      const words = 'text' in excerpt ? await lastWordsOf(excerpt).catch(describeFailure) : excerpt;
      if ('lines' in words)
        (words.hasError ? errors : others).push(...words.lines.map((line) => ({ ...line, source })));
      else gap ??= words;
    }
    const lines = distinct(errors.length > 0 ? errors : others);
    return lines.length === 0 && gap !== undefined ? gap : known(lines);
  }

  /** Notes which lines in the log of a web server were written by other units. */
  noteRelayed(webServer: string, lines: readonly RelayedLine[]): void {
    this.#relayed.set(webServer, lines);
  }

  /** Returns the new errors that a unit has written into the logs of web servers. */
  relayedFrom(unit: string): FoundLine[] {
    return [...this.#relayed.values()].flat().flatMap(({ author, line }) => (author === unit ? line : []));
  }

  /** Forgets what was read, but remembers which part of the log belongs to a fault. */
  endExamination(unit: string, nowMs: number): void {
    const { mayHoldFault = false, baselines = new Map<string, Tally>() } = this.#readings.get(unit) ?? {};
    for (const [other, { untilMs }] of this.#earlierFaults)
      if (nowMs - untilMs > logMemoryMs) this.#earlierFaults.delete(other);
    if (mayHoldFault) this.#earlierFaults.set(unit, { untilMs: nowMs + aftermathMs, baselines });
    this.forget(unit);
  }

  /** Drops the baseline of a unit, so that the next reading compares the log with a later past. */
  forget(unit: string): void {
    this.#readings.delete(unit);
    this.#relayed.delete(unit);
  }
}

function newReading(splitMs: number, earlierFault: EarlierFault | undefined): Reading {
  return {
    splitMs,
    baselines: new Map(),
    samples: [],
    unseen: new Map(),
    readUntilMs: splitMs,
    hasAllBaselines: false,
    mayHoldFault: false,
    earlierFault,
  };
}

/** Reads the baselines that are missing, and returns the reason for each source that has failed. */
async function readBaselines(log: Log, reading: Reading): Promise<Map<string, Unknown>> {
  const unread = new Map<string, Unknown>();
  if (reading.hasAllBaselines) return unread;
  const { splitMs, earlierFault } = reading;
  const fromMs = Math.min(splitMs, earlierFault?.untilMs ?? splitMs - logMemoryMs);
  const excerpts = await log.read(fromMs, splitMs, maxLogBytes.baseline);
  const missing = [...excerpts].filter(([source]) => !reading.baselines.has(source));
  for (const [source, tally] of await talliesOf(missing, maxQuoted.baseline))
    if (isTally(tally)) reading.baselines.set(source, withEarlierBaseline(tally, earlierFault?.baselines.get(source)));
    else unread.set(source, tally);
  reading.hasAllBaselines = [...unread.values()].every(({ isAbsent }) => isAbsent === true);
  return unread;
}

/** Adds the baseline from before an earlier fault, unless the service is new, or a series of faults has made the baseline long. */
function withEarlierBaseline(tally: Tally, earlier: Tally | undefined): Tally {
  const isUseful = earlier !== undefined && tally.beginsWithService !== true && earlier.spanMs < 3 * logMemoryMs;
  return isUseful ? sumOf([earlier, tally]) : tally;
}

async function talliesOf(
  excerpts: Iterable<readonly [string, Excerpt | Unknown]>,
  maxRecords: number,
): Promise<Map<string, Tally | Unknown>> {
  const tallies = new Map<string, Tally | Unknown>();
  for (const [source, excerpt] of excerpts)
    tallies.set(source, 'text' in excerpt ? await tallyOf(excerpt, maxRecords).catch(describeFailure) : excerpt);
  return tallies;
}

function isTally(tally: Tally | Unknown | undefined): tally is Tally {
  return tally !== undefined && 'patterns' in tally;
}

function describeFailure(error: unknown): Unknown {
  return unknown(reasonOf(error));
}

/** Returns the lines as a report holds them. The journal and a container's log are known from the unit, and need no name. */
export function reportedLines(lines: readonly FoundLine[]): Pick<ServiceReport, 'errors' | 'logSource'> {
  const source = withoutAddresses(lines[0]?.source ?? '');
  const isNamed = source.includes('/') && Buffer.byteLength(source) <= reportLimits.sourceBytes;
  return { errors: lines.map(({ text, perMinute }) => ({ text, perMinute })), ...(isNamed && { logSource: source }) };
}

/** A service may write the same record into its journal and into a file. */
export function distinct(lines: readonly FoundLine[]): FoundLine[] {
  return lines
    .filter(({ text }, index) => lines.findIndex((other) => other.text === text) === index)
    .slice(0, reportLimits.lines);
}
