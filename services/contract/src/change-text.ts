/** The words for what changed before a finding. They say "before" and never "because": Starling knows only the order. */
import { printable } from './printable.js';
import type { Finding } from './types.js';

/**
 * Returns clauses such as `4 min before: postgresql-16 was upgraded`. A clause names the machine of a change unless the
 * reader can see only one machine. Pass `isInGroup` if the clauses follow the names of several machines.
 */
export function describeChangesBefore(
  { node, since, changes = [], shared }: Pick<Finding, 'node' | 'since' | 'changes' | 'shared'>,
  isInGroup = false,
): string[] {
  const clauses = changes.map((change) => {
    const place = change.node !== '' && (isInGroup || change.node !== node) ? `, on ${change.name}` : '';
    const minutes = Math.round((Date.parse(since ?? change.time) - Date.parse(change.time)) / 60_000);
    return `${minutes >= 1 ? `${minutes} min` : 'just'} before${place}: ${change.text}`;
  });
  return [...(shared === undefined ? [] : [shared.text]), ...clauses].map(printable);
}
