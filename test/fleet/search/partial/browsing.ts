/** Visitors who browse the pages of the shop through a router that counts them, and the truth about what they get. */
import type { Fleet } from '../../rig/fleet.ts';
import type { Machine } from '../../rig/machine.ts';
import { type Answer, countRequests, type SiteTraffic } from '../../rig/router.ts';
import type { Service } from '../../rig/service.ts';
import { allOf, failure, idOf, type Outcome, outcomeOf } from '../../rig/visitors.ts';
import type { Visit } from './figures.ts';
import { deadPathShare, type Page, pageShares, routerOf, shareOfPages, visitsPerSecondOf } from './pages.ts';

/** A fault that spares the front page, and so every probe. */
export interface PageFault {
  readonly pages: readonly Page[];
  readonly effect: 'fails' | 'is slow';
  /** The ids of the application servers that show the fault. */
  readonly replicas: readonly string[];
  /** The id of the broken service. The default is the application server itself. */
  readonly culprit?: string;
}

const usualFailureShare = 0.002;
const browsingByFleet = new WeakMap<Fleet, Browsing>();

export class Browsing {
  readonly traffic: SiteTraffic;
  readonly faults = new Set<PageFault>();
  /** The time of each request that has failed or was slow through a defect. */
  readonly harmedAtMs: number[] = [];
  readonly visits: Visit[] = [];
  readonly #router: Service;
  readonly #hasDeadPath: boolean;

  private constructor(machine: Machine, parts: readonly string[]) {
    const router = routerOf(parts) ?? 'nginx';
    this.#router = machine.service(router);
    this.#hasDeadPath = parts.includes('dead-path');
    this.traffic = { perSecond: visitsPerSecondOf(parts), browse: (outageShare) => this.#visit(outageShare) };
    countRequests(machine, router, { [router === 'nginx' ? 'shop.example' : 'shop']: this.traffic });
  }

  /** Call this function in `prepare` of the router's machine. */
  static start(machine: Machine, parts: readonly string[]): void {
    browsingByFleet.set(machine.fleet, new Browsing(machine, parts));
  }

  static of(fleet: Fleet): Browsing {
    const browsing = browsingByFleet.get(fleet);
    if (browsing === undefined) throw new Error('This act needs the part "nginx" or "traefik".');
    return browsing;
  }

  /** Returns the outcome of each service, in which a slow answer counts as harm. */
  outcomes(): ReadonlyMap<string, Outcome> {
    const services = this.#router.machine.fleet.machines.flatMap((machine) => [...machine.services.values()]);
    const outcomes = new Map(services.map((service) => [idOf(service), outcomeOf(service)]));
    const add = (id: string, outcome: Outcome): void => {
      const known = outcomes.get(id);
      // A fault of some pages takes no part in an outage.
      if (known !== undefined && known.share < 1) outcomes.set(id, allOf([known, outcome]));
    };
    const inRotation = this.#inRotation.map(idOf);
    for (const { pages, replicas, culprit } of this.faults) {
      const share = shareOfPages(pages) * (this.#hasDeadPath ? 1 - deadPathShare : 1);
      const faulty = replicas.filter((id) => inRotation.includes(id));
      for (const id of faulty) add(id, failure(culprit ?? id, share));
      const cutSets = faulty.map((id) => [culprit ?? id]);
      if (faulty.length > 0) add(idOf(this.#router), { share: (share * faulty.length) / inRotation.length, cutSets });
    }
    return outcomes;
  }

  get #inRotation(): Service[] {
    return this.#router.machine.fleet.machines
      .flatMap(({ services }) => services.get('app') ?? [])
      .filter(({ listeners, isHung }) => listeners.size > 0 && !isHung);
  }

  #visit(outageShare: number): Omit<Answer, 'client'> {
    const harmedCount = this.harmedAtMs.length;
    const answer = this.#browse(outageShare);
    const atMs = this.#router.machine.fleet.nowMs;
    this.visits.push({ atMs, hasFailed: answer.status >= 500, isHarmed: this.harmedAtMs.length > harmedCount });
    return answer;
  }

  #browse(outageShare: number): Omit<Answer, 'client'> {
    const { fleet } = this.#router.machine;
    if (this.#hasDeadPath && fleet.random() < deadPathShare)
      return { request: 'GET /feed', status: 500, seconds: 0.04 };
    const request = pageAt(fleet.random());
    const replicas = this.#inRotation;
    const replica = replicas[Math.floor(fleet.random() * replicas.length)];
    if (replica === undefined || fleet.random() < outageShare) {
      this.harmedAtMs.push(fleet.nowMs);
      return { request, status: 502, seconds: 0.04 };
    }
    const fault = [...this.faults].find((one) => one.pages.includes(request) && one.replicas.includes(idOf(replica)));
    if (fault === undefined) return { request, status: fleet.random() < usualFailureShare ? 500 : 200, seconds: 0.04 };
    this.harmedAtMs.push(fleet.nowMs);
    if (fault.effect === 'is slow') return { request, status: 200, seconds: 4 };
    replica.writeLog(`ERROR ${request} has failed`);
    const [host, name = ''] = fault.culprit?.split('/') ?? [];
    if (host !== undefined) fleet.machine(host).service(name).writeLog('ERROR cannot write in a read-only transaction');
    return { request, status: 500, seconds: 0.04 };
  }
}

/** @param position a random number from 0 to 1 */
function pageAt(position: number): Page {
  let sum = 0;
  return (Object.keys(pageShares) as Page[]).find((page) => (sum += pageShares[page]) > position) ?? 'GET /';
}
