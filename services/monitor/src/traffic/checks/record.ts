/**
 * Wire formats for service checks (PROTOCOL 4.22): one node's probe results, called votes, and the list of checks that
 * target the node's own machine.
 */
import { Reader, Writer } from '@starling/gossip/format';
import { codecOf, field, firstItems, isEmptyList, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../../manifest.ts';
import { maxChecks } from '../../core/policy/limits.ts';
import { maxListedEntrances } from '../../records/entrances/record.ts';
import { isFailure, outcomeCodes, type ProbeOutcome } from '../../platform/probes/outcomes.ts';
import type { ProbeResult } from '../../platform/probes/probes.ts';
import { type Quality, qualityField } from '../../core/verdicts/quality.ts';
import { stripSlots } from '../../platform/probes/strip.ts';

export interface Vote extends ProbeResult {
  /** Identifies the service check to which this result belongs. */
  readonly check: number;
  /** When the check began to pass or to fail, by the probing node's clock and rounded to whole seconds. */
  readonly sinceMs: number;
  /** The check's pass/fail history, with one digit for each half hour of the day before publication (see strip.ts). */
  readonly strip: string;
}

export interface Votes {
  /** When the probing node published these results, by its own clock. */
  readonly atMs: number;
  readonly votes: readonly Vote[];
}

const slotsPerByte = 4;
const digitsByByte = Array.from({ length: 256 }, (_, byte) => byte.toString(4).padStart(slotsPerByte, '0'));
const maxSeconds = 2 ** 35 - 1;
const maxCheckId = 2 ** 32 - 1;
const maxDurationMs = 2 ** 21 - 1;
const maxVoteBytes = 5 + 1 + 2 + 3 + 3 * 5 + stripSlots / slotsPerByte;

function writeVote(writer: Writer, vote: Vote): Writer {
  const seconds = (timeMs = 0): number => Math.min(maxSeconds, Math.max(0, Math.floor(timeMs / 1_000)));
  writer.varint(vote.check).u8(outcomeCodes.indexOf(vote.outcome)).varint(vote.status);
  writer.varint(Math.min(maxDurationMs, Math.round(vote.durationMs))).varint(seconds(vote.sinceMs));
  writer.varint(seconds(vote.certificate?.notBeforeMs)).varint(seconds(vote.certificate?.notAfterMs));
  for (let slot = 0; slot < stripSlots; slot += slotsPerByte)
    writer.u8(Number.parseInt(vote.strip.slice(slot, slot + slotsPerByte), 4));
  return writer;
}

function readVote(reader: Reader): Vote {
  const check = reader.varintUpTo(maxCheckId);
  // Treat an unknown result code from a later release as a failure, so that it never shows as green.
  const outcome = outcomeCodes[reader.u8()] ?? 'failed';
  const status = reader.varintUpTo(999);
  const durationMs = reader.varintUpTo(maxDurationMs);
  const sinceMs = 1_000 * reader.varintUpTo(maxSeconds);
  const notBeforeMs = 1_000 * reader.varintUpTo(maxSeconds);
  const notAfterMs = 1_000 * reader.varintUpTo(maxSeconds);
  const digits = Array.from(reader.bytes(stripSlots / slotsPerByte), (byte) => digitsByByte[byte]);
  const certificate = notAfterMs === 0 ? null : { notBeforeMs, notAfterMs };
  return { check, outcome, status, durationMs, sinceMs, certificate, strip: digits.join('') };
}

/**
 * @clause 4.22
 * Each prober of a check publishes its _votes_:
 *
 *     votes = varint time | u8 count | count x vote
 *     vote  = varint check | u8 outcome | varint HTTP status | varint milliseconds | varint since
 *             | varint certificate start | varint certificate end | bytes[12] strip
 *
 * `check` is a digest of the definition of the check. `time` is in milliseconds since 1970, and the other times are in
 * seconds; a certificate end of 0 means none. `outcome` is 0 (no result) or 1 (passed); every other value is a failure,
 * and `services/monitor/src/platform/probes/outcomes.ts` lists them. Outcome 31 (a missing secret) is an exception: it
 * is no result, like 0. `strip` has two bits for each of the 48 half hours up to the half hour that includes `time`,
 * oldest first: 1 if a probe passed, plus 2 if a probe failed.
 *
 * The record is urgent only if a check begins or ceases to fail; otherwise it travels with a sample about once a
 * minute. The failure of a further entrance behind a controller that is known to be unreachable waits for the next
 * sample. Only the votes of probers that are alive count, and only for 300 s. A node without peers is the only
 * candidate. A side whose line is down (kind 138) publishes outcome 0 for a public target that it does not reach.
 */
export const votesKind: RecordKind<Votes> = {
  name: 'votes',
  number: kindNumbers.votes,
  priority: 'essential',
  // A prober repeats its votes every minute, and a known failure needs no haste.
  showsFault: ({ votes }, previous) => {
    const failing = votes.filter(({ outcome }) => isFailure(outcome));
    const known = new Map(failing.length === 0 ? [] : previous?.votes.map(({ check, outcome }) => [check, outcome]));
    return failing.some(({ check, outcome }) => known.get(check) !== outcome);
  },
  summary: 'The results of the checks that the node probes, each with its last day.',
  maxBytes: 8 + 1 + (maxChecks + maxListedEntrances) * maxVoteBytes,
  examples: [
    { atMs: 0, votes: [] },
    {
      atMs: 1_800_000_060_000,
      votes: [
        {
          check: 0xfedcba98,
          outcome: 'wrong-status',
          status: 502,
          durationMs: 12,
          sinceMs: 1_800_000_000_000,
          certificate: { notBeforeMs: 1_799_000_000_000, notAfterMs: 1_806_000_000_000 },
          strip: '111132'.padStart(stripSlots, '0'),
        },
      ],
    },
  ],
  encode: ({ atMs, votes }) =>
    votes.reduce(writeVote, new Writer().varint(Math.max(0, Math.floor(atMs))).u8(votes.length)).finish(),
  decode: (payload) => {
    const reader = new Reader(payload);
    const atMs = reader.varintUpTo(1_000 * maxSeconds);
    const votes = Array.from({ length: reader.u8() }, () => readVote(reader));
    return reader.failed ? null : { atMs, votes };
  },
};

/**
 * @clause 4.22
 * The record has the format of kind 1056. An origin that knows more than 10 entrances publishes their passing votes in
 * this record, at least once an hour. Kind 1056 then omits each vote whose outcome, `since`, certificate and
 * approximate duration are unchanged. An omitted vote counts as long as kind 1056 is fresh, and its strip continues
 * with passes.
 */
export const steadyVotesKind: RecordKind<Votes> = {
  name: 'steady-votes',
  number: kindNumbers['steady-votes'],
  role: 'steady',
  priority: 'essential',
  summary: 'The results of the healthy entrances of a node that has many, which the record `votes` then omits.',
  maxBytes: 8 + 1 + maxListedEntrances * maxVoteBytes,
  examples: [
    { atMs: 0, votes: [] },
    {
      atMs: 1_800_000_060_000,
      votes: [
        {
          check: 0xfedcba98,
          outcome: 'passed',
          status: 200,
          durationMs: 12,
          sinceMs: 1_800_000_000_000,
          certificate: null,
          strip: '1'.repeat(stripSlots),
        },
      ],
    },
  ],
  encode: (value) => votesKind.encode(value),
  decode: (payload) => votesKind.decode(payload),
};

/**
 * The record in which a node lists the checks whose URL has one of its own IP addresses. Other nodes cannot work this
 * out, because nodes do not know each other's addresses.
 *
 * @clause 4.22
 * Each item is the digest of a check, as in kind 1056.
 */
export const hostedChecksKind: RecordKind<readonly number[]> = {
  name: 'hosted-checks',
  number: kindNumbers['hosted-checks'],
  priority: 'essential',
  isEmpty: isEmptyList,
  summary: 'The checks whose URL has an IP address of the machine of the node.',
  examples: [[], [1, 0xfedcba98]],
  ...codecOf(field.list(field.integer(maxCheckId), maxChecks)),
};

/** When a probe of a check last passed, by the probing node's clock. */
export interface LastPass {
  readonly check: number;
  readonly atMs: number;
  /** The end of the first probe of the unbroken series of passes. Absent in stored bundles up to 0.6.0. */
  readonly firstAtMs?: number;
  /** The longest time in that series from the start of a probe to the end of the next probe. Absent after a single pass. */
  readonly maxPauseMs?: number;
}

/**
 * @clause 4.22
 * The record also lists each entrance whose public name has a check that is down. An absent field is sent as 0.
 * @see LastPass
 */
export const lastPassesKind: RecordKind<readonly LastPass[]> = {
  name: 'last-passes',
  number: kindNumbers['last-passes'],
  priority: 'essential',
  shrinks: firstItems('when some failing checks last passed'),
  isEmpty: isEmptyList,
  summary: 'When each check that fails on the node last passed, as evidence against the faults that it has outlived.',
  examples: [
    [],
    [{ check: 0xfedcba98, atMs: 1_800_000_000_000 }],
    [{ check: 0xfedcba98, atMs: 1_800_000_000_000, firstAtMs: 1_799_000_000_000, maxPauseMs: 60_200 }],
  ],
  ...codecOf(
    field.extendedList<LastPass, 'firstAtMs' | 'maxPauseMs'>(
      field.object({ check: field.integer(maxCheckId), atMs: field.time }),
      maxChecks,
      { firstAtMs: [field.time, 0], maxPauseMs: [field.integer(), 0] },
    ),
  ),
};

/** What the error page of a failing check says. */
export interface ErrorPage {
  readonly check: number;
  readonly text: string;
}

const maxErrorPages = 20;

/**
 * @clause 4.22
 * `check` is the digest of a check, as in kind 1056, and `text` quotes the error page.
 */
export const errorPagesKind: RecordKind<readonly ErrorPage[]> = {
  name: 'error-pages',
  number: kindNumbers['error-pages'],
  priority: 'essential',
  shrinks: firstItems('some error pages'),
  isEmpty: isEmptyList,
  summary: 'The first sentence of the error page of each check that fails on the node with a status from 500 on.',
  examples: [[], [{ check: 0xfedcba98, text: 'Error establishing a database connection' }]],
  ...codecOf(
    field.list(field.object<ErrorPage>({ check: field.integer(maxCheckId), text: field.text(120) }), maxErrorPages),
  ),
};

export type ProbeFailure = Pick<ProbeResult, 'outcome' | 'status'>;

/** Whether a check is slow or unreliable from one node. */
export interface CheckQuality {
  readonly check: number;
  readonly quality: Quality;
  /** The latest failure of an unreliable check. */
  readonly failure: ProbeFailure | null;
}

const outcomeField = field.mapped<ProbeOutcome, number>(
  field.integer(127),
  (outcome) => outcomeCodes.indexOf(outcome),
  (code) => outcomeCodes[code] ?? 'failed',
);
const checkQualityField = field.object<CheckQuality>({
  check: field.integer(maxCheckId),
  quality: qualityField,
  failure: field.optional(field.object({ outcome: outcomeField, status: field.integer(999) }), null),
});

/**
 * @clause 4.22
 * A prober publishes the record when the record changes. A check is slow, or unreliable, if a majority of its probers
 * has that part of `quality` and one prober has it confirmed. On the wire, `sinceMs` within `quality` is in seconds
 * since 1970, despite its name, and `share` is a percentage. `failure` has an outcome and an HTTP status.
 * @see CheckQuality, Quality, Degradation
 */
export const checkQualityKind: RecordKind<readonly CheckQuality[]> = {
  name: 'check-quality',
  number: kindNumbers['check-quality'],
  priority: 'essential',
  shrinks: firstItems('the quality of some checks'),
  summary: 'The usual duration of each check that the node probes, and whether the check is slow or unreliable.',
  examples: [
    [],
    [
      {
        check: 0xfedcba98,
        quality: {
          usualMs: 8,
          slow: { isConfirmed: true, sinceMs: 1_800_000_000_000, typicalMs: 1_300 },
          unreliable: { isConfirmed: false, sinceMs: 1_800_000_060_000, share: 0.2 },
        },
        failure: { outcome: 'wrong-status', status: 502 },
      },
    ],
  ],
  ...codecOf(field.list(checkQualityField, maxChecks)),
};

export const spanNames = ['day', 'month', 'year'] as const;

export type SpanName = (typeof spanNames)[number];

/** The sums of a check's verdicts over a time. */
export interface Totals {
  /** The time in which the check had a verdict. */
  readonly observedSeconds: number;
  readonly upSeconds: number;
  /** The mean duration of the passing probes. */
  readonly durationMs: number;
}
