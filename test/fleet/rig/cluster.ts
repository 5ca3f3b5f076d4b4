/**
 * A made-up Kubernetes cluster under a fleet. A small controller moves its pods, and repeats the warning events that a real
 * cluster sent for the same faults (test/support/recorded-cluster.ts).
 */
import type { V1Taint } from '@kubernetes/client-node';
import type {
  ClusterWarning,
  ClusterWorkload,
  Declaration,
  DeclaredObject,
} from '../../../services/monitor/src/platform/kubernetes/cluster.ts';
import type { Labels, PodState, WorkloadPod } from '../../../services/monitor/src/platform/kubernetes/pods.ts';
import { declarationOfWorkload, declaredService } from '../../../services/monitor/src/watchers/declarations.ts';
import { warningOf } from '../../../services/monitor/src/watchers/workloads.ts';
import { recorded } from '../../support/recorded-cluster.ts';
import { withCluster } from './cluster-api.ts';
import { MadeUpCronJob } from './cron-job.ts';
import { Fleet, type FleetSpec } from './fleet.ts';
import { MadeUpIngress } from './ingress.ts';
import type { Machine, MachineSpec } from './machine.ts';
import { PodNetwork } from './pod-network.ts';
import { type Duration, epochMs, toMs } from './time.ts';

/** For each fault of a pod, the recorded workload that had it. */
const recordings = {
  'wrong image': 'pay',
  'missing Secret': 'secret',
  'failing probe': 'probe',
  'no room': 'huge',
  'no address': 'noip',
  volume: 'web',
  crash: 'crash',
  leak: 'crash',
  'exit 0': 'worker',
  quota: 'limited',
  webhook: 'api',
  'slow pull': null,
} as const;

export type PodFault = keyof typeof recordings;

export interface Pod {
  readonly name: string;
  readonly revision: number;
  /** The fault of the template from which the pod was made. */
  readonly fault: PodFault | undefined;
  readonly startTime?: Duration | undefined;
  readonly machine: string;
  readonly createdAtMs: number;
  isReady: boolean;
  /** How often the pod has ceased to be ready, and when it did so last. */
  losses?: { readonly count: number; readonly atMs: number };
  isPending: boolean;
  /** True if the pod is unready only because a Service that the pod calls does not answer. */
  awaitsServers?: boolean;
}

export interface Workload {
  readonly name: string;
  replicas: number;
  revision: number;
  fault?: PodFault | undefined;
  /** With `true`, a rollout first removes all old pods. */
  recreates?: boolean;
  startTime?: Duration;
  /** How long the startup probe allows a pod to start. */
  startupMs?: number;
  /** The Services that the pods call. Only the pods of a workload with this list have sockets. */
  calls?: readonly string[];
  /** Further Services that the pods call, but that no request needs. */
  polls?: readonly string[];
  /** With `true`, the pods belong to a Job, which the API does not list among the workloads. */
  isJob?: boolean;
  /** With `true`, the pods are ready only while these Services answer. */
  probesServers?: boolean;
  /** The kind of the owner of the pods, if that is a custom resource. The API then lists only the pods. */
  customKind?: string;
  labels?: Labels;
  /** The index of the machine of the first pod. */
  firstMachine?: number;
  pods: Pod[];
  rolledOutAtMs: number;
  completedAtMs?: number;
  /** Set by `edit`. */
  declaration?: Declaration;
}

/** What a program writes into a workload. A field that is left out gets its default. */
export interface WorkloadEdit {
  /** The program, such as `helm` or `kubectl-set`. Every workload belongs to the Helm release that its namespace names. */
  readonly manager: string;
  readonly image?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly restartedAt?: string;
}

const tickMs = 2_000;
const notReadyAfterMs = 45_000;
const tolerationMs = 300_000;
const deadlineMs = 600_000;
const letters = 'bcdfghjklmnpqrstvwxz';
const events = recorded('Event') as unknown as Parameters<typeof warningOf>[0][];

/** The settings that the chart gives each node. */
export const podSettings = {
  STARLING_DAEMON_SET: 'starling/starling',
  STARLING_KUBERNETES_DOMAIN: 'cluster.local',
  STARLING_KUBERNETES_HOST_IP: '192.0.2.1',
  STARLING_WORKLOADS: 'notify',
  STARLING_CONTAINERS: 'show',
} as const;

export class MadeUpCluster {
  static readonly #byFleet = new WeakMap<Fleet, MadeUpCluster>();
  fleet!: Fleet;
  readonly name: string | undefined;
  readonly workloads = new Map<string, Workload>();
  readonly cronJobs = new Map<string, MadeUpCronJob>();
  readonly network = new PodNetwork(this);
  readonly ingress = new MadeUpIngress(this);
  readonly namespaceLabels = new Map<string, Labels>();
  readonly warnings = new Map<string, ClusterWarning>();
  /** The number of requests to the API server, by their kind. */
  readonly requests = { probe: 0, lease: 0, pod: 0, watch: 0 };

  // A test may change the following fields at any time. The sets hold names of machines.
  readonly cordoned = new Set<string>();
  readonly beingRemoved = new Set<string>();
  readonly deleted = new Set<string>();
  readonly withoutApiServer = new Set<string>();
  readonly withoutServices = new Set<string>();
  readonly hungKubeProxies = new Set<string>();
  readonly hungKubelets = new Set<string>();
  /** The fault that each new pod meets on a machine. */
  readonly machineFaults = new Map<string, PodFault>();
  /** The taints of each Node. The pods of workloads tolerate none. */
  readonly taints = new Map<string, V1Taint[]>();
  /** The labels of every Node. */
  nodeLabels: Labels = {};
  /** What a pod finds at port 10256 of its machine. A replacement of kube-proxy serves only `/healthz`. */
  proxyPort: 'kube-proxy' | 'replacement' | 'closed' = 'kube-proxy';
  /** The Leases in `kube-system` that nobody renews, with their ages at the start. Null stands for a Lease that does not exist. */
  readonly unusedLeases = new Map<string, Duration | null>();
  /** Returns true if the firewall between the machines admits a TCP port. */
  isPortOpen = (_port: number): boolean => true;
  dnsWorkload = 'kube-system/coredns';
  upstreamDns: 'works' | 'fails' = 'works';
  dnsLoss = 0;
  dnsDelayMs = 2;
  apiDelayMs = 20;
  isEtcdFull = false;
  isSchedulerDead = false;
  isWebhookDead = false;
  isEgressDenied = false;
  mayListWorkloads = true;
  /** If true, the pods of a machine that has not been ready for five minutes are replaced. */
  evictsPods = false;

  readonly #renewedAtMs = new Map<string, number>();
  readonly #services = new Map<string, DeclaredObject>();
  #podCount = 0;

  /** @param name a cluster without a name has all machines of its fleet */
  constructor(name?: string) {
    this.name = name;
    this.deploy('kube-system/coredns', 1);
  }

  /** Starts a fleet of `machineCount` machines, with CoreDNS on node-1. `prepare` changes the cluster before the first boot. */
  static async start(
    { machineCount = 3, settings, ...spec }: Partial<FleetSpec> & { readonly machineCount?: number } = {},
    prepare: (cluster: MadeUpCluster) => void = () => undefined,
    prepareMachine: (machine: Machine) => void = () => undefined,
  ): Promise<MadeUpCluster> {
    const cluster = new MadeUpCluster();
    prepare(cluster);
    const machines = Array.from({ length: machineCount }, (_, i) => cluster.specOf(`node-${i + 1}`, prepareMachine));
    await Fleet.start({ warmUp: '1m', ...spec, machines, settings: { ...podSettings, ...settings } });
    return cluster;
  }

  /** Returns a machine of this cluster, for the spec of a fleet. */
  specOf(name: string, prepareMachine: (machine: Machine) => void = () => undefined): MachineSpec {
    const prepare = (machine: Machine): void => {
      if (this.fleet === undefined) machine.fleet.every(tickMs, () => this.#tick());
      this.fleet = machine.fleet;
      MadeUpCluster.#byFleet.set(machine.fleet, this);
      machine.node.adapt = (base, process) => withCluster(base, this, machine, process);
      prepareMachine(machine);
    };
    return { name, isSender: true, settings: { STARLING_MACHINE: name }, prepare };
  }

  static under(fleet: Fleet): MadeUpCluster {
    const cluster = MadeUpCluster.#byFleet.get(fleet);
    if (cluster === undefined) throw new Error('The fleet runs on no cluster.');
    return cluster;
  }

  get machines(): Machine[] {
    return this.fleet.machines.filter(({ spec }) => this.name === undefined || spec.cluster === this.name);
  }

  get machineNames(): string[] {
    return this.machines.flatMap(({ name }) => (this.deleted.has(name) ? [] : name));
  }

  deploy(name: string, replicas: number, options: Partial<Workload> = {}): Workload {
    const workload = { name, replicas, revision: 1, pods: [], rolledOutAtMs: this.fleet?.nowMs ?? 0, ...options };
    this.workloads.set(name, workload);
    this.#declare(name, { manager: 'helm' });
    return workload;
  }

  addCronJob(name: string, interval: Duration, runTime: Duration): MadeUpCronJob {
    const cronJob = new MadeUpCronJob(name, interval, runTime);
    this.cronJobs.set(name, cronJob);
    return cronJob;
  }

  workload(name: string): Workload {
    const workload = this.workloads.get(name);
    if (workload === undefined) throw new Error(`The cluster has no workload ${name}.`);
    return workload;
  }

  rollOut(name: string, fault?: PodFault): void {
    const workload = this.workload(name);
    Object.assign(workload, { fault, revision: workload.revision + 1, rolledOutAtMs: this.fleet.nowMs });
    delete workload.completedAtMs;
  }

  /** Changes the template of a workload, and so rolls the workload out. */
  edit(name: string, edit: WorkloadEdit, fault?: PodFault): void {
    this.#declare(name, edit);
    this.rollOut(name, fault);
  }

  /** Returns the Services. `kubectl patch` has brought about the wrong port or the wrong selector of a Service. */
  declaredObjects(): DeclaredObject[] {
    return [...this.workloads.keys(), ...this.network.aliases.keys()].map((name) => {
      const fault = this.network.faults.get(name);
      const selector = { app: fault === 'wrong selector' ? 'wrong' : 'right' };
      const ports = [{ port: 80, targetPort: this.network.targetPortOf(name) }];
      const key = JSON.stringify([name, selector, ports]);
      const object =
        this.#services.get(key) ??
        declaredService({ metadata: this.#metadataOf(name, 'kubectl-patch'), spec: { selector, ports } });
      this.#services.set(key, object);
      return object;
    });
  }

  #declare(name: string, { manager, image = 'shop:1', env = {}, restartedAt }: WorkloadEdit): void {
    const variables = Object.entries({ DB_HOST: 'db', ...env }).map(([variable, value]) => ({ name: variable, value }));
    this.workload(name).declaration = declarationOfWorkload(this.#metadataOf(name, manager), {
      metadata: { annotations: restartedAt === undefined ? {} : { 'kubectl.kubernetes.io/restartedAt': restartedAt } },
      spec: { containers: [{ name: 'app', image, env: variables, envFrom: [{ secretRef: { name: 'db' } }] }] },
    });
  }

  #metadataOf(object: string, manager: string): Parameters<typeof declarationOfWorkload>[0] & object {
    const [namespace = '', name = ''] = object.split('/');
    const managedFields = [{ manager, time: new Date(epochMs + (this.fleet?.nowMs ?? 0)) }];
    return { namespace, name, managedFields, annotations: { 'meta.helm.sh/release-name': namespace } };
  }

  /** Deletes the pods of a workload. The new pods have the fault, as after a change of a ConfigMap. */
  replacePods(name: string, fault?: PodFault): void {
    Object.assign(this.workload(name), { fault, pods: [] });
  }

  drain(machine: string): void {
    this.cordoned.add(machine);
    this.#evict(machine);
  }

  /** Returns when the kubelet of the machine last renewed its lease. */
  renewedAtMs(machine: string): number {
    return this.#renewedAtMs.get(machine) ?? 0;
  }

  isNotReady(machine: string): boolean {
    return !this.isEtcdFull && this.fleet.nowMs - this.renewedAtMs(machine) > notReadyAfterMs;
  }

  statuses(): ClusterWorkload[] {
    const deployments = [...this.workloads.values()].filter(({ isJob, customKind }) => isJob !== true && !customKind);
    return deployments.map(
      ({ name, replicas, pods, revision, rolledOutAtMs, completedAtMs, startupMs = 0, labels = {}, declaration }) => {
        const isRollingOut = pods.some((pod) => pod.revision !== revision);
        return {
          name,
          kind: 'Deployment',
          desired: replicas,
          ready: pods.filter(({ isReady }) => isReady).length,
          isRollingOut,
          lacksPods: pods.filter((pod) => pod.revision === revision).length < replicas,
          isPastDeadline: isRollingOut && this.fleet.nowMs - rolledOutAtMs > deadlineMs,
          revision: String(revision),
          revisionHistory: { latest: revision, isOfTemplate: true, limit: 10 },
          ...(completedAtMs !== undefined && { completedAtMs: epochMs + completedAtMs }),
          startupMs,
          labels,
          ...(declaration !== undefined && { declaration }),
        };
      },
    );
  }

  podState(name: string): PodState | null {
    const pod = [...this.workloads.values()].flatMap(({ pods }) => pods).find((one) => one.name === name);
    return pod === undefined ? null : this.#stateOf(pod);
  }

  pods(): WorkloadPod[] {
    return [...this.workloads.values()].flatMap(({ name, pods, isJob, customKind, labels = {} }) =>
      pods.map((pod) => ({
        ...this.#stateOf(pod),
        name: pod.name,
        uid: pod.name,
        owner: isJob === true ? null : { kind: customKind ?? 'Deployment', name },
        createdAtMs: epochMs + pod.createdAtMs,
        isReady: pod.isReady,
        ...(hasServed(pod) && { servedUntilMs: epochMs + (pod.losses?.atMs ?? 0) }),
        isTerminating: false,
        state: pod.isPending ? 'Pending' : 'Running',
        restarts: 0,
        limits: {},
        ...(customKind !== undefined && { template: { revision: String(pod.revision), labels } }),
      })),
    );
  }

  #stateOf(pod: Pod): PodState {
    const ends = { crash: 'crashed', 'exit 0': 'finished', leak: 'out-of-memory' } as const;
    const lastEnd = (ends as Partial<Record<string, PodState['lastEnd']>>)[pod.fault ?? ''] ?? null;
    const container = { image: 'shop:1', restarts: 0, ...(lastEnd === 'crashed' && { exitCode: 1 }) };
    return { machine: pod.machine, isPending: pod.isPending, lastEnd, container };
  }

  #tick(): void {
    if (this.isEtcdFull) return;
    for (const { name, isOn } of this.machines)
      if (isOn && !this.hungKubelets.has(name) && !this.withoutApiServer.has(name))
        this.#renewedAtMs.set(name, this.fleet.nowMs - (this.fleet.nowMs % 10_000));
    for (const machine of this.evictsPods ? this.machineNames : [])
      if (this.fleet.nowMs - this.renewedAtMs(machine) > notReadyAfterMs + tolerationMs) this.#evict(machine);
    for (const cronJob of this.cronJobs.values()) cronJob.update(epochMs + this.fleet.nowMs);
    for (const workload of this.workloads.values()) {
      this.#reconcile(workload);
      for (const pod of workload.pods) this.#runPod(pod, workload);
    }
    this.network.update();
  }

  #reconcile(workload: Workload): void {
    const { name, revision, replicas, fault } = workload;
    const current = workload.pods.filter((pod) => pod.revision === revision).slice(0, replicas);
    const isComplete = current.filter(({ isReady }) => isReady).length >= replicas;
    if (isComplete) workload.completedAtMs ??= this.fleet.nowMs;
    const isDone = workload.recreates === true || isComplete;
    workload.pods = [...current, ...workload.pods.filter((pod) => pod.revision !== revision && !isDone)];
    for (let index = current.length; index < replicas; index++) {
      if (this.isWebhookDead || fault === 'quota')
        return this.#warn(this.isWebhookDead ? 'webhook' : 'quota', replicaSetOf(name, revision), '');
      workload.pods.push(this.#createPod(workload, workload, index));
    }
  }

  /** Removes the pods of a machine. The old ReplicaSet of an unfinished rollout replaces its own pods. */
  #evict(machine: string): void {
    for (const workload of this.workloads.values())
      workload.pods = workload.pods.flatMap((pod, index) => {
        if (pod.machine !== machine) return pod;
        return pod.revision === workload.revision ? [] : this.#createPod(workload, pod, index);
      });
  }

  #createPod(workload: Workload, { revision, fault, startTime }: Workload | Pod, index: number): Pod {
    const { name, isJob, firstMachine = 0 } = workload;
    const isLost = (machine: string): boolean => this.evictsPods && this.isNotReady(machine);
    const isClosed = (machine: string): boolean => this.cordoned.has(machine) || this.taints.has(machine);
    const machines = this.machineNames.filter((machine) => !isClosed(machine) && !isLost(machine));
    const suffix = [...(this.#podCount++).toString(20).padStart(5, '0')].map(
      (digit) => letters[Number.parseInt(digit, 20)],
    );
    return {
      name: `${isJob === true ? name : replicaSetOf(name, revision)}-${suffix.join('')}`,
      revision,
      fault,
      startTime,
      machine: fault === 'no room' ? '' : (machines[(index + firstMachine) % machines.length] ?? ''),
      createdAtMs: this.fleet.nowMs,
      isReady: false,
      isPending: true,
    };
  }

  // oxlint-disable-next-line complexity
  #runPod(pod: Pod, { startupMs, calls = [], probesServers }: Workload): void {
    const ageMs = this.fleet.nowMs - pod.createdAtMs;
    // A kube-proxy without the API server keeps its rules, so all pods still serve while no machine reaches the API server.
    if (pod.machine !== '' && this.isNotReady(pod.machine) && this.withoutApiServer.size < this.machineNames.length) {
      const atMs = epochMs + this.fleet.nowMs;
      if (pod.isReady)
        this.warnings.set(pod.name, { object: pod.name, kind: 'Pod', machine: '', obstacle: 'machine-lost', atMs });
      pod.isReady = false;
      return;
    }
    const fault = (pod.isPending ? this.machineFaults.get(pod.machine) : undefined) ?? pod.fault;
    const hasStarted = ageMs >= toMs(pod.startTime ?? '6s');
    const restarts = fault === 'crash' || fault === 'exit 0' || fault === 'leak';
    pod.isPending = !restarts && fault !== 'failing probe' && (fault !== undefined || ageMs < tickMs);
    // A container runs for 2 s or for 40 s, and the kubelet waits twice as long before each restart.
    const runMs = fault === 'crash' ? tickMs : 40_000;
    let restartCount = 0;
    let leftMs = ageMs;
    for (
      let cycleMs = runMs + 10_000;
      restarts && leftMs >= cycleMs;
      cycleMs = runMs + Math.min(300_000, 10_000 * 2 ** ++restartCount)
    )
      leftMs -= cycleMs;
    const wasReady = pod.isReady;
    pod.isReady = restarts ? leftMs < runMs : fault === undefined && hasStarted;
    pod.awaitsServers =
      pod.isReady && probesServers === true && !calls.every((service) => this.network.answers(service));
    pod.isReady &&= !pod.awaitsServers;
    if (wasReady && !pod.isReady) pod.losses = { count: (pod.losses?.count ?? 0) + 1, atMs: this.fleet.nowMs };
    if (restarts) this.#linkLog(pod, restartCount);
    if (!hasStarted && startupMs !== undefined) {
      const warning = { object: pod.name, kind: 'Pod', machine: pod.machine, atMs: epochMs + this.fleet.nowMs };
      this.warnings.set(pod.name, { ...warning, obstacle: 'startup' });
    } else if (!pod.isReady && !(pod.isPending && fault === undefined))
      this.#warn(fault ?? 'failing probe', pod.name, pod.machine);
  }

  #linkLog({ name, machine }: Pod, restartCount: number): void {
    const folder = name.replace('/', '_');
    this.fleet
      .machine(machine)
      .files.link(
        `/var/log/containers/${folder}.log`,
        `/var/log/pods/${folder}_${Buffer.from(name).toString('hex')}/main/${restartCount}.log`,
      );
  }

  #warn(fault: PodFault, object: string, machine: string): void {
    if (recordings[fault] === null) return;
    const isOfPod = fault !== 'quota' && fault !== 'webhook';
    const warning = events
      .filter(
        ({ involvedObject }) =>
          involvedObject?.name?.startsWith(`${recordings[fault]}-`) && (involvedObject.kind === 'Pod') === isOfPod,
      )
      .map(warningOf)
      .find((one) => one !== null);
    if (warning === undefined) throw new Error(`No event was recorded for the fault "${fault}".`);
    this.warnings.set(`${object} ${fault}`, { ...warning, object, machine, atMs: epochMs + this.fleet.nowMs });
  }
}

function replicaSetOf(workload: string, revision: number): string {
  return `${workload}-${String(4 + (revision % 6)).repeat(9)}`;
}

/** Follows the node's reader of pods, which does not count the ready moments of a crash loop. */
function hasServed({ isReady, losses, createdAtMs }: Pod): boolean {
  return !isReady && losses !== undefined && losses.count < 3 && losses.atMs - createdAtMs >= 120_000;
}
