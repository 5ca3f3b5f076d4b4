/**
 * The wire format of the web UI's sign-outs (docs/MONITOR-RECORDS.md), which every reader of records must know. The key of
 * an entry is the id of a session, and its value is empty. services/node/src/sign-outs.ts keeps the entries.
 */
import { replicatedKind } from '../replicated/entries.ts';
import { firstItems } from './shrinking.ts';

export const signOutsKind = replicatedKind({
  name: 'sign-outs',
  number: 142,
  priority: 'essential',
  shrinks: firstItems('some sign-outs'),
  summary: 'The ended sessions of the web UI. A few nodes repeat them.',
  // The longest session lasts 90 days, and the clock of a gateway may be ahead.
  maxLifetimeMs: 91 * 86_400_000,
});
