/**
 * The record in which a node lists what it is meant to watch but cannot (PROTOCOL 4.25). Any feature may add an entry, and
 * the line that says what is watched shows the entries of all nodes:
 *
 *     Not watched: waits for outside servers on 2 nodes (ss is not installed)
 */
import type { FeatureContext } from './feature.js';
import type { RecordKind } from '../records/record-kind.js';
import { codecOf, field } from '../records/fields.js';

export interface BlindSpot {
  /** What is not watched, such as `waits for outside servers`. */
  readonly what: string;
  /** Every member can read the reason, so it must have no address. */
  readonly reason: string;
}

/** The blind spots of the scan for changed files, which the report of an incident repeats. */
export const scanBlindSpots = { partial: 'changes of some files', whole: 'changes of files' } as const;

const maxBlindSpots = 12;

export const blindSpotsKind: RecordKind<readonly BlindSpot[]> = {
  name: 'blind-spots',
  number: 17,
  priority: 'essential',
  summary: 'What the node cannot read, or what a limit cuts off, with the reason.',
  examples: [[], [{ what: 'waits for outside servers', reason: 'ss is not installed' }]],
  ...codecOf(field.list(field.object<BlindSpot>({ what: field.text(48), reason: field.text(72) }), maxBlindSpots)),
};

/** The features of one node share its `network`, so that object identifies the node's list. */
const reasonsByNode = new WeakMap<object, Map<string, string>>();

/**
 * Adds, changes or removes one blind spot of this node. A call that changes nothing publishes nothing.
 * @param reason null if the node can see `what` again
 */
export function noteBlindSpot(
  { network, publish }: Pick<FeatureContext, 'publish'> & { readonly network: object },
  what: string,
  reason: string | null,
): void {
  const reasons = reasonsByNode.get(network) ?? new Map<string, string>();
  if ((reasons.get(what) ?? null) === reason) return;
  reasonsByNode.set(network, reasons);
  if (reason === null) reasons.delete(what);
  else reasons.set(what, reason);
  const spots = [...reasons].map(([name, text]) => ({ what: name, reason: text }));
  const rest = { what: 'further sources', reason: `a node lists at most ${maxBlindSpots}` };
  publish(blindSpotsKind, spots.length > maxBlindSpots ? [...spots.slice(0, maxBlindSpots - 1), rest] : spots);
}
