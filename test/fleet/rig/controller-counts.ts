/** The metrics of the pods of the made-up ingress controller. Without an entry in `traffic`, nobody visits the sites. */
import type { PageRequest } from '../../../services/monitor/src/platform/probes/probes.ts';
import type { PodEndpoint } from '../../../services/monitor/src/platform/kubernetes/cluster.ts';
import type { MadeUpCluster, Pod } from './cluster.ts';
import type { Machine } from './machine.ts';
import { answerPage, metricsPort, type SiteTraffic, TraefikMetrics, visit } from './router.ts';

const countsByCluster = new WeakMap<MadeUpCluster, ControllerCounts>();

export class ControllerCounts {
  /** The visitors of each site, by host name. The ready pods of the controller share them. */
  readonly traffic = new Map<string, SiteTraffic>();
  /** False for a controller whose chart has its metrics switched off. */
  hasMetrics = true;
  /** The requests that a node has sent to the pod of another machine. */
  foreignRequests = 0;
  readonly #cluster: MadeUpCluster;
  readonly #metrics = new Map<Pod, TraefikMetrics>();

  private constructor(cluster: MadeUpCluster) {
    this.#cluster = cluster;
  }

  static of(cluster: MadeUpCluster): ControllerCounts {
    const counts = countsByCluster.get(cluster) ?? new ControllerCounts(cluster);
    countsByCluster.set(cluster, counts);
    return counts;
  }

  /** Lets visitors come to a site from now on. The fleet must have started. */
  addVisitors(host: string, traffic: SiteTraffic): SiteTraffic {
    const { fleet, ingress, network } = this.#cluster;
    const serviceOf = (site: string): string => ingress.sites.get(site)?.service ?? '';
    if (this.traffic.size === 0)
      visit(
        fleet,
        this.traffic,
        (site) => Number(!network.answers(serviceOf(site))),
        (site, answers) => {
          const ready = this.#pods.filter(({ isReady }) => isReady);
          const { isBrokenAtRouter, brokenStatus } = this.traffic.get(site) ?? {};
          const counter = this.#hasServer(site) ? ingress.counterOf(site) : null;
          for (const [position, answer] of answers.entries()) {
            const pod = ready[position % ready.length];
            const isOwn = isBrokenAtRouter === true && answer.status === brokenStatus;
            if (pod !== undefined) this.#metricsOf(pod).count(isOwn ? null : counter, [answer]);
          }
        },
      );
    this.traffic.set(host, traffic);
    return traffic;
  }

  endpointOf(name: string): PodEndpoint {
    const pod = this.#pods.find((candidate) => candidate.name === name);
    if (pod === undefined) throw Object.assign(new Error('not found'), { status: 404 });
    const ports = [{ name: 'web', port: 8_000 }, ...(this.hasMetrics ? [{ name: 'metrics', port: metricsPort }] : [])];
    return { uid: this.#cluster.network.uidOf(pod), address: this.#addressOf(pod), ports };
  }

  readPage(machine: Machine, request: PageRequest): Promise<string | null> {
    const pod = this.#pods.find((candidate) => this.#addressOf(candidate) === request.address);
    if (pod !== undefined && pod.machine !== machine.name) this.foreignRequests++;
    return answerPage(request, pod?.isReady === true ? this.#metricsOf(pod).page : null);
  }

  #hasServer(host: string): boolean {
    const { workloads, ingress } = this.#cluster;
    return workloads.get(ingress.sites.get(host)?.service ?? '')?.pods.some(({ isReady }) => isReady) === true;
  }

  get #pods(): readonly Pod[] {
    return this.#cluster.workloads.get(this.#cluster.ingress.controller)?.pods ?? [];
  }

  #metricsOf(pod: Pod): TraefikMetrics {
    const metrics = this.#metrics.get(pod) ?? new TraefikMetrics();
    this.#metrics.set(pod, metrics);
    return metrics;
  }

  #addressOf(pod: Pod): string {
    const number = Number(this.#cluster.network.uidOf(pod).slice(-12));
    return `10.244.${(number >> 8) & 255}.${number & 255}`;
  }
}
