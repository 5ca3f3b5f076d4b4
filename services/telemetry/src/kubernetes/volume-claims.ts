/** The claim that a PersistentVolume is bound to, which is the name that people know. */
import type { V1PersistentVolume } from '@kubernetes/client-node';
import { BoundedMap } from '@starling/gossip';
import type { KubernetesClient } from '@starling/network/kubernetes';

const maxVolumes = 2_048;
const retryMs = 300_000;

/**
 * Returns a function from the name of a volume to `namespace/claim`. It returns undefined until the first answer, and the name
 * of the volume while the API does not tell more. Each volume is read once.
 */
export function volumeClaims(
  { objects }: KubernetesClient,
  nowMs: () => number,
): (volume: string) => string | undefined {
  const known = new BoundedMap<string, { name: string | undefined; dueMs: number }>(maxVolumes);
  const read = async (name: string): Promise<string | null> => {
    const { spec }: V1PersistentVolume = await objects.read({
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name },
    });
    return spec?.claimRef ? `${spec.claimRef.namespace}/${spec.claimRef.name}` : null;
  };
  return (volume) => {
    const entry = known.get(volume) ?? { name: undefined, dueMs: 0 };
    if (nowMs() < entry.dueMs) return entry.name;
    entry.dueMs = nowMs() + retryMs;
    known.set(volume, entry);
    void read(volume)
      .catch(() => null)
      .then((claim) => Object.assign(entry, claim === null ? { name: volume } : { name: claim, dueMs: Infinity }));
    return entry.name;
  };
}
