/** Counts the records of a log by their patterns, and finds the new patterns. Many healthy services log errors all day. */
import { type ErrorLine, reportLimits } from '../common/service-reports.ts';
import { fingerprintOf } from './log-fingerprint.ts';
import type { Level } from './log-levels.ts';
import { type Message, messageOf, withFurtherPart } from './log-messages.ts';
import { type LogRecord, RecordSplitter } from './log-records.ts';

/** What a service has logged in a span of time, oldest first. A long text comes in pieces, so that the node does not stall. */
export interface Excerpt {
  readonly text: string | AsyncIterable<string>;
  /** The time that the text covers, which is shorter than the requested time if the log is young or a limit was reached. */
  readonly spanMs: number;
  /** True if the service did not exist before the text, as with a container that a deployment has just created. */
  readonly beginsWithService?: boolean;
}

export interface Pattern extends Pick<Message, 'upstream' | 'endpoint'> {
  readonly level: Level;
  readonly count: number;
  /** The quotation of the first record with this pattern. */
  readonly quotation: string;
  /** True if the record only announces what the next record says, as "Error on connection 7:" does. */
  readonly isAnnouncement?: boolean;
  /** True if the pattern appears in several of the tallies that were added up. */
  readonly recurs?: boolean;
}

export interface Tally extends Omit<Excerpt, 'text'> {
  /** The patterns in the order of their first records. */
  readonly patterns: ReadonlyMap<string, Pattern>;
  /** The number of records of each level that a limit has left out. */
  readonly omitted: Readonly<Record<Level, number>>;
}

const levelsBySeverity: readonly Level[] = ['error', 'warning', 'none'];
const maxGroupsPerLevel = 5_000;
const minCount = 3;
/** A record with fewer words, counting its level, is taken for the heading of the next record. */
const minWords = 4;
/** A known pattern is new if it has become this many times as frequent. */
const minRise = 10;
/** The records of one burst are at most this many records and seconds apart. */
const burstGap = { records: 4, seconds: 5 } as const;
const maxLastRecords = 200;
/** A server logs this when its client has died or given up, so the record says nothing about a fault of the server. */
const lostClient =
  /could not \w+ data \w+ client|connection to client lost|EOF on client connection|client (?:closed|unexpected eof)|error \w+ communication packets/;

async function readRecords({ text }: Excerpt, onRecord: (record: LogRecord) => void): Promise<void> {
  const splitter = new RecordSplitter(onRecord);
  for await (const piece of typeof text === 'string' ? [text] : text) splitter.write(piece);
  splitter.end();
}

function fingerprintOfRecord({ lines, exceptions, fingerprint }: LogRecord): number {
  if (fingerprint !== undefined && lines.length === 1) return fingerprint;
  return (exceptions.length > 0 ? exceptions : lines.slice(0, 2)).reduce((hash, line) => fingerprintOf(line, hash), 0);
}

/** Quotes the `maxQuoted` most frequent records of each level. */
export async function tallyOf(excerpt: Excerpt, maxQuoted: number): Promise<Tally> {
  const groups = new Map(levelsBySeverity.map((level) => [level, new Map<number, Group>()]));
  const omitted = noOmissions();
  let position = 0;
  await readRecords(excerpt, (record) => {
    const ofLevel = groups.get(record.level);
    const fingerprint = fingerprintOfRecord(record);
    const group = ofLevel?.get(fingerprint);
    if (group !== undefined) group.count++;
    else if (ofLevel === undefined || ofLevel.size >= maxGroupsPerLevel) omitted[record.level]++;
    else ofLevel.set(fingerprint, { record, count: 1, position: position++ });
  });
  const quoted = [...groups.values()].flatMap((ofLevel) => {
    const ranked = [...ofLevel.values()].sort((a, b) => b.count - a.count);
    for (const { record, count } of ranked.slice(maxQuoted)) omitted[record.level] += count;
    return ranked.slice(0, maxQuoted);
  });
  const patterns = new Map<string, Pattern>();
  for (const { record, count } of quoted.sort((a, b) => a.position - b.position)) {
    const { pattern, level, quotation, ...server } = describe(record);
    const isAnnouncement =
      record.exceptions.length === 0 &&
      (record.lines[0]?.endsWith(':') === true || pattern.split(' ').length < minWords);
    if (quotation !== '' && !lostClient.test(quotation))
      add(patterns, pattern, { level, count, quotation, isAnnouncement, ...server });
  }
  return { spanMs: excerpt.spanMs, beginsWithService: excerpt.beginsWithService === true, patterns, omitted };
}

function noOmissions(): Record<Level, number> {
  return { error: 0, warning: 0, none: 0, routine: 0 };
}

interface Group {
  readonly record: LogRecord;
  readonly position: number;
  count: number;
}

function describe(record: LogRecord): Omit<Message, 'namesError'> & { level: Level } {
  const { pattern, quotation, namesError, ...server } = messageOf(record);
  const level = record.level === 'none' && namesError ? 'error' : record.level;
  // One word without a level says nothing.
  return { pattern, level, ...server, quotation: level === 'none' && !pattern.includes(' ') ? '' : quotation };
}

function add(patterns: Map<string, Pattern>, key: string, pattern: Pattern): void {
  const known = patterns.get(key);
  patterns.set(
    key,
    known === undefined ? pattern : { ...known, count: known.count + pattern.count, recurs: pattern.recurs === true },
  );
}

/** Adds up the tallies of successive spans of time. */
export function sumOf(tallies: readonly Tally[]): Tally {
  const patterns = new Map<string, Pattern>();
  for (const tally of tallies)
    for (const [key, pattern] of tally.patterns) add(patterns, key, { ...pattern, recurs: patterns.has(key) });
  const omitted = noOmissions();
  for (const tally of tallies) for (const level of levelsBySeverity) omitted[level] += tally.omitted[level];
  return { spanMs: tallies.reduce((sum, { spanMs }) => sum + spanMs, 0), patterns, omitted };
}

export interface Comparison {
  /** The new patterns, the most telling first. */
  readonly fresh: readonly Pattern[];
  /** True if an error or warning repeats, but the baseline is too short to show that it was absent before. */
  readonly isUndecided: boolean;
}

/**
 * An error or a warning is new if it repeats and was rare before. A record without a level may be ordinary work, which a rush
 * of visitors multiplies, so it is new only if it was absent before.
 */
export function compare(before: Tally, now: Tally): Comparison {
  const spanRatio = before.spanMs / Math.max(1_000, now.spanMs);
  const risen = [...now.patterns].flatMap(([key, pattern]) => {
    // The records that the baseline has left out may all be further examples of a pattern that it knows.
    const counted = before.patterns.get(key)?.count ?? 0;
    const countBefore = counted === 0 ? 0 : counted + before.omitted[pattern.level];
    const hasRisen =
      pattern.level === 'none'
        ? countBefore === 0 && before.omitted.none === 0
        : pattern.count * spanRatio >= minRise * countBefore;
    return pattern.count >= minCount && hasRisen ? [pattern] : [];
  });
  const fresh = risen.filter(({ count }) => count * spanRatio >= minCount);
  return { fresh, isUndecided: risen.some((pattern) => pattern.level !== 'none' && !fresh.includes(pattern)) };
}

/** Returns the errors and warnings that certainly did not appear before, with their keys. */
export function unseenIn(before: Tally, now: Tally): [string, Pattern][] {
  return [...now.patterns].filter(
    ([key, { level }]) => level !== 'none' && !before.patterns.has(key) && before.omitted[level] === 0,
  );
}

/**
 * Returns the errors and warnings of a service that has no past to compare with. Programs warn of many things as they start,
 * so a pattern counts only if it recurs.
 */
export function recurringIn({ patterns }: Tally): Pattern[] {
  return [...patterns.values()].filter(
    ({ level, count, recurs }) => level !== 'none' && count >= minCount && recurs === true,
  );
}

/**
 * Frequent patterns come first, then errors before warnings, and then the pattern that began a burst. A pattern of a single
 * sample, such as the refusals during a restart, is left out if another pattern recurs.
 */
export function byImportance<Item extends Pattern>(patterns: readonly Item[]): Item[] {
  const completed = patterns.map((pattern, index) => {
    const next = patterns[index + 1];
    const isContinued = pattern.isAnnouncement === true && next?.count === pattern.count;
    return isContinued ? { ...pattern, quotation: withFurtherPart(pattern.quotation, next.quotation) } : pattern;
  });
  const withLevel = completed.filter(({ level }) => level !== 'none');
  const telling = withLevel.length > 0 ? withLevel : completed;
  const recurring = telling.filter(({ recurs }) => recurs === true);
  const candidates = recurring.length > 0 ? recurring : telling;
  const highest = candidates.reduce((most, { count }) => Math.max(most, count), 0);
  const rankOf = ({ level, count }: Pattern): number => 2 * Number(4 * count < highest) + Number(level !== 'error');
  return candidates.sort((a, b) => rankOf(a) - rankOf(b));
}

export interface LastWords {
  readonly lines: readonly ErrorLine[];
  readonly hasError: boolean;
}

/**
 * Returns why a service has ended. The first error of the last burst says why ("unknown entry 'pm.max_childs'"), and the
 * later errors only say that the service gives up. Without any error, the last record that is not routine is quoted.
 */
export async function lastWordsOf(excerpt: Excerpt): Promise<LastWords> {
  const all: LogRecord[] = [];
  await readRecords(excerpt, (record) => all.push(record));
  const records = all
    .slice(-maxLastRecords)
    .map((record) => ({ ...describe(record), second: secondOfDay(record), label: record.header.label }))
    .filter(({ quotation }) => quotation !== '')
    .reverse();
  const countOf = (pattern: string): number => records.filter((other) => other.pattern === pattern).length;
  const lastErrorAt = records.findIndex(({ level }) => level === 'error');
  const last = records[Math.max(0, lastErrorAt)];
  if (last === undefined) return { lines: [], hasError: false };
  const burst = [last];
  let skipped = 0;
  for (const record of lastErrorAt < 0 ? [] : records.slice(lastErrorAt + 1)) {
    // A service that restarts repeats its burst, and its usual errors are more frequent than the burst.
    if (record.pattern === last.pattern || (burst[0] ?? last).second - record.second > burstGap.seconds) break;
    if (record.level === 'error' && countOf(record.pattern) <= countOf(last.pattern) + 1) {
      burst.unshift(record);
      skipped = 0;
    } else if (++skipped > burstGap.records) break;
  }
  const [first = '', ...others] = new Set(burst.map(({ quotation }) => quotation));
  // PostgreSQL names a bad setting at the level LOG, and then says only that its configuration has errors.
  const lead = lastErrorAt < 0 ? undefined : records[records.indexOf(burst[0] ?? last) + 1];
  const isReason = lead?.label === 'LOG:' && lead.second === burst[0]?.second;
  const quotations = [isReason ? withFurtherPart(first, lead.quotation) : first, ...others].slice(
    0,
    reportLimits.lines,
  );
  return { lines: quotations.map((text) => ({ text, perMinute: 0 })), hasError: lastErrorAt >= 0 };
}

/** Returns NaN for a record without a time. */
function secondOfDay({ lines: [line = ''] }: LogRecord): number {
  const [, hours, minutes, seconds] = /(\d\d):(\d\d):(\d\d)/.exec(line.slice(0, 80)) ?? [];
  return 3_600 * Number(hours) + 60 * Number(minutes) + Number(seconds);
}
