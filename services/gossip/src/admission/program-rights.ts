/** What the holder of a program certificate may publish (PROTOCOL 3.8). */
import { type DecodedBundle, kinds } from '../format/bundle.ts';
import type { CredentialFacts } from '../format/credential.ts';
import { decodeDescriptor } from '../format/descriptor.ts';
import { eventsKind } from '../format/events.ts';
import { isProgram } from '../format/member-mode.ts';
import { revocationEntries, revocationsApplied } from '../format/revocations.ts';
import { seedEntries } from '../format/seed-list.ts';
import { isProgramCertificate } from '../format/spiffe-id.ts';
import { topicChangesKind, topicsKind } from '../format/topics.ts';
import { traceKindNumber } from '../format/trace.ts';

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
