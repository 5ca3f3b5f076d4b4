/**
 * Requests the public names of a cluster's sites from a node outside that cluster, with the owner's consent
 * (`STARLING_PUBLIC_SITES`). These probes pass DNS and the balancer, and go on when the whole cluster has failed. Each
 * result is a further vote on the site's entrance (outside-witnesses.ts).
 *
 * Any user who can edit an Ingress controls these names. So a node requests a limited number of names, connects only to
 * the ports 80 and 443 of public addresses, and follows no redirect. A name counts only after it has worked once from
 * this node.
 */
import { groupBy } from '@starling/contract';
import { BoundedMap } from '@starling/gossip';
import { noteBlindSpot } from '@starling/telemetry/records';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { nodeById } from '../../platform/node-by-id.ts';
import { currentViewOf, type FinderView } from '../../core/findings/finder.ts';
import type { Needs } from '../../core/feature/needs.ts';
import type { ServiceCheck } from '../../core/policy/check-definition.ts';
import { outsideProbersOf } from '../../core/policy/outside-probers.ts';
import { noResult, type ProbeRequest, type ProbeResult } from '../../platform/probes/probes.ts';
import { type AgreedEntrance, agreedEntrances } from '../../records/entrances/agreed.ts';
import { publicNameOf } from '../../records/entrances/public-name.ts';
import type { Entrance } from '../../records/entrances/record.ts';
import type { SavedVotes } from '../checks/saved-votes.ts';
import { publicCheckOf } from './outside-witnesses.ts';

export interface PublicSitesOptions extends Needs<'self' | 'network'>, Pick<FeatureContext, 'blindSpots'> {
  readonly probe: (request: ProbeRequest) => Promise<ProbeResult>;
  /** The votes of the previous run, which show the names that have worked. */
  readonly saved: SavedVotes | null;
}

interface PublicSite {
  readonly entrance: AgreedEntrance;
  readonly host: string;
  readonly path: string;
  readonly check: ServiceCheck;
  /** True if the cluster is lost, or no prober in the cluster is alive. */
  readonly isSilent: boolean;
}

export const maxPublicSites = 50;

export class PublicSites {
  readonly #options: PublicSitesOptions;
  /** The requested sites, by the names of their checks. */
  #sites: ReadonlyMap<string, PublicSite> = new Map();
  /** Whether each requested name has ever worked from this node. A name stays, since it is unlisted while its pods return. */
  readonly #hasWorked = new BoundedMap<string, boolean>(4 * maxPublicSites);

  constructor(options: PublicSitesOptions) {
    this.#options = options;
    const { names = [], votes = [] } = options.saved ?? {};
    for (const [index, name] of names.entries())
      if (/[^0]/.test(votes[index]?.strip ?? '')) this.#hasWorked.set(name, true);
  }

  get checks(): ServiceCheck[] {
    return [...this.#sites.values()].map(({ check }) => check);
  }

  owns({ name }: Pick<ServiceCheck, 'name'>): boolean {
    return this.#sites.has(name);
  }

  /** Returns true for the check of a site whose cluster is silent. Only a new pass then shows that the site works. */
  isUnwatchedInside({ name }: Pick<ServiceCheck, 'name'>): boolean {
    return this.#sites.get(name)?.isSilent === true;
  }

  /** Chooses the sites anew. Returns null without a change, and otherwise the names of the checks to probe at once. */
  update(): string[] | null {
    const previous = this.#sites;
    const candidates = this.#candidates(currentViewOf(this.#options.network));
    this.#sites = new Map(candidates.slice(0, maxPublicSites).map((site) => [site.check.name, site]));
    const limit = candidates.length > maxPublicSites ? `a node requests at most ${maxPublicSites}` : null;
    noteBlindSpot(this.#options, 'further public names', limit, 'limit');
    this.#noteSilentNames();
    const changed = [...previous].filter(([name, { isSilent }]) => this.#sites.get(name)?.isSilent !== isSilent);
    return changed.length === 0 && previous.size === this.#sites.size ? null : changed.map(([name]) => name);
  }

  async probe({ name }: ServiceCheck): Promise<ProbeResult> {
    const site = this.#sites.get(name) as PublicSite;
    const { usesTls, usual } = site.entrance.facts;
    const first = await this.#request(site, usesTls);
    // A balancer that ends TLS redirects to HTTPS even while the cluster is dead. The redirect's address is never used.
    const needsTls = !usesTls && first.location?.toLowerCase().startsWith(`https://${site.host}`) === true;
    const answer = needsTls ? await this.#request(site, true) : first;
    const hasPassed =
      answer.outcome === 'passed' || (answer.outcome === 'wrong-status' && isUsual(answer.status, usual));
    const hasWorked = hasPassed || this.#hasWorked.get(name) === true;
    this.#hasWorked.set(name, hasWorked);
    if (!hasWorked) return noResult;
    return hasPassed ? { ...answer, outcome: 'passed' } : answer;
  }

  #request({ host, path, check }: PublicSite, usesTls: boolean): Promise<ProbeResult> {
    return this.#options.probe({
      target: { protocol: usesTls ? 'https' : 'http', host, port: usesTls ? 443 : 80, path },
      timeoutMs: check.timeoutMs,
      needsPublicAddress: true,
    });
  }

  /** New names cannot displace a name that works. Among the other names, every host's shortest path comes first. */
  #candidates(view: FinderView): PublicSite[] {
    const sites = agreedEntrances(view).shown.flatMap((entrance): PublicSite | [] => {
      const publicName = entrance.hasWorked ? publicNameOf(entrance.facts) : null;
      if (publicName === null || !outsideProbersOf(entrance, view).includes(this.#options.self.id)) return [];
      const isSilent =
        entrance.isLost || [...entrance.probers.keys()].every((id) => nodeById(view.nodes, id)?.state !== 'alive');
      // While the cluster is silent, a failure is no short restart of the site, and belongs in the first message.
      const check = { ...publicCheckOf(entrance), ...(isSilent && { allowedOutageMs: 0 }) };
      return { ...publicName, entrance, check, isSilent };
    });
    const distinct = [...groupBy(sites, ({ check }) => check.name).values()].map(
      (alike) => alike.find(({ isSilent }) => isSilent) ?? alike[0],
    );
    const rankOf = ({ check, path }: PublicSite): number =>
      this.#hasWorked.get(check.name) === true ? 0 : path.length;
    return distinct.sort((a, b) => rankOf(a) - rankOf(b));
  }

  #noteSilentNames(): void {
    const [first, ...others] = [...this.#sites.values()].filter(
      ({ check }) => this.#hasWorked.get(check.name) === false,
    );
    const names = `${first?.entrance.facts.name}${others.length === 0 ? '' : ` and ${others.length} more`}`;
    noteBlindSpot(this.#options, 'public names', first ? `never reached: ${names}` : null, 'public-name-unreached');
  }
}

/** A CDN may reject this node with a status 4xx whether or not the site works, so the status must fit the site's own. */
function isUsual(status: number, usual: Entrance['usual']): boolean {
  if (status < 400) return true;
  if (usual === 'login') return status === 401;
  if (usual === 'not-found') return status === 404;
  return usual === 'served' && status < 500;
}
