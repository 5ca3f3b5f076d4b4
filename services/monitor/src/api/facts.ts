/**
 * The facts of a finding that logic reads. The field `evidence` is an open map in the API, and `since` is a text. Logic
 * reads both only through this file, so that the compiler checks each name and each value.
 */
import type { Finding } from './types.ts';
import { decodeOwner } from './units.ts';

export interface Facts {
  /** The series that a rule has evaluated, with its attributes. */
  readonly metric?: string;
  readonly threshold?: number;
  /** The threshold with its direction and unit, such as `above 90.0 %`. */
  readonly thresholdText?: string;
  /** Set if the threshold limits the increase of a counter, and not its rate. */
  readonly thresholdOf?: 'increase';
  /** The service whose replicas a rule has evaluated together. */
  readonly ofService?: string;
  /** The further parameters of the chart that shows the value of such a rule. `filter` is absent if no chart can show it. */
  readonly filter?: string;
  readonly quantile?: string;
  readonly share?: string;
  readonly combine?: 'sum';
  /** Set if a source of metrics has failed by not answering in time. */
  readonly failure?: 'timeout';
  /** The program that uses most of a resource. */
  readonly culprit?: string;
  /** The name of the check that has failed. */
  readonly check?: string;
  /** The name under which a router has counted real requests, their number since the finding began, and the bad ones among them. */
  readonly counted?: string;
  readonly requests?: number;
  readonly badRequests?: number;
  /** The sites that a router counts together, separated by commas. A single site is in `check`. */
  readonly countedSites?: string;
  /** The entrance's names in a policy that was signed with release 0.5.0, separated by spaces. */
  readonly formerNames?: string;
  readonly url?: string;
  /** What has declared an entrance, such as an Ingress. */
  readonly declaredBy?: string;
  /** Why a probe has failed, or why the pods of a workload do not start. */
  readonly reason?: string;
  /** The step at which a probe has failed, such as `dns` or `connect`. */
  readonly phase?: string;
  /** How the attempts to reach a server have failed. `rate-limited` stands for HTTP status 429. */
  readonly attempts?: 'refused' | 'unanswered' | 'rate-limited';
  /** How many machines fail to reach a port, and how many other machines reach that port. */
  readonly failingClients?: number;
  readonly workingClients?: number;
  /** Set if nobody knows which program has made the failed attempts. */
  readonly clients?: 'unknown';
  /** The name by which people know a service, such as `postgresql`. */
  readonly service?: string;
  readonly unit?: string;
  readonly port?: number;
  /** How a service has ended (`on-request`, `by-itself`, or `overdue` once it has stayed away too long), or how a machine has announced its absence. */
  readonly ended?: 'on-request' | 'by-itself' | 'overdue' | 'with-farewell' | 'ephemeral';
  /** Set if the node cannot ask systemd how the service of a closed port has ended. */
  readonly ending?: 'unknown';
  /** How a listening port fails its clients: it has moved to the loopback address, keeps reopening, or does not answer. */
  readonly portFault?: 'rebound' | 'restarting' | 'unanswered';
  readonly signal?: 'SIGKILL';
  readonly exitCode?: number | string;
  /** The machines whose servers have taken over the clients of a stopped server. */
  readonly servedBy?: string;
  /** The services that were lost with a machine. */
  readonly services?: string;
  /** The quotation of the error that a service has begun to log. */
  readonly line?: string;
  /** Where a quoted line was read, unless that is the log of the unit: the path of a file, or `POD/CONTAINER`. */
  readonly logSource?: string;
  /** The unit and the machine that have logged the quoted line, if they are not the cause itself. */
  readonly logUnit?: string;
  readonly logMachine?: string;
  /** The subject in the graph whose examination has found this culprit. */
  readonly symptom?: string;
  /** The Unix time at which that symptom's subject was last seen to work. */
  readonly workedAtMs?: number;
  /** The node whose stuck client is the only evidence of a hang, its incarnation, and the port at which the client waits. */
  readonly reporter?: string;
  readonly reporterIncarnation?: number;
  readonly waitedPort?: number;
  /** The unit of that stuck client. Absent if the unit is unknown. */
  readonly waitingUnit?: string;
  /** A Kubernetes workload, as `namespace/name`. */
  readonly workload?: string;
  /** A Kubernetes Service, as `namespace/name`. */
  readonly kubernetesService?: string;
  /** Set if that Service has no server because its workloads were scaled to zero. */
  readonly unserved?: 'scaled-to-zero';
  /** A list of workloads, as people read it. */
  readonly workloads?: string;
  /** A `recurring` fault comes and goes. A `paused` fault has stopped, and only its hysteresis keeps its finding open. */
  readonly course?: 'recurring' | 'paused';
  /** By how much the clock of a machine is ahead of the other clocks. */
  readonly clockOffsetSeconds?: number;
  /** The zone or the two zones of a fault of the network, separated by a comma. */
  readonly zones?: string;
  /** The id of a node that has lost all its peers. */
  readonly isolatedNode?: string;
  /** The incarnation and the sequence number of the last record of an absent node. */
  readonly incarnation?: number;
  readonly sequence?: number;
  /** `pod` if an absent node is a pod, whose name is no host name, and `replica` if a rule fires for a program's replica. */
  readonly member?: 'pod' | 'replica';
}

export function factsOf({ evidence = {} }: { readonly evidence?: Finding['evidence'] }): Facts {
  return evidence;
}

/** Returns the name of the check that a finding is about, and then its former names. */
export function checkNamesOf(finding: { readonly evidence?: Finding['evidence'] }): string[] {
  const { check, formerNames } = factsOf(finding);
  return check === undefined ? [] : [check, ...(formerNames?.split(' ') ?? [])];
}

/** Returns the start of a finding as a Unix time. An unknown start is NaN, so every comparison with it is false. */
export function startMsOf({ since }: { readonly since?: string | null | undefined }): number {
  return Date.parse(since ?? '');
}

/** Returns false for the fact `service` of a port whose owner is unknown, or is known only as a user. */
export function isServiceName(owner: string): boolean {
  return owner !== '' && decodeOwner(owner).user === undefined;
}
