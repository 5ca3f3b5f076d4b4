/** Tells the watchers of a Kubernetes cluster which labels of namespaces and workloads the silences need. */
import { labelKeysOf, ownerSelectorOf } from '../../core/policy/owner-selector.ts';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { decodeSilence, silencesKind } from './record.ts';

export function silencedLabelKeys({ network }: Pick<FeatureContext, 'network'>): string[] {
  // Several nodes repeat each silence.
  const entries = new Map(
    network
      .statuses()
      .flatMap(({ id }) =>
        (network.record(silencesKind, id) ?? []).map((entry) => [`${entry.key} ${entry.version}`, entry] as const),
      ),
  );
  return labelKeysOf(
    [...entries.values()].map(({ value }) => ownerSelectorOf(decodeSilence(value)?.label ?? null) ?? {}),
  );
}
