/**
 * Asks the cluster's DNS which Service is behind an address and a port, so that no node needs the Kubernetes API for that.
 *
 * The address of a Service has one name, `pay.shop.svc.cluster.local`. Sockets show the address of a pod instead if the
 * Service is headless, or if Cilium replaces kube-proxy. Such an address has one name for each Service of the pod, as in
 * `10-244-1-5.pay.shop.svc.cluster.local`, and a machine's address has the names of all pods on the machine's network. The
 * SRV records of each name have the ports of its EndpointSlice, and a name counts only for these ports.
 */
import { isPrivateAddress } from '@starling/runtime/private-addresses';
import type { FeatureContext } from '../../core/feature/feature.ts';
import type { NodeServices } from '../../core/feature/needs.ts';
import { nameOfServices } from '../../platform/kubernetes/service-sets.ts';

const nameLimits = {
  addresses: 4_096,
  namesOfAddress: 16,
  serviceMs: 10 * 60_000,
  /** The address of a pod soon passes to another pod. */
  podMs: 3 * 60_000,
  unknownMs: 55_000,
  /** Fewer servers without a name are more likely databases outside the cluster. */
  unnamedServers: 3,
} as const;
/** GKE gives its Services addresses from this public range. */
const gkeServices = /^34\.118\.2(?:2[4-9]|3\d)\./;
const serviceHost = /^([a-z0-9-]+\.)?([a-z0-9-]+)\.([a-z0-9-]+)\.svc\./;

interface Name {
  /** The Service, as `namespace/name`. */
  readonly service: string;
  /** Null for the address of the Service itself. Empty if the Service declares no port, or DNS tells none. */
  readonly ports: readonly number[] | null;
}

interface Answer {
  readonly names: readonly Name[];
  /** False if DNS has no answer now, so that the names are the last known names. */
  readonly isCurrent: boolean;
  readonly untilMs: number;
}

export class ServiceNames {
  readonly #context: Pick<FeatureContext, 'clock'> & {
    readonly probes: Pick<NodeServices['probes'], 'namesOf' | 'portsOf'>;
  };
  readonly #answers = new Map<string, Answer>();
  readonly #unnamedServers = new Set<string>();
  #hasSeenServiceAddress = false;

  constructor(
    context: Pick<FeatureContext, 'clock'> & { readonly probes: Pick<NodeServices['probes'], 'namesOf' | 'portsOf'> },
  ) {
    this.#context = context;
  }

  /**
   * True if the sockets never show the address of a Service, and DNS has no name for several private servers. That is how
   * Cilium looks with a DNS that names only the pods of headless Services.
   */
  get lacksNames(): boolean {
    return !this.#hasSeenServiceAddress && this.#unnamedServers.size >= nameLimits.unnamedServers;
  }

  /**
   * Returns the Services that a connection may have been meant for, as one name (service-sets.ts), or null. The last answer
   * stays while DNS fails, and after a pod has lost its name together with its readiness.
   * @param isOfMachine true for an address of this machine, at which a name without ports proves nothing
   */
  async targetAt(address: string, port: number, isOfMachine = false): Promise<string | null> {
    const { names, isCurrent } = await this.#answerFor(address);
    this.#hasSeenServiceAddress ||= names.some(({ ports }) => ports === null);
    if (names.length > 0 || isCurrent) this.#unnamedServers.delete(address);
    else if (this.#unnamedServers.size < nameLimits.unnamedServers) this.#unnamedServers.add(address);
    const fitting = names.filter(({ ports }) => ports === null || ports.includes(port));
    const portless = names.filter(({ ports }) => ports?.length === 0 && !isOfMachine);
    return nameOfServices((fitting.length > 0 ? fitting : portless).map(({ service }) => service));
  }

  /** Returns a name by which all nodes know the pod that has an address now: the first of its Services. */
  async aliasAt(address: string): Promise<string | null> {
    const { names, isCurrent } = await this.#answerFor(address);
    return isCurrent ? (names.map(({ service }) => service).sort()[0] ?? null) : null;
  }

  async #answerFor(address: string): Promise<Answer> {
    // The cluster's DNS would pass a question about a public address on to the outside.
    if (!isPrivateAddress(address) && !gkeServices.test(address)) return { names: [], isCurrent: true, untilMs: 0 };
    const nowMs = this.#context.clock.now().monotonicMs;
    const known = this.#answers.get(address);
    if (known !== undefined && nowMs < known.untilMs) return known;
    const names = await this.#ask(address);
    const keptMs = names.every(({ ports }) => ports === null) ? nameLimits.serviceMs : nameLimits.podMs;
    const answer =
      names.length > 0
        ? { names, isCurrent: true, untilMs: nowMs + keptMs }
        : { names: known?.names ?? [], isCurrent: false, untilMs: nowMs + nameLimits.unknownMs };
    if (this.#answers.size >= nameLimits.addresses) this.#answers.clear();
    this.#answers.set(address, answer);
    return answer;
  }

  /** Returns no name at all if any query fails, because a part of the names would look like another target. */
  async #ask(address: string): Promise<Name[]> {
    const { probes } = this.#context;
    const hosts = [...((await probes.namesOf?.(address)) ?? [])].sort().slice(0, nameLimits.namesOfAddress);
    const names: Name[] = [];
    for (const host of hosts) {
      const [, pod, name, namespace] = serviceHost.exec(host) ?? [];
      if (name === undefined) continue;
      const service = `${namespace}/${name}`;
      if (pod === undefined) return [{ service, ports: null }];
      const ports = probes.portsOf === undefined ? [] : await probes.portsOf(host);
      if (ports === null) return [];
      names.push({ service, ports });
    }
    return names;
  }
}
