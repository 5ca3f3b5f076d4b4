/** What the holder of a program certificate may publish (PROTOCOL 3.8). */
import { type DecodedBundle, kinds } from '../format/bundle.js';
import type { CredentialFacts } from '../format/credential.js';
import { decodeDescriptor } from '../format/descriptor.js';
import { eventsKind } from '../format/events.js';
import { isProgram } from '../format/member-mode.js';
import { revocationEntries, revocationsApplied } from '../format/revocations.js';
import { seedEntries } from '../format/seed-list.js';
import { isProgramCertificate } from '../format/spiffe-id.js';
import { topicChangesKind, topicsKind } from '../format/topics.js';
import { traceKindNumber } from '../format/trace.js';

/** A kind that is added later is closed to programs until it is listed here. Only an operator can sign revocations and seeds. */
const programKinds: ReadonlySet<number> = new Set([
  kinds.credential,
  kinds.descriptor,
  kinds.sample,
  kinds.farewell,
  kinds.trust,
  kinds.slowSample,
  kinds.lostPeers,
  kinds.watched,
  kinds.capabilities,
  revocationEntries.number,
  revocationsApplied.number,
  seedEntries.number,
  topicsKind,
  topicChangesKind,
  eventsKind,
  traceKindNumber,
]);

/** Returns true if a program has signed a record that only a node may publish, or a descriptor that poses as a node. */
export function exceedsProgramRights(bundle: DecodedBundle, credential: CredentialFacts): boolean {
  if (!isProgramCertificate(credential)) return false;
  if (!bundle.kinds.every((kind) => programKinds.has(kind))) return true;
  const payload = bundle.payload(kinds.descriptor);
  return payload !== null && !isProgram(decodeDescriptor(payload) ?? { labels: {} });
}
