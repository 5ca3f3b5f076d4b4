/**
 * Replaces the seeds of all running nodes, so that nobody has to edit the settings of each host (PROTOCOL 6.12).
 *
 * An operator runs `starling seeds web-7,web-8`, which signs the new seeds together with the seeds that they replace.
 * The list spreads to all nodes, and each node stores it. A node accepts the list only if the signing key is in its
 * `STARLING_OPERATOR_KEYS`. The node then uses the new seeds, and every seed of its settings that is not retired. So the
 * pods of a network that also has hosts keep their Kubernetes Service as a seed.
 *
 * A node on which too many hosts behind routers depend advises a further seed (crowding.ts).
 */
import { ProblemError, type SeedsResponse } from '@starling/contract';
import { type ReplicatedEntry, seedListIn } from '@starling/gossip/format';
import { operatorKeySettings } from '@starling/network/replicated';
import type { Feature } from '../../feature/feature.ts';
import type { Needs } from '../../feature/needs.ts';
import { replicateOperatorEntry } from '../../replicated/operator-entry.ts';
import { seedsKind } from './record.ts';
import { noteCrowding } from './crowding.ts';

type OwnNeeds = Needs<'noteLapse' | 'setSeeds' | 'dependentPeers'>;

export const seedsFeature: Feature<typeof operatorKeySettings, OwnNeeds> = {
  settings: operatorKeySettings,
  async start(context) {
    const { self, log } = context;
    const apply = (entries: readonly ReplicatedEntry[]): void => {
      const list = seedListIn(entries);
      if (list === null) return;
      context.setSeeds(list);
      log.info({ seeds: list.seeds }, 'Signed seeds applied');
    };
    const replica = await replicateOperatorEntry(context, seedsKind, {
      onChange: apply,
      describeLapse: (entries) => `the list of seeds (${seedListIn(entries)?.seeds.join(', ') ?? 'unreadable'})`,
    });
    apply(replica.entries());
    const describe = (): SeedsResponse => ({
      ...replica.describe(),
      seeds: [...(seedListIn(replica.entries())?.seeds ?? [])],
    });
    return {
      onReadings: (_, isComplete) => {
        if (isComplete) noteCrowding(context);
      },
      handlers: {
        getSeeds: describe,
        replaceSeeds: ({ query }) => {
          const reason = replica.add(parseEntry(query.entry));
          if (reason === null) return describe();
          throw new ProblemError('seeds-rejected', `${self.name} rejects the seeds: ${reason}.`);
        },
      },
    };
  },
};

function parseEntry(text: string | undefined): ReplicatedEntry {
  const [entry] = seedsKind.decode(Buffer.from(text ?? '', 'base64url')) ?? [];
  if (entry !== undefined && seedListIn([entry]) !== null) return entry;
  throw new ProblemError('malformed-request', 'The parameter "entry" needs signed seeds. Use starling seeds.');
}
