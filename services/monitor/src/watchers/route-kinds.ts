/**
 * Asks the API server which kinds of routes it has. Every account may ask that. The answer to a list cannot tell, because a
 * role without the right gets status 403 also for a kind that does not exist.
 */
import type { V1APIGroupList, V1APIResourceList } from '@kubernetes/client-node';
import { ApiServerError, type KubernetesClient } from '@starling/network/kubernetes';
import { traefikGroups } from './ingress-routes.ts';
import { requestObject, requestPage } from '@starling/telemetry/kubernetes';

export interface RouteKind {
  readonly group: string;
  readonly kind: string;
}

/** The kinds by which visitors reach a site, by their API groups. */
const routeKinds: ReadonlyMap<string, readonly string[]> = new Map([
  ['gateway.networking.k8s.io', ['HTTPRoute', 'GRPCRoute', 'TLSRoute', 'TCPRoute']],
  ...traefikGroups.map((group): [string, string[]] => [group, ['IngressRoute', 'IngressRouteTCP']]),
  ['networking.istio.io', ['VirtualService']],
  ['gateway.solo.io', ['VirtualService']],
  ['projectcontour.io', ['HTTPProxy']],
  ['route.openshift.io', ['Route']],
  ['getambassador.io', ['Mapping']],
  ['k8s.nginx.org', ['VirtualServer']],
  ['apisix.apache.org', ['ApisixRoute']],
  ['zalando.org', ['RouteGroup']],
]);

/** These kinds are installed together with a kind that Starling reads. They count only if an object exists. */
const bundledKinds: ReadonlySet<string> = new Set(['GRPCRoute', 'TLSRoute', 'TCPRoute', 'IngressRouteTCP']);
const intervalMs = 10 * 60_000;
const retryMs = 60_000;

export class RouteKinds {
  /** The kinds that may have objects. Null until the API server has answered. */
  present: readonly RouteKind[] | null = null;
  readonly #client: KubernetesClient;
  readonly #namespaces: readonly string[] | undefined;
  readonly #onChanged: () => void;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  /** @param namespaces absent for the whole cluster */
  constructor(client: KubernetesClient, namespaces: readonly string[] | undefined, onChanged: () => void) {
    this.#client = client;
    this.#namespaces = namespaces;
    this.#onChanged = onChanged;
    void this.#refresh();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  /** After a failure, the last answer stays. */
  async #refresh(): Promise<void> {
    const present = await this.#discover().catch(() => null);
    if (this.#isStopped) return;
    this.#timer = setTimeout(() => void this.#refresh(), present === null ? retryMs : intervalMs).unref();
    if (present === null || JSON.stringify(present) === JSON.stringify(this.present)) return;
    this.present = present;
    this.#onChanged();
  }

  async #discover(): Promise<RouteKind[]> {
    const { config } = this.#client;
    const { groups } = await requestObject<V1APIGroupList>(config, '/apis');
    const present: RouteKind[] = [];
    for (const { name: group, versions } of groups) {
      const wanted = new Set(routeKinds.get(group));
      // The versions of a group can have different kinds.
      for (const { groupVersion } of versions) {
        if (wanted.size === 0) break;
        const { resources } = await requestObject<V1APIResourceList>(config, `/apis/${groupVersion}`);
        for (const { kind, name } of resources) {
          // A subresource such as `httproutes/status` has the kind of its resource.
          if (name.includes('/') || !wanted.delete(kind)) continue;
          if (!bundledKinds.has(kind) || (await this.#mayHaveObjects(groupVersion, name)))
            present.push({ group, kind });
        }
      }
    }
    return present.sort((a, b) => (`${a.group} ${a.kind}` < `${b.group} ${b.kind}` ? -1 : 1));
  }

  /** Returns true if an object exists, or if the role may look nowhere. */
  async #mayHaveObjects(groupVersion: string, plural: string): Promise<boolean> {
    let hasLooked = false;
    for (const scope of this.#namespaces?.map((namespace) => `/namespaces/${namespace}`) ?? ['']) {
      const path = `/apis/${groupVersion}${scope}/${plural}`;
      const page = await requestPage(this.#client.config, path, { limit: 1 }).catch((error: unknown) => {
        if (error instanceof ApiServerError && error.status === 403) return null;
        throw error;
      });
      if (page !== null && page.items.length > 0) return true;
      hasLooked ||= page !== null;
    }
    return !hasLooked;
  }
}
