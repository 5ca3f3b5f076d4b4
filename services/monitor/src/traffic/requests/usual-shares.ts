/**
 * Lets the usual answers of a site outlast the machine of its router. Every node of a cluster notes what the routers' nodes
 * publish, stores it, and hands it on. A router that starts on another machine then cannot learn a fault as usual.
 */
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { openUsualValues, type UsualValue } from '../common/usual-values.ts';
import { type StateDeclaration, stored } from '@starling/telemetry/records';
import { type CountedRequests, requestCountsKind, type RiseShares } from '../../records/request-counts.ts';

export type UsualShares = UsualValue<CountedRequests['usual'] & Partial<RiseShares>>;

/** Returns what any node of the cluster has learned about the counter of a name. */
export type UsualOf = (name: string) => UsualShares | undefined;

const share = { type: 'number', minimum: 0, maximum: 1 } as const;

export const usualSharesFile: StateDeclaration<readonly UsualShares[]> = {
  name: 'usual-requests.json',
  maxBytes: 2 ** 20,
  content: 'usual answers of the sites of the cluster',
  hasMeasurements: true,
  schema: stored.list(
    stored.object({
      name: stored.text,
      usual: stored.object({ failed: share, left: share, slow: share }, { rejected: share, redirected: share }),
      atMs: stored.time,
    }),
  ),
};

export function openUsualShares(context: FeatureContext & Needs<'handOver'>, scope: string): Promise<UsualOf> {
  return openUsualValues(context, scope, {
    file: usualSharesFile,
    kind: requestCountsKind,
    valuesOf: ({ counters, atMs }) =>
      counters
        .filter(hasLearnedInPod)
        .map(({ name, usual, usualOfRises }) => ({ name, usual: { ...usual, ...usualOfRises }, atMs })),
    rankOf: ({ failed }) => failed,
  });
}

function hasLearnedInPod({ unit, state, alarm }: CountedRequests): boolean {
  return unit === '' && state !== 'learning' && (alarm !== null || state !== 'missing');
}
