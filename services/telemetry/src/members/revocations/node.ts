/**
 * Shuts a stolen or discarded node out of the network, without replacing the certificate authority (PROTOCOL 5.14).
 *
 * An operator runs `starling revoke`, which signs a list of banned nodes and certificate keys. The list spreads to all
 * nodes. A node accepts it only if the signing key is in its `STARLING_OPERATOR_KEYS`. From then on, the node rejects
 * all records, connections and API requests from the banned nodes and keys.
 *
 * Each node publishes a hash of the revocations that it applies. The API compares these hashes, and so can report which
 * nodes have not applied a revocation yet.
 */
import { listOf, ProblemError, type RevocationsResponse } from '@starling/contract';
import type { ReplicatedEntry } from '@starling/gossip/format';
import {
  digestOfRevocations,
  type EntryRejection,
  followRevocations,
  operatorKeySettings,
} from '@starling/network/replicated';
import type { ValidSettingValues } from '@starling/runtime';
import type { Feature, FeatureContext } from '../../feature/feature.ts';
import type { Needs } from '../../feature/needs.ts';
import { replicate } from '../../replicated/node.ts';
import { revocationsAppliedKind, revocationsIn, revocationsKind } from './record.ts';

type OwnNeeds = Needs<'noteLapse' | 'setRevoked'>;
type Context = FeatureContext<ValidSettingValues<typeof operatorKeySettings>> & OwnNeeds;

const rejectionTexts: Partial<Record<EntryRejection, string>> = {
  'signer-not-allowed':
    'its STARLING_OPERATOR_KEYS does not contain the key that signed it. A node reads that setting only at its start',
  'bad-signature': 'the signature is invalid, or was made for another cluster',
  superseded: 'it has a newer one. Run the command again',
  full: 'the list of revocations is full. Replace the authority, as docs/operate/certificates.md describes',
};

export const revocationsFeature: Feature<typeof operatorKeySettings, OwnNeeds> = {
  settings: operatorKeySettings,
  async start(context) {
    const { self, log } = context;
    const apply = followRevocations((revoked, digest, count) => {
      context.setRevoked(revoked);
      context.publish(revocationsAppliedKind, digest, { isUrgent: true });
      log.info({ revocations: count }, 'Revocations applied');
    });
    const replica = await replicate(context, {
      kind: revocationsKind,
      maySign: (signer) => context.settings.operatorKeys.includes(signer),
      onChange: apply,
      describeLapse: (entries) => `the revocation of ${listOf(revocationsIn(entries).map(({ name }) => name))}`,
    });
    apply(replica.entries());
    return {
      handlers: {
        listRevocations: () => describe(context, replica.entries()),
        addRevocations: ({ query }) => {
          const rejection = replica.add(parseEntry(query.entry));
          if (rejection === null) return describe(context, replica.entries());
          const reason = rejectionTexts[rejection] ?? rejection;
          throw new ProblemError('revocation-rejected', `${self.name} rejects the list: ${reason}.`);
        },
      },
    };
  },
};

function parseEntry(text: string | undefined): ReplicatedEntry {
  const [entry, ...others] = revocationsKind.decode(Buffer.from(text ?? '', 'base64url')) ?? [];
  if (entry !== undefined && others.length === 0) return entry;
  throw new ProblemError('malformed-request', 'The parameter "entry" needs one signed entry. Use starling revoke.');
}

function describe({ self, network }: Context, entries: readonly ReplicatedEntry[]): RevocationsResponse {
  const revocations = revocationsIn(entries);
  const digest = digestOfRevocations(revocations);
  const emptyDigest = digestOfRevocations([]);
  const members = network.statuses().filter(({ state }) => state !== 'left');
  const pending = members
    .filter(({ id }) => id !== self.id && (network.record(revocationsAppliedKind, id) ?? emptyDigest) !== digest)
    .map(({ id, name, state }) => {
      const reason = state === 'alive' ? 'unconfirmed' : 'absent';
      return { id, name, reason } as const;
    });
  return {
    asOf: network.asOf(),
    revocations: revocations.map(({ atMs, ...rest }) => ({ ...rest, revokedAt: new Date(atMs).toISOString() })),
    entries: Buffer.from(revocationsKind.encode(entries)).toString('base64url'),
    appliedBy: members.length - pending.length,
    pending,
  };
}
