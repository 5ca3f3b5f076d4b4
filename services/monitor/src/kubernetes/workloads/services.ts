/** Runs on the elected watchers: reports which workloads are behind the Services in use, and why a Service has no server. */
import { workloadOfPod } from '@starling/contract';
import type { ClusterService, WorkloadWatch } from '../../platform/kubernetes/cluster.ts';
import { type ApplicationMap, maxListedPorts } from '../../records/kubernetes/pod-edges.ts';
import { readTarget } from '../../platform/kubernetes/service-sets.ts';
import { scaledToZero } from '../../records/kubernetes/report-texts.ts';
import type { AwaitedService, ClusterState, ServiceFault } from '../../records/kubernetes/workload-types.ts';
import { reportOf, type WorkloadReport } from '../../records/kubernetes/workloads-record.ts';
import { SustainedSet } from '../../platform/sustained.ts';
import type { WorkloadHistory } from './history.ts';
import { isFailing } from '../../records/used-ports.ts';

/** Stands for the probes of cluster DNS among the names of checks, which contain no spaces. */
export const dnsCheck = 'cluster DNS';

/** The endpoints of a workload that has just recovered or started may appear this much later. */
const unselectedMs = 20_000;
/** A workload on more machines than this does not depend on any one of them. */
const machinesPerWorkload = 4;
const awaitedLimits = { callers: 8, keptMs: 86_400_000 } as const;

export interface ServiceRound {
  readonly histories: ReadonlyMap<string, WorkloadHistory>;
  readonly map: ApplicationMap;
  /** The Service that each check probes, by the name of the check. */
  readonly checked: ReadonlyMap<string, string>;
  /** The state on which the watchers agree. */
  readonly agreed: ClusterState;
  readonly nowMs: number;
}

export interface ServiceReports {
  readonly urgent: WorkloadReport[];
  /** The facts about Services without trouble, which a full record may omit. */
  readonly routine: WorkloadReport[];
  /** The workloads whose calls fail, and the workloads behind a Service that has a fault or a failing caller. */
  readonly troubled: string[];
  /** The workloads behind checks. */
  readonly checked: string[];
}

export class ServiceReporter {
  readonly #watch: Pick<WorkloadWatch, 'service'>;
  /** The Unix time at which the fault of each Service began. */
  #faultStartsMs = new Map<string, number>();
  readonly #unselected = new SustainedSet<string>();
  /** The workloads that were last seen behind each Service. A pod without an address is not behind its Service. */
  #backers = new Map<string, readonly string[]>();
  /** The watch returns the same object until a Service changes, so the names of its pods are parsed only once. */
  readonly #owners = new WeakMap<ClusterService, readonly string[]>();

  #awaited: readonly AwaitedService[] = [];

  constructor(watch: Pick<WorkloadWatch, 'service'>) {
    this.#watch = { service: (target) => readTarget(watch, target) };
  }

  /** Returns the workloads behind a Service that is called or checked, as of the latest report. */
  workloadsBehind(service: string): readonly string[] {
    return this.#backers.get(service) ?? [];
  }

  /** Returns the workloads behind all Services that are called or checked, as of the latest report. */
  backers(): ReadonlySet<string> {
    return new Set([...this.#backers.values()].flat());
  }

  report(round: ServiceRound): ServiceReports {
    const { histories, map, checked } = round;
    const checkedServices = new Set(checked.values());
    const earlier = [...round.agreed.awaitedServices, ...this.#awaited];
    const services = [
      ...new Set([...checkedServices, ...map.byService.keys(), ...earlier.map(({ service }) => service)]),
    ].sort();
    this.#backers = new Map(services.map((service) => [service, this.#backersOf(service, histories)]));
    this.#awaited = this.#awaitedServices(services, earlier, round);
    const awaited = new Set(this.#awaited.map(({ service }) => service));
    const used = services.filter(
      (service) =>
        checkedServices.has(service) ||
        awaited.has(service) ||
        map.byService.get(service)?.some(({ state }) => state !== 'idle'),
    );
    const faults = this.#faultsOf(used, round);
    const hasFailingCaller = (service: string): boolean => map.byService.get(service)?.some(isFailing) === true;
    this.#dateFaults([...faults.keys()], round);
    // A large cluster always has some broken Services, which must not displace a Service whose callers fail.
    const rankOf = ({ name }: ServiceFault): number => Number(!hasFailingCaller(name) && !checkedServices.has(name));
    const urgent = [...faults.values()]
      .map((fault) => ({ ...fault, sinceMs: this.#faultStartsMs.get(fault.name) ?? 0 }))
      .sort((a, b) => rankOf(a) - rankOf(b))
      .map(reportOf.serviceFault);
    urgent.push(...this.#awaited.map(reportOf.awaitedService));
    for (const [check, service] of checked) {
      if (faults.get(service)?.type === 'no-server' && check !== dnsCheck)
        urgent.push(reportOf.checkTarget({ check, type: 'service', name: service }));
      for (const workload of this.#backers.get(service) ?? []) {
        const pods = this.#watch.service(service)?.pods.filter(({ pod }) => ownerOf(pod, histories) === workload) ?? [];
        const placed = pods.filter(({ machine }) => machine !== '');
        urgent.push(reportOf.checkTarget({ check, type: 'workload', name: workload }), ...placements(workload, placed));
      }
    }
    const routine: WorkloadReport[] = [];
    for (const [service, workloads] of this.#backers) {
      // Every node assumes that a Service leads to the workload of the same name.
      if ((!map.byService.has(service) && !awaited.has(service)) || workloads.join() === service) continue;
      const facts = workloads.slice(0, 4).map((workload) => reportOf.serviceWorkload(service, workload));
      (faults.has(service) || hasFailingCaller(service) ? urgent : routine).push(...facts);
    }
    const troubled = services
      .filter((service) => faults.has(service) || hasFailingCaller(service))
      .flatMap((service) => [
        ...this.workloadsBehind(service),
        ...(map.byService.get(service) ?? []).filter(isFailing).map(({ caller }) => caller),
      ]);
    return {
      urgent,
      routine,
      troubled,
      checked: [...checkedServices].flatMap((service) => this.workloadsBehind(service)),
    };
  }

  /**
   * The name of a headless Service vanishes with its last pod, so its callers open no socket, and their edges are soon
   * forgotten. Returns the callers that were using such a Service when its workload was scaled to zero, and still want pods.
   */
  #awaitedServices(
    services: readonly string[],
    earlier: readonly AwaitedService[],
    round: ServiceRound,
  ): AwaitedService[] {
    const { histories, map, nowMs } = round;
    const desiredOf = (workload: string): number | undefined => histories.get(workload)?.workload.desired;
    return services.flatMap((service) => {
      const backers = this.workloadsBehind(service);
      const isStopped = backers.length > 0 && backers.every((workload) => desiredOf(workload) === 0);
      if (!isStopped || this.#watch.service(service)?.isHeadless !== true) return [];
      const calls = (map.byService.get(service) ?? []).filter(({ state }) => state !== 'idle');
      const all = [
        ...calls.map(({ caller }) => ({ service, caller, sinceMs: nowMs })),
        ...earlier.filter((awaited) => awaited.service === service),
      ];
      return [...new Map(all.map((awaited) => [awaited.caller, awaited])).values()]
        .filter(({ caller, sinceMs }) => (desiredOf(caller) ?? 0) > 0 && nowMs - sinceMs < awaitedLimits.keptMs)
        .sort((a, b) => (a.caller < b.caller ? -1 : 1))
        .slice(0, awaitedLimits.callers);
    });
  }

  /** A watcher that has just started keeps the start that the other watchers have seen. */
  #dateFaults(services: readonly string[], { agreed, nowMs }: ServiceRound): void {
    const knownMs = new Map([
      ...agreed.serviceFaults.map(({ name, sinceMs }) => [name, sinceMs] as const),
      ...this.#faultStartsMs,
    ]);
    this.#faultStartsMs = new Map(services.map((service) => [service, knownMs.get(service) ?? nowMs]));
  }

  #backersOf(service: string, histories: ServiceRound['histories']): readonly string[] {
    const read = this.#watch.service(service);
    if (read !== undefined && read.pods.length > 0) {
      const cached = this.#owners.get(read);
      if (cached?.every((workload) => histories.has(workload)) === true) return cached;
      const owners = [...new Set(read.pods.map(({ pod }) => ownerOf(pod, histories)))].sort();
      this.#owners.set(read, owners);
      return owners;
    }
    const known = this.#backers.get(service) ?? [];
    return known.length === 0 && histories.has(service) ? [service] : known;
  }

  #faultsOf(services: readonly string[], { histories, map, nowMs }: ServiceRound): Map<string, ServiceFault> {
    const faults = new Map<string, ServiceFault>();
    const unselected: string[] = [];
    for (const service of services) {
      const backers = this.#backers.get(service) ?? [];
      const known = backers.flatMap((workload) => histories.get(workload) ?? []);
      const wanted = known.filter(({ workload }) => workload.desired > 0);
      const read = this.#watch.service(service);
      const unserved = (reason: string, isScaledToZero = false): unknown =>
        faults.set(service, { ...lackOfServer(service, reason), isScaledToZero });
      if (wanted.length > 0 && wanted.every(({ workload }) => workload.ready === 0))
        faults.set(service, {
          ...lackOfServer(service, ''),
          type: 'no-ready-pod',
          isOverdue: wanted.some(({ isOverdue }) => isOverdue),
        });
      else if (known.length > 0 && wanted.length === 0) unserved(scaledToZero, true);
      // A public name in a check looks like a Service that does not exist.
      else if (read === undefined || (backers.length === 0 && !map.byService.has(service))) continue;
      else if (!read.exists) unserved('the Service does not exist');
      else if (read.endpoints === 0) unselected.push(service);
      else {
        const port = closedPortOf(service, read, backers, map);
        if (port !== undefined) unserved(`the Service leads to port ${port}, on which its pods do not listen`);
      }
    }
    for (const service of this.#unselected.update(unselected, nowMs, { forMs: unselectedMs }))
      faults.set(service, lackOfServer(service, 'the Service selects no pod'));
    return faults;
  }
}

/** The start of the fault is set later, from `#faultStartsMs`. */
function lackOfServer(name: string, reason: string): ServiceFault {
  return { type: 'no-server', name, isOverdue: false, sinceMs: 0, reason, isScaledToZero: false };
}

/** Many Services have a port that nobody uses, so one closed port of several counts only while a caller is refused. */
function closedPortOf(
  service: string,
  { ports }: ClusterService,
  backers: readonly string[],
  { listeners, byService }: ApplicationMap,
): number | undefined {
  const lists = backers.flatMap((workload) => listeners.get(workload) ?? []).map((listener) => listener.ports);
  if (lists.length === 0 || lists.some(({ length }) => length >= maxListedPorts)) return undefined;
  const closed = ports.filter((port) => !lists.flat().includes(port));
  const isRefused = byService.get(service)?.some((call) => isFailing(call) && call.isRefused) === true;
  return closed.length === ports.length || isRefused ? closed[0] : undefined;
}

function ownerOf(pod: string, histories: ServiceRound['histories']): string {
  return workloadOfPod(pod, (name) => histories.has(name));
}

export function placements(workload: string, pods: readonly { readonly machine: string }[]): WorkloadReport[] {
  const machines = [...new Set(pods.map(({ machine }) => machine))].sort();
  return machines.length > machinesPerWorkload ? [] : machines.map((machine) => reportOf.placement(workload, machine));
}
