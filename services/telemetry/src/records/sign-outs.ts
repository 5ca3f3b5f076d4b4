/**
 * The wire format of the web UI's sign-outs (PROTOCOL 4.15), which every reader of records must know.
 * services/node/src/sign-outs.ts keeps the entries.
 */
import { replicatedKind } from '../replicated/entries.ts';
import { firstItems } from './shrinking.ts';

/**
 * @clause 4.15
 * Sign-outs are replicated entries that any key may sign, with a lifetime of at most 91 days. The key is the id of an
 * ended session of the web UI, the expiry is the session's expiry, and the value is empty.
 */
export const signOutsKind = replicatedKind({
  name: 'sign-outs',
  number: 142,
  priority: 'essential',
  shrinks: firstItems('some sign-outs'),
  summary: 'The ended sessions of the web UI. A few nodes repeat them.',
  // The longest session lasts 90 days, and the clock of a gateway may be ahead.
  maxLifetimeMs: 91 * 86_400_000,
});
