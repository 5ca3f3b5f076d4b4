/**
 * Lets the usual answers of a site outlast the machine of its router. Every node of a cluster notes what the routers' nodes
 * publish, stores it, and hands it on. A router that starts on another machine then cannot learn a fault as usual.
 */
import type { FeatureContext } from '../../core/feature.js';
import { confirmedEntries } from '../../core/replicated/confirmed-entries.js';
import { type StateDeclaration, stored } from '../../core/state.js';
import { machinesKind } from '../../records/kubernetes/machines-record.js';
import { type CountedRequests, requestCountsKind } from '../../records/request-counts.js';

export interface UsualShares extends Pick<CountedRequests, 'name' | 'usual'> {
  /** The Unix time at which a node last published these shares. */
  readonly atMs: number;
}

/** Returns what any node of the cluster has learned about the counter of a name. */
export type UsualOf = (name: string) => UsualShares | undefined;

const maxSites = 2_000;
const keptMs = 7 * 86_400_000;
const saveIntervalMs = 30 * 60_000;
const share = { type: 'number', minimum: 0, maximum: 1 } as const;

export const usualSharesFile: StateDeclaration<readonly UsualShares[]> = {
  name: 'usual-requests.json',
  maxBytes: 2 ** 20,
  content: 'usual answers of the sites of the cluster',
  schema: stored.list(
    stored.object({
      name: stored.text,
      usual: stored.object({ failed: share, left: share, slow: share }),
      atMs: stored.time,
    }),
  ),
};

export async function openUsualShares(context: FeatureContext, scope: string): Promise<UsualOf> {
  const { network, clock } = context;
  const byName = new Map<string, UsualShares>();
  const isRecent = ({ atMs }: UsualShares): boolean => Math.abs(clock.now().wallMs - atMs) < keptMs;
  const current = (): UsualShares[] => [...byName.values()].filter(isRecent);
  const note = (news: readonly UsualShares[]): void => {
    for (const shares of news) if (shares.atMs >= (byName.get(shares.name)?.atMs ?? 0)) byName.set(shares.name, shares);
    if (byName.size <= maxSites) return;
    for (const { name } of [...byName.values()].sort((a, b) => b.atMs - a.atMs).slice(maxSites)) byName.delete(name);
  };
  const state = await context.state(usualSharesFile);
  note(state.loaded ?? []);
  state.track(current, saveIntervalMs);
  context.handOver(usualSharesFile, {
    current,
    adopt: (copies) => {
      const confirmed = confirmedEntries(
        copies,
        ({ name }) => name,
        ({ usual }) => usual.failed,
      );
      note(confirmed.filter(({ atMs }) => atMs <= clock.now().wallMs));
    },
  });
  network.onRecord(requestCountsKind, (node, counts) => {
    // Another cluster of the network may have a counter of the same name.
    if (network.record(machinesKind, node)?.scope !== scope) return;
    const atMs = Math.min(counts.atMs, Math.round(clock.now().wallMs));
    note(counts.counters.filter(hasLearnedInPod).map(({ name, usual }) => ({ name, usual, atMs })));
  });
  return (name) => {
    const shares = byName.get(name);
    return shares !== undefined && isRecent(shares) ? shares : undefined;
  };
}

function hasLearnedInPod({ unit, state, alarm }: CountedRequests): boolean {
  return unit === '' && state !== 'learning' && (alarm !== null || state !== 'missing');
}
