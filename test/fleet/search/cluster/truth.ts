/** The truth about requests in a made-up cluster. A workload and its Service are one defect, such as `shop/pay`. */
import { MadeUpCluster, type Pod, type Workload } from '../../rig/cluster.ts';
import type { Fleet } from '../../rig/fleet.ts';
import { controller } from '../../rig/ingress.ts';
import { allOf, anyOf, failure, type Outcome, served } from '../../rig/visitors.ts';
import { dnsWorkload, usersOf } from './system.ts';

/** Returns the outcome for the users of each workload, and for the workload itself, whose optional calls count too. */
export function outcomesInCluster(fleet: Fleet): ReadonlyMap<string, Outcome> {
  const cluster = MadeUpCluster.under(fleet);
  const outcomes = new Map<string, Outcome>();
  const dns = requestTo(dnsWorkload, cluster);
  const routed = new Set([...cluster.ingress.sites.values()].map(({ service }) => service));
  for (const { name, polls = [] } of cluster.workloads.values()) {
    const outcome = requestTo(name, cluster);
    outcomes.set(name, allOf([outcome, ...polls.map((service) => requestTo(service, cluster))]));
    outcomes.set(usersOf(name), allOf([outcome, dns, routed.has(name) ? requestTo(controller, cluster) : served]));
  }
  for (const [name, { isFailing }] of cluster.cronJobs) outcomes.set(name, isFailing ? failure(name) : served);
  return outcomes;
}

/** Returns what happens to a request to a Service or to its workload now. */
export function requestTo(service: string, cluster: MadeUpCluster): Outcome {
  const { network } = cluster;
  const workload = network.workloadBehind(service);
  if (workload === undefined) return failure(service);
  const hasFault = [...network.faults.keys()].some((faulty) => network.workloadBehind(faulty) === workload);
  const needs = (workload.calls ?? []).map((called) => requestTo(called, cluster));
  return allOf([outcomeOfPods(workload, cluster), hasFault ? failure(workload.name) : served, ...needs]);
}

function outcomeOfPods({ name, pods }: Workload, cluster: MadeUpCluster): Outcome {
  if (pods.length === 0) return failure(name);
  const isLost = ({ machine }: Pod): boolean =>
    machine !== '' && (!cluster.fleet.machine(machine).isOn || cluster.isNotReady(machine));
  // A pod that is unready only because its server fails has no defect, and a crashing pod never serves.
  const works = (pod: Pod): boolean => pod.fault !== 'crash' && (pod.isReady || pod.awaitsServers === true);
  const any = anyOf(pods.map((pod) => (isLost(pod) ? failure(pod.machine) : works(pod) ? served : failure(name))));
  if (any.share === 1) return any;
  // Kubernetes sends requests to the pods of a dead machine until it has noticed the death.
  const ready = pods.filter(({ isReady }) => isReady);
  const lost = ready.filter(isLost);
  return lost.length === 0
    ? served
    : { share: lost.length / ready.length, cutSets: lost.map(({ machine }) => [machine]) };
}
