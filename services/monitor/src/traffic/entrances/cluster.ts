/** Watches the routes of a Kubernetes cluster on three nodes, and on further nodes if there are many routes. */
import type { NodeId } from '@starling/gossip/format';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { noteBlindSpot, noteRead } from '@starling/telemetry/records';
import type { DeclaredSites, EntranceSource } from '../../records/entrances/declaration.ts';
import { entranceCountOf, entrancesKind, proberCountFor } from '../../records/entrances/record.ts';
import { watcherCount } from '../../records/kubernetes/agreement.ts';
import type { Cluster } from '../../platform/kubernetes/cluster.ts';
import type { RouteSnapshot, RouteWatch } from '../../platform/kubernetes/routes.ts';
import { namespaceFilter } from '../../platform/kubernetes/selection.ts';
import { readAccess, workloadsKind } from '../../records/kubernetes/workloads-record.ts';
import { Backends } from './backends.ts';
import { ControllerPaths } from './controller-paths.ts';
import { sitesIn, withRejectedRoutes } from './routes.ts';

const roundMs = 10_000;
const none: DeclaredSites = { declarations: [], unwatched: [] };

export class ClusterEntrances implements EntranceSource {
  readonly scope: string;
  readonly #context: FeatureContext;
  readonly #cluster: Cluster;
  readonly #isSelected: (namespace: string) => boolean;
  /** The number of probers that each node of the cluster asks for, if the watchers of the workloads are too few. */
  readonly #wantedProbers = new Map<NodeId, number>();
  readonly #backends = new Backends();
  readonly #paths: ControllerPaths;
  #watch: RouteWatch | null = null;
  /** The latest snapshot, its sites if every controller can be reached, and the controllers that `#sites` skips. */
  #routed: { readonly snapshot: RouteSnapshot; readonly sites: DeclaredSites; skipped?: string } | null = null;
  #sites: DeclaredSites | null = null;
  #isStopped = false;

  constructor(context: FeatureContext & Needs<'probes'>, cluster: Cluster, namespaces: string) {
    this.scope = cluster.scope;
    this.#context = context;
    this.#cluster = cluster;
    this.#paths = new ControllerPaths(context, this.scope);
    this.#isSelected = namespaceFilter(namespaces);
    context.network.onRecord(entrancesKind, (node, list) => {
      const count = list.scope === this.scope ? proberCountFor(entranceCountOf(list)) : 0;
      if (count > watcherCount) this.#wantedProbers.set(node, count);
      else this.#wantedProbers.delete(node);
    });
    context.scheduler.every(roundMs, () => this.refresh());
  }

  sites(): DeclaredSites | null {
    return this.#sites;
  }

  stop(): void {
    this.#isStopped = true;
    this.#watch?.stop();
  }

  async refresh(): Promise<void> {
    const { network, self } = this.#context;
    const isWatcher = (id: string): boolean => {
      const record = network.record(workloadsKind, id);
      return record?.scope === this.scope && readAccess(record.reports) === 'listed';
    };
    if (!isWatcher(self.id) && !this.#isFurtherProber()) {
      // While the API server is away, no node counts as a watcher, and the known entrances must still be requested.
      if (this.#sites === none) return;
      const watchers = network.statuses().filter(({ id, state }) => state === 'alive' && isWatcher(id));
      if (watchers.length < watcherCount) return;
      this.#watch?.stop();
      this.#watch = null;
      this.#routed = null;
      void this.#paths.test([]);
      this.#sites = none;
      noteBlindSpot(this.#context, 'Ingresses or HTTPRoutes', null);
      noteBlindSpot(this.#context, 'IngressRoutes', null);
      return;
    }
    if (this.#watch === null) {
      // After a failure, the next round tries again.
      const opened = await this.#cluster.open().catch(() => null);
      if (opened !== null && !this.#isStopped) this.#watch ??= opened.watchRoutes();
    }
    const snapshot = this.#watch?.snapshot() ?? null;
    const isForbidden = this.#watch?.isForbidden() === true;
    if (isForbidden || snapshot !== null)
      noteRead(this.#context, 'Ingresses or HTTPRoutes', isForbidden ? 'no right to list them' : null, 'no-right');
    // Without the right, a list from before the restart must not pass for watched entrances.
    if (isForbidden) this.#sites ??= { ...none };
    if (snapshot === null) return;
    this.#noteIngressRoutes(snapshot);
    await this.#declare(snapshot);
  }

  async #declare(snapshot: RouteSnapshot): Promise<void> {
    if (snapshot !== this.#routed?.snapshot)
      this.#routed = { snapshot, sites: sitesIn(snapshot, this.#isSelected, this.#backends) };
    const routed = this.#routed;
    await this.#paths.test(routed.sites.declarations);
    const { blocked } = this.#paths;
    if (routed !== this.#routed || blocked.join() === routed.skipped) return;
    routed.skipped = blocked.join();
    const sites = blocked.length === 0 ? routed.sites : sitesIn(snapshot, this.#isSelected, this.#backends, blocked);
    this.#sites = withRejectedRoutes(sites, this.#sites, snapshot);
  }

  /** A lost right sends a warning only if this node has read an IngressRoute before. */
  #noteIngressRoutes({ routes, unreadKinds }: RouteSnapshot): void {
    if (unreadKinds === undefined) return;
    if (unreadKinds.some(({ kind, isForbidden }) => kind === 'IngressRoute' && isForbidden))
      noteRead(this.#context, 'IngressRoutes', 'no right to list them', 'no-right');
    else if (routes.some(({ kind }) => kind === 'IngressRoute')) noteRead(this.#context, 'IngressRoutes', null);
    else noteBlindSpot(this.#context, 'IngressRoutes', null);
  }

  /** The nodes with the lowest ids take part. Two nodes must ask for them, so that one liar cannot load the API server. */
  #isFurtherProber(): boolean {
    if (this.#wantedProbers.size < 2) return false;
    const { network, self } = this.#context;
    const members = network
      .statuses()
      .filter(({ id, state }) => state === 'alive' && network.record(workloadsKind, id)?.scope === this.scope);
    const [, wanted = 0] = members.flatMap(({ id }) => this.#wantedProbers.get(id) ?? []).sort((a, b) => b - a);
    return members.filter(({ id }) => id < self.id).length < wanted;
  }
}
