/** The wire format of sign-outs (docs/MONITOR-RECORDS.md). The key of an entry is the id of a session, and its value is empty. */
import { replicatedKind } from '../../replicated/entries.ts';
import { firstItems } from '../../records/shrinking.ts';

export const signOutsKind = replicatedKind({
  name: 'sign-outs',
  number: 142,
  priority: 'essential',
  shrinks: firstItems('some sign-outs'),
  summary: 'The ended sessions of the web UI. A few nodes repeat them.',
  // The longest session lasts 90 days, and the clock of a gateway may be ahead.
  maxLifetimeMs: 91 * 86_400_000,
});
