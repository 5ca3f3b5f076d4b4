/** The record with which nodes trace the spreading of one record (PROTOCOL 4.27). */
import type { NodeId } from '@starling/gossip/format';
import { codecOf, field } from '../records/fields.js';
import type { RecordKind } from '../records/record-kind.js';

/** The index of a value is its number on the wire. */
const stepTypes = ['request', 'mark', 'arrival'] as const;

/** A node's latest step in a trace. */
export interface TraceStep {
  readonly type: (typeof stepTypes)[number];
  /** When the node took the step, by its own clock. A repeated record keeps this time, and so is known to be old. */
  readonly atMs: number;
  /** A random number that identifies the trace. It is 0 in a request. */
  readonly trace: number;
  /** The prefix of the node that shall sign the mark, or of the peer that has delivered the mark. Empty in a mark. */
  readonly node: string;
  /** The age of the mark on its arrival, and the number of connections that it has crossed. Otherwise both are 0. */
  readonly ageMs: number;
  readonly hops: number;
}

export const traceNumbers = 2 ** 24;
const prefixLength = 16;

export function prefixOf(node: NodeId): string {
  return node.slice(0, prefixLength);
}

export const traceKind: RecordKind<TraceStep> = {
  name: 'trace',
  number: 1140,
  priority: 'normal',
  summary:
    'While somebody watches the gossip: a request for a marked record, that record, or the report of its arrival.',
  examples: [
    { type: 'request', atMs: 1_800_000_000_000, trace: 0, node: '3b6a27bcceb6a42d', ageMs: 0, hops: 0 },
    { type: 'arrival', atMs: 1_800_000_000_450, trace: 4_711, node: 'd75a980182b10ab7', ageMs: 42, hops: 2 },
  ],
  ...codecOf(
    field.object<TraceStep>({
      type: field.oneOf(stepTypes),
      atMs: field.time,
      trace: field.integer(traceNumbers - 1),
      node: field.text(prefixLength),
      ageMs: field.integer(60_000),
      hops: field.integer(64),
    }),
  ),
};
