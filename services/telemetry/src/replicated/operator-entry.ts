/** Replicates a setting of the whole network that only an operator key may sign, such as the seeds. */
import type { SeedsResponse } from '@starling/contract';
import type { EntryRejection, operatorKeySettings } from '@starling/network/replicated';
import type { ValidSettingValues } from '@starling/runtime';
import { type ReplicatedEntry } from '@starling/gossip/format';
import type { FeatureContext } from '../feature/feature.ts';
import type { Needs } from '../feature/needs.ts';
import type { ReplicatedKind } from './entries.ts';
import { type ReplicaOptions, replicate } from './node.ts';

export interface OperatorEntry {
  entries(): readonly ReplicatedEntry[];
  /** Returns null, or the reason why this node rejects the entry. */
  add(entry: ReplicatedEntry): string | null;
  /** Returns the fields that the answers of the API have in common. */
  describe(): Pick<SeedsResponse, 'asOf' | 'entries' | 'tooOld'>;
}

const rejectionTexts: Partial<Record<EntryRejection, string>> = {
  'signer-not-allowed':
    'its STARLING_OPERATOR_KEYS does not contain the key that has signed. A node reads that setting only at its start',
  'bad-signature': 'the signature is invalid, or was made for another cluster',
  superseded: 'it has a newer entry. Run the command again',
};

export async function replicateOperatorEntry(
  context: FeatureContext<ValidSettingValues<typeof operatorKeySettings>> & Needs<'noteLapse'>,
  kind: ReplicatedKind,
  options: Pick<ReplicaOptions, 'onChange' | 'describeLapse'> = {},
): Promise<OperatorEntry> {
  const { network, settings } = context;
  const replica = await replicate(context, {
    describeLapse: () => `the setting of "starling ${kind.name}"`,
    ...options,
    kind,
    maySign: (signer) => settings.operatorKeys.includes(signer),
  });
  return {
    entries: () => replica.entries(),
    add: (entry) => {
      const rejection = replica.add(entry);
      return rejection === null ? null : (rejectionTexts[rejection] ?? rejection);
    },
    describe: () => ({
      asOf: network.asOf(),
      entries: Buffer.from(kind.encode(replica.entries())).toString('base64url'),
      // The command line of release 0.10.0 requires this field.
      tooOld: [],
    }),
  };
}
