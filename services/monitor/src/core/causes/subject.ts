/** The subjects of the graph of what needs what, and the edges that features contribute (docs/develop/extending.md). */
import type { Place } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import type { FinderView } from '../../records/finder-view.ts';

export const subjectTypes = [
  'zone',
  'machine',
  'cpu',
  'memory',
  'disk',
  'mount',
  'inodes',
  'limit',
  'route',
  'unit',
  'port',
  'resolver',
  'job',
  'check',
  'workload',
  'service',
  'cluster',
  'endpoint',
  'path',
] as const;

export type SubjectType = (typeof subjectTypes)[number];

/** A subject's id, `TYPE/NODE/NAME`. `subjectId` builds it. */
export type SubjectId = string;

export interface Subject {
  readonly id: SubjectId;
  readonly type: SubjectType;
  /** The node whose machine has the subject. Empty for a subject of the whole network, such as a zone. */
  readonly node: NodeId;
  /** Such as `6379` or `redis.service`. Empty if the machine has only one subject of this type, such as its memory. */
  readonly name: string;
}

/**
 * Returns the id of a subject. The conventions for `node` and `name` are:
 *
 *     machine, cpu, memory, route, resolver   (node)                 `resolver` without a node is the DNS of all machines
 *     disk, mount, inodes                     (node, '/data')        `disk` without a name is any disk of the machine
 *     disk, limit                             (node, 'sda'), (node, 'conntrack entries')
 *     unit, port, job                         (node, 'redis.service'), (node, '6379'), (node, 'backup'); without a node,
 *                                             the port or job of that name on whichever machine has it
 *     zone                                    ('', 'zone-b'), or ('', 'cluster west') for any other place
 *     check                                   ('', 'shop'), or (node, 'app') for a check that each node runs
 *     workload, service                       ('', 'namespace/name'); a service is a Kubernetes Service
 *     cluster                                 ('', 'dns') for all machines, or (node, 'dns') as one machine sees that part
 *     endpoint                                (client node, '5432'), a server that is no member
 *     path                                    (node, any name), from that machine to something else
 */
export function subjectId(type: SubjectType, node: NodeId = '', name = ''): SubjectId {
  return `${type}/${node}/${name}`;
}

export function placeSubjectOf({ type, name }: Place): SubjectId {
  return subjectId('zone', '', type === 'zone' ? name : `${type} ${name}`);
}

export function parseSubject(id: SubjectId): Subject {
  const typeEnd = id.indexOf('/');
  const nodeEnd = id.indexOf('/', typeEnd + 1);
  const type = id.slice(0, typeEnd) as SubjectType;
  return { id, type, node: id.slice(typeEnd + 1, nodeEnd), name: id.slice(nodeEnd + 1) };
}

/** An edge of the graph: something without which a subject does not work. */
export interface Need {
  readonly subject: SubjectId;
  /** The default is `built-in`. A cause behind a learned edge is called probable. */
  readonly origin?: 'built-in' | 'learned' | 'declared';
  /** Needs of one subject with the same pool are alternatives. They explain a fault only if none of them works. */
  readonly pool?: string;
  /**
   * True if the client of the edge is unknown, or if only the needed machine vouches for the edge. A fault behind such
   * an edge is mentioned as possibly related, and is never a cause.
   */
  readonly isGuess?: boolean;
  /** True if most subjects of this type have the need, but nobody knows whether this subject has it. */
  readonly isAssumed?: boolean;
  /** True if the needing subject probes the needed subject, so that a failed probe is evidence about the target too. */
  readonly isTarget?: boolean;
  /** The server's ports, if the needed subject is no port itself. The port 0 stands for a Unix socket. */
  readonly ports?: readonly number[];
  /** The observed state of the edge, which the API shows. The default follows from the findings about the needed subject. */
  readonly state?: 'working' | 'idle' | 'failing' | 'waiting';
  /** When a failing or waiting edge got that state, as a Unix time by this node's clock. */
  readonly failingSinceMs?: number;
}

/** An unbroken series of passed probes from one node. The times are Unix times by this node's clock. */
export interface PassSeries {
  /** The end of the first probe. */
  readonly firstMs: number;
  /** The start of the last probe. */
  readonly lastMs: number;
  /** Every span of this length within the series holds a whole probe. Infinite if that length is unknown. */
  readonly maxPauseMs: number;
  /** True if the passes are the usual answers to real requests instead of probes. */
  readonly isOfRequests?: boolean;
}

/** What one feature knows about the graph at one moment. */
export interface GraphPart {
  /**
   * Returns what a subject needs. The function is called once for each subject that can be reached from a finding, so
   * it must not scan the network on each call. Every subject on a machine already needs that machine.
   */
  readonly needsOf?: (subject: Subject) => readonly Need[];
  /**
   * Returns the Unix time at which the subject was last seen to work, or infinity if it is proven to work now. A fault that
   * began before that time does not explain a finding about the subject.
   */
  readonly workedAtMs?: (subject: Subject) => number | undefined;
  /** Returns for each prober of a failing check the passes before the failure. Unlike `workedAtMs`, this is no estimate. */
  readonly passesOf?: (subject: Subject) => readonly PassSeries[];
  /** Returns the ports through which the probes of a check go, although the check may need only the backend behind them. */
  readonly routersOf?: (subject: Subject) => readonly SubjectId[];
  /** Returns the objects that declare the site of a check, such as `Ingress shop/web`. */
  readonly declarersOf?: (subject: Subject) => readonly string[];
  /**
   * Returns the subjects that have a need for this subject. The function is called only for services and machines that have ended, to
   * find out whether another server has taken over their clients, and for examined containers.
   */
  readonly clientsOf?: (subject: Subject) => readonly SubjectId[];
  /** Returns the subjects whose failure would be harm, such as the checks. A message about a new fault names the subjects at risk. */
  readonly watchedSubjects?: () => readonly SubjectId[];
  /**
   * Returns the Unix time at which the real requests to the site of a check were last seen to get their usual answers, or
   * minus infinity while these requests or the last probe show signs of a fault.
   */
  readonly servedAtMs?: (subject: Subject) => number | undefined;
  /** Returns the subjects at which a listing of the whole graph starts. Only the API calls this function. */
  readonly subjects?: () => readonly SubjectId[];
}

/** A pure function of published data, so that every node gets the same graph. It must build its indexes lazily. */
export type GraphSource = (view: FinderView) => GraphPart;

const storageTypes: readonly SubjectType[] = ['disk', 'mount', 'inodes'];

/**
 * Returns the subject that stands for all disks of a machine, if the given subject is one of these disks. Nobody knows which
 * disks a service uses, so a fault of any disk is a possible cause for all services of its machine.
 */
export function anyDiskOf(subject: SubjectId): SubjectId | undefined {
  const { type, node, name } = parseSubject(subject);
  return storageTypes.includes(type) && name !== '' ? subjectId('disk', node) : undefined;
}
