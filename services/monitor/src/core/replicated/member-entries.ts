/** Replicates entries that any member may sign, such as silences and the notes on incidents. */
import type { Replica } from '@starling/network/replicated';
import { type FeatureContext, type Needs, type ReplicaOptions, replicate } from '@starling/telemetry/feature';
import type { ReplicatedKind } from '@starling/telemetry/records';
import { admittedSigners } from './signers.ts';

export async function replicateMemberEntries(
  context: FeatureContext & Needs<'isRevoked' | 'noteLapse'>,
  kind: ReplicatedKind,
  { onChange, ...options }: Pick<ReplicaOptions, 'onChange' | 'describeDisplaced' | 'confirmsStored'> = {},
): Promise<Replica> {
  const { self, network, clock } = context;
  /**
   * The signers of the entries that this node has stored. These signers stay trusted, because each was checked when
   * its entry arrived. Null until the saved entries are loaded.
   */
  let accepted: ReadonlySet<string> | null = null;
  let admitted = { signers: new Set<string>() as ReadonlySet<string>, atMs: Number.NEGATIVE_INFINITY };
  const isAdmitted = (signer: string): boolean => {
    const { monotonicMs } = clock.now();
    // Cache for a second which nodes may sign entries. An entry that is wrongly rejected because of the cache is
    // checked again a few seconds later.
    if (monotonicMs - admitted.atMs >= 1_000) {
      const members = network.statuses().map(({ id }) => ({ id, entries: network.record(kind, id) ?? [] }));
      admitted = { signers: admittedSigners(members), atMs: monotonicMs };
    }
    return admitted.signers.has(signer);
  };
  const storedSigners = (): ReadonlySet<string> =>
    new Set([...replica.entries(), ...replica.kept().map(({ entry }) => entry)].map(({ signer }) => signer));
  const replica: Replica = await replicate(context, {
    ...options,
    kind,
    maySign: (signer) =>
      !context.isRevoked(signer) &&
      (signer === self.id || accepted === null || accepted.has(signer) || isAdmitted(signer)),
    onChange: (entries) => {
      accepted = storedSigners();
      onChange?.(entries);
    },
  });
  accepted = storedSigners();
  return replica;
}
