/** The record in which a node says what only the nodes on its side of a cut can know (PROTOCOL 4.10). */
import { codecOf, field, type RecordKind } from '@starling/telemetry/records';
import { kindNumbers } from '../manifest.ts';

/**
 * Whether a node that has lost other nodes still reaches a receiver. Only a sender of notifications can test its line.
 * The state is `local` if all its receivers have private addresses, so that the sender needs no line.
 */
const lineStates = ['untested', 'works', 'down', 'local'] as const;

export type LineState = (typeof lineStates)[number];

/** A critical fault that has ended, and that no sender could hear of while the fault lasted. */
export interface UnheardFault {
  /** The id of the finding's node; empty for a finding about a shared subject, such as a workload. */
  readonly node: string;
  /** The id of the finding. */
  readonly id: string;
  readonly cause: string;
  readonly name: string;
  readonly text: string;
  /** With `predicate`, the finding's statement in the past tense. Empty if the finding has no statement. */
  readonly subject: string;
  readonly predicate: string;
  /** Unix time by the clock of the reporter. */
  readonly startMs: number;
  /** A duration in milliseconds, although it is encoded like a time. */
  readonly durationMs: number;
  /** The number of earlier messages about the finding. A higher count shows that a sender has announced the fault. */
  readonly messageCount: number;
}

export interface CutReport {
  readonly line: LineState;
  /** The newest fault comes first. */
  readonly faults: readonly UnheardFault[];
}

export const maxUnheardFaults = 8;

const faultField = field.object<UnheardFault>({
  node: field.text(64),
  id: field.text(192),
  cause: field.text(64),
  name: field.text(100),
  text: field.text(192),
  subject: field.text(140),
  predicate: field.text(192),
  startMs: field.time,
  durationMs: field.time,
  messageCount: field.integer(),
});

/**
 * @clause 4.10
 * A sender that has lost all other places tests its line every 30 s, by a connection to each receiver that has no
 * private address. The line counts as down for 80 s after a failed test. A node without a test of its own follows the
 * majority of its side.
 *
 * A fault is a critical problem of at least 30 s that began while the origin heard no sender, and has ended without a
 * notification. Unless `messageCount` has risen, a sender announces a fault of the origin's own machine, of a check
 * that selects only the origin, or of a shared subject that two origins list. The origin lists a fault from 10 s after
 * it has heard a sender again, for at most an hour. It drops the fault when a silence mutes the fault, or
 * `messageCount` has risen.
 * @see lineStates, UnheardFault, CutReport
 */
export const cutKind: RecordKind<CutReport> = {
  name: 'cut',
  number: kindNumbers.cut,
  priority: 'normal',
  shrinks: {
    what: 'some faults that ended behind a cut',
    count: ({ faults }) => faults.length,
    keep: ({ line, faults }, count) => ({ line, faults: faults.slice(0, count) }),
  },
  isEmpty: ({ line, faults }) => line === 'untested' && faults.length === 0,
  summary: 'Whether a node that has lost others still reaches a receiver, and the faults that no sender has heard of.',
  examples: [
    { line: 'works', faults: [] },
    {
      line: 'untested',
      faults: [
        {
          node: 'ab'.repeat(32),
          id: 'filesystem-full:/data',
          cause: 'filesystem-full',
          name: 'shop-2',
          text: '/data is 99 % full',
          subject: '/data on shop-2',
          predicate: 'was 99 % full',
          startMs: 1_800_000_000_000,
          durationMs: 65_000,
          messageCount: 0,
        },
      ],
    },
  ],
  ...codecOf(
    field.object<CutReport>({
      line: field.oneOf(lineStates, 'untested'),
      faults: field.list(faultField, maxUnheardFaults),
    }),
  ),
};
