/** The calls between the workloads of a made-up cluster, as the sockets of their pods show them. */
import {
  MadeUpNamespace,
  type Outcome,
} from '../../../services/monitor/src/traffic/dependencies/namespaces.fixture.ts';
import type { MadeUpCluster, Pod, Workload } from './cluster.ts';
import { epochMs } from './time.ts';

/** `errors` is a server that accepts connections, and fails every request. A `locked` server answers no request. */
export type ServiceFault = 'wrong port' | 'wrong selector' | 'blocked' | 'errors' | 'locked';

const podPort = 8_080;

export class PodNetwork {
  readonly faults = new Map<string, ServiceFault>();
  /** The workload behind each Service that does not have the name of its workload. */
  readonly aliases = new Map<string, string>([['kube-system/kube-dns', 'kube-system/coredns']]);
  /** The name of a headless Service vanishes with its last pod, so its callers then open no socket. */
  readonly headless = new Set<string>();
  /** For a Service whose callers' sockets show the address of a pod, as under Cilium: the pod's other Services. */
  readonly siblings = new Map<string, readonly string[]>();
  /** The workloads at which one connection is always late, as the connection of a worker to a broker is. */
  readonly brokers = new Set<string>();
  readonly #cluster: MadeUpCluster;
  readonly #services: string[] = [];
  readonly #running = new Map<Pod, { readonly namespace: MadeUpNamespace; readonly paths: readonly string[] }>();
  #lastPid = 50_000;

  constructor(cluster: MadeUpCluster) {
    this.#cluster = cluster;
  }

  workloadBehind(service: string): Workload | undefined {
    return this.#cluster.workloads.get(this.aliases.get(service) ?? service);
  }

  /** Returns the uid that the control group of a running pod has, or an empty text. */
  uidOf(pod: Pod): string {
    return this.#running.get(pod)?.paths[0]?.replace(/.*\/pod/, '') ?? '';
  }

  targetPortOf(service: string): number {
    return this.faults.get(service) === 'wrong port' ? 9_090 : podPort;
  }

  namesOf(address: string): string[] {
    const service = this.#services[Number(address.split('.')[3])];
    if (service === undefined) return [];
    const hostOf = (name: string): string => `${name.split('/').reverse().join('.')}.svc.cluster.local`;
    const siblings = this.siblings.get(service);
    const pod = address.replaceAll('.', '-');
    return siblings === undefined ? [hostOf(service)] : [service, ...siblings].map((name) => `${pod}.${hostOf(name)}`);
  }

  /** Returns true if a request to the Service succeeds, including all requests that it causes. */
  answers(service: string): boolean {
    const calls = this.workloadBehind(service)?.calls ?? [];
    return this.#outcomeOf(service) === 'short' && !this.faults.has(service) && calls.every((one) => this.answers(one));
  }

  /** Returns true if a request to the Service waits for a locked server. */
  waits(service: string): boolean {
    return (
      this.faults.get(service) === 'locked' ||
      (this.workloadBehind(service)?.calls ?? []).some((other) => this.waits(other))
    );
  }

  /** Appends a line to the logs of a workload's running pods, as the container runtime writes it. */
  log(workload: string, line: string): void {
    const { fleet } = this.#cluster;
    for (const pod of this.#cluster.workload(workload).pods) {
      const link = this.#running.get(pod)?.paths[2];
      if (link === undefined) continue;
      const { files } = fleet.machine(pod.machine);
      const path = files.readLink(link);
      files.append(path, `${new Date(epochMs + fleet.nowMs).toISOString()} stderr F ${line}\n`);
    }
  }

  /** Gives each running pod of an application its namespace, and removes the namespaces of the pods that are gone. */
  update(): void {
    const present = new Set<Pod>();
    for (const [name, { pods, calls, polls = [] }] of this.#cluster.workloads)
      for (const pod of calls === undefined ? [] : pods.filter(({ isPending }) => !isPending)) {
        present.add(pod);
        const { namespace } = this.#running.get(pod) ?? this.#start(pod);
        namespace.update();
        namespace.heldRequests = (this.waits(name) ? 3 : 0) + (this.brokers.has(name) ? 1 : 0);
        namespace.hasPromptClient = this.brokers.has(name);
        for (const service of [...(calls ?? []), ...polls]) {
          if (!this.#services.includes(service)) this.#services.push(service);
          const address = `10.96.0.${this.#services.indexOf(service)}:${podPort}`;
          if (this.headless.has(service) && this.workloadBehind(service)?.pods.length === 0)
            namespace.calls.delete(address);
          else namespace.calls.set(address, this.#outcomeOf(service));
        }
      }
    for (const [pod, { paths }] of this.#running) {
      if (present.has(pod)) continue;
      for (const path of paths) this.#cluster.fleet.machine(pod.machine).files.remove(path);
      this.#running.delete(pod);
    }
  }

  #outcomeOf(service: string): Outcome {
    const fault = this.faults.get(service);
    const ready = this.workloadBehind(service)?.pods.filter(({ isReady }) => isReady) ?? [];
    if (ready.length === 0 || fault === 'wrong port' || fault === 'wrong selector') return 'refused';
    const isOn = ready.some(({ machine }) => this.#cluster.fleet.machine(machine).isOn);
    return fault === 'blocked' || !isOn ? 'dropped' : 'short';
  }

  #start(pod: Pod): { readonly namespace: MadeUpNamespace } {
    const { fleet } = this.#cluster;
    const { files } = fleet.machine(pod.machine);
    const pid = ++this.#lastPid;
    const uid = `00000000-0000-0000-0000-${String(pid).padStart(12, '0')}`;
    const folder = pod.name.replace('/', '_');
    const [group, process, log] = [
      `/sys/fs/cgroup/kubepods/pod${uid}`,
      `/proc/${pid}`,
      `/var/log/containers/${uid}.log`,
    ];
    const namespace = new MadeUpNamespace(() => fleet.nowMs);
    namespace.ports = [podPort];
    files.write(`${group}/cgroup.procs`, '0\n');
    files.write(`${process}/cgroup`, `0::/../../pod${uid}/sandbox\n`);
    files.write(`${process}/net/snmp`, () => namespace.snmp());
    files.write(`${process}/net/tcp`, () => namespace.tcp());
    files.link(log, `/var/log/pods/${folder}_${uid}/main/0.log`);
    files.write(files.readLink(log), `${new Date(epochMs + fleet.nowMs).toISOString()} stdout F started\n`);
    this.#running.set(pod, { namespace, paths: [group, process, log] });
    return { namespace };
  }
}
