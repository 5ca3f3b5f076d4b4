/**
 * Tells without a write whether the control plane works. Kubelets renew their Leases every 10 s, and the scheduler and
 * the controller manager every 2 s. A Lease that stands still while the API server answers shows that its writer or etcd fails.
 */
import type { Now } from '@starling/gossip';
import type { Cluster } from '../../platform/kubernetes/cluster.ts';
import { acceptedAfterMs } from '../../platform/learning.ts';
import type { RoundResult } from './probe-round.ts';

const staleMs = 25_000;
/** A Lease that was renewed within this time proves that the cluster has its writer. */
const recentMs = 5 * 60_000;

export class Leases {
  readonly #cluster: Pick<Cluster, 'leaseRenewal'>;
  readonly #machine: string;
  readonly #renewals = new Map<
    string,
    { readonly renewal: string; readonly seenAtMs: number; readonly isLive: boolean }
  >();

  constructor(cluster: Pick<Cluster, 'leaseRenewal'>, machine: string) {
    this.#cluster = cluster;
    this.#machine = machine;
  }

  /** Reads the Leases once. A part is absent from the result if its Lease cannot be read or has not shown its state yet. */
  async probe(now: Now): Promise<RoundResult> {
    const [writes, scheduler, controllers] = await Promise.all([
      this.#read(now, this.#machine),
      this.#read(now, 'kube-scheduler', 'kube-system'),
      this.#read(now, 'kube-controller-manager', 'kube-system'),
    ]);
    // While nothing can be written, the other Leases say nothing about their writers.
    return writes?.failure ? { writes } : { writes, scheduler, controllers };
  }

  async #read({ monotonicMs: nowMs, wallMs }: Now, name: string, namespace?: string): Promise<RoundResult['writes']> {
    const renewal = await this.#cluster.leaseRenewal(name, namespace).catch(() => null);
    if (renewal === null) return undefined;
    const key = `${namespace}/${name}`;
    const before = this.#renewals.get(key);
    const known = before?.renewal === renewal ? before : { renewal, seenAtMs: nowMs, isLive: before !== undefined };
    this.#renewals.set(key, known);
    if (nowMs - known.seenAtMs < staleMs) return known.isLive ? { failure: null } : undefined;
    // A Lease that stopped before this node started may be a leftover, as OpenShift's installer leaves for the scheduler.
    const ageMs = known.isLive ? 0 : wallMs - Date.parse(renewal);
    if (ageMs >= acceptedAfterMs) return undefined;
    const isOfKubelet = namespace === undefined;
    return { failure: 'the lease is not renewed', presence: isOfKubelet || ageMs < recentMs ? 'proven' : 'possible' };
  }
}
