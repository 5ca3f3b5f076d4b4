/** Finds the pods of the cluster's ingress controllers that run on this machine, and the port of their metrics. */
import { workloadOfPod } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { FeatureContext } from '../../core/feature/feature.ts';
import { noteBlindSpot } from '@starling/telemetry/records';
import type { Cluster } from '../../platform/kubernetes/cluster.ts';
import { scanIntervalMs } from '../../machine/machine.ts';
import { entrancesKind } from '../../records/entrances/record.ts';
import type { Router, RouterFinder, SearchGap } from './router.ts';
import type { SourcePlan } from './sources.ts';

/** The names that the charts of the controllers give to the port of their metrics. */
const portNames: readonly string[] = ['metrics', 'http-metrics', 'prometheus', 'http-envoy-prom'];
const paths: readonly string[] = ['/metrics', '/stats/prometheus'];
const maxPods = 16;
/** Kubernetes keeps this many characters of a workload's name in the name of a pod, and adds five random characters. */
const keptNameLength = 58;

export class PodRouters implements RouterFinder {
  gap: SearchGap | null = null;
  readonly #context: FeatureContext;
  readonly #cluster: Cluster;
  /** The controllers that each prober of this cluster names. */
  readonly #controllers = new Map<NodeId, readonly string[]>();
  /** By the uid of the pod, whose address and ports never change. */
  #plans = new Map<string, SourcePlan>();

  constructor(context: FeatureContext, cluster: Cluster) {
    this.#context = context;
    this.#cluster = cluster;
    context.network.onRecord(entrancesKind, (node, { scope, notes }) => {
      const names = scope === cluster.scope ? (notes?.controllers ?? []) : [];
      if (names.length === 0) this.#controllers.delete(node);
      else this.#controllers.set(node, names);
    });
  }

  async find(): Promise<Router[] | null> {
    this.gap = null;
    if (this.#controllers.size === 0) return [];
    const { machine } = this.#context;
    const isBlind = machine.root === '' && machine.host.system.container === 'pod';
    noteBlindSpot(this.#context, 'real requests', isBlind ? 'no access to the machines' : null, 'no-machine-access');
    const workloads = isBlind ? [] : machine.inventory(scanIntervalMs).workloads();
    if (workloads === null) return null;
    const lists = [...this.#controllers.values()];
    // One lying prober must not make the nodes request the pods of another workload.
    const isController = (name: string): boolean =>
      lists.filter((names) => names.includes(name)).length >= Math.min(2, lists.length);
    const longNames = [...new Set(lists.flat())].filter((name) => name.length - name.indexOf('/') > keptNameLength);
    const pods = workloads.flatMap(({ name, podUid, isForeign }) => {
      const workload =
        podUid === undefined || isForeign
          ? ''
          : (longNames.find((long) => hasCutName(name, long)) ?? workloadOfPod(name, isController));
      return podUid !== undefined && isController(workload) ? { name, podUid, workload } : [];
    });
    if (pods.length > maxPods)
      this.gap = { reason: 'limit', text: `a node reads at most ${maxPods} pods of controllers` };
    const known = this.#plans;
    this.#plans = new Map();
    const routers: Router[] = [];
    for (const { name, podUid, workload } of pods.slice(0, maxPods)) {
      const plan = known.get(podUid) ?? (await this.#planOf(name, podUid));
      if (plan === null) continue;
      if (plan.type === 'page' || (plan.type === 'none' && plan.gap.reason === 'controller-metrics'))
        this.#plans.set(podUid, plan);
      routers.push({ name: workload, instance: podUid, unit: '', ports: [], isPod: true, plan });
    }
    return routers;
  }

  /** Resolves to null for a pod that has not started or has ended. */
  async #planOf(pod: string, podUid: string): Promise<SourcePlan | null> {
    try {
      const endpoint = await this.#cluster.readPodEndpoint?.(pod);
      // The next pod of a StatefulSet has the same name, and may run on another machine.
      if (endpoint?.uid !== podUid || endpoint.address === null) return null;
      const [port] = portNames.flatMap((wanted) => endpoint.ports.filter(({ name }) => name === wanted));
      if (port === undefined) return { type: 'none', gap: { reason: 'controller-metrics' } };
      return { type: 'page', address: endpoint.address, port: port.port, paths };
    } catch (error) {
      const { status } = error as { readonly status?: number };
      if (status === 404) return null;
      const text = "no right to read its pod; watch the controller's namespace";
      return { type: 'none', gap: status === 403 ? { reason: 'no-right', text } : { reason: 'api-server-silent' } };
    }
  }
}

/** Both names have the form `namespace/name`. */
function hasCutName(pod: string, workload: string): boolean {
  return pod.slice(0, -5) === workload.slice(0, workload.indexOf('/') + 1 + keptNameLength);
}
