/** Turns the signed lists of revocations into the ids that a member rejects (PROTOCOL 5.14). */
import { createHash } from 'node:crypto';
import {
  type ReplicatedEntry,
  type Revocation,
  revocationsApplied,
  revocationsIn,
  type RevokedIds,
  subjectOfRevocation,
} from '@starling/gossip';

/** The hash, in hexadecimal, with which a member confirms that it applies these revocations. */
export function digestOfRevocations(revocations: readonly Revocation[]): string {
  const subjects = revocations.map(subjectOfRevocation).sort();
  return createHash('sha256')
    .update(subjects.join('\n'))
    .digest('hex')
    .slice(0, 2 * revocationsApplied.digestBytes);
}

/** Returns a function that takes the present entries, and calls `apply` if their revocations have changed. */
export function followRevocations(
  apply: (revoked: RevokedIds, digest: string, count: number) => void,
): (entries: readonly ReplicatedEntry[]) => void {
  let appliedDigest = digestOfRevocations([]);
  return (entries) => {
    const revocations = revocationsIn(entries);
    const digest = digestOfRevocations(revocations);
    if (digest === appliedDigest) return;
    appliedDigest = digest;
    const nodes = revocations.flatMap(({ node }) => node ?? []);
    const keys = revocations.flatMap(({ key }) => key ?? []);
    apply({ nodes, keys }, digest, revocations.length);
  };
}
