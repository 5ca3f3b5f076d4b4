/**
 * Decides where a change must have happened in order to concern a finding: on a machine of its path, or at a Kubernetes
 * object of its path. The path comes from the graph. The name of a changed file or package plays no part, because
 * /etc/hosts, a firewall and a library belong to no service. A change with an owner (owners.ts) must not belong to another
 * application. The time of a change decides the rest (preceding.ts).
 */
import type { NodeId } from '@starling/gossip/format';
import {
  type Change,
  factsOf,
  fileChangeTypes,
  type Finding,
  isOfOtherApplication,
  startMsOf,
} from '@starling/monitor/api';
import { type Graph, isAssumedSharedNeed } from '../../core/causes/graph.ts';
import { hasOnlyScatteredHarm } from '../../core/causes/leads.ts';
import { type Need, parseSubject, type SubjectId, subjectId, type SubjectType } from '../../core/causes/subject.ts';
import { kindOf } from '../../core/findings/finding-kinds.ts';
import { serviceOfRule } from '../common/selected-series.ts';
import { containerUnitOf } from '../../machine/unit-names.ts';
import { selectsAnyOf } from './network-policies.ts';
import type { PlacedChange } from './change-types.ts';
import { isOfWorkload, isWorkload, ownersOf } from './owners.ts';

/** Returns true if the policy of this version has added or changed the rule or the check of the finding. */
export type PolicyChanges = (version: string, finding: Finding) => boolean;

/** Only this many of the nearest subjects below a finding are compared with changes. */
const maxSubjects = 200;
/** A new rule or check that fires later than this has worked in between, so the policy is not to blame. */
const policyWindowMs = 2 * 60_000;
const networkTypes: ReadonlySet<SubjectType | undefined> = new Set(['machine', 'zone', 'path', 'route', 'resolver']);
const resourceTypes: ReadonlySet<SubjectType | undefined> = new Set(['cpu', 'memory', 'disk']);
/** A fault of these subjects is seen by their clients, so a change at a client may be the reason. */
const typesSeenByClients: ReadonlySet<SubjectType | undefined> = new Set(['path', 'endpoint', 'service']);
/** These changes are often the mere effect of something else, so they count only for the subjects of the path. */
const sideEffects = new Set(['started', 'stopped', 'port-opened', 'port-closed', 'mounted', 'unmounted']);

/** The search for the services of other sites ends after this many subjects. The changes of further services count everywhere. */
const maxServingSubjects = 5_000;

const servingSubjectsByGraph = new WeakMap<Graph, ReadonlySet<SubjectId>>();

export class Relevance {
  /** The machines of the path. */
  readonly machines = new Set<NodeId>();
  /** The subjects of the path. */
  readonly #path: ReadonlySet<SubjectId>;
  /** The subjects that the finding itself is about, such as a port and its unit. */
  readonly #own: ReadonlySet<SubjectId>;
  /** The Ingresses that declare the failing sites, such as `Ingress shop/web`. */
  readonly #declarations: ReadonlySet<string | undefined>;
  /** The path, the servers of a service that has ended, and the servers that have not been used lately. */
  readonly #application: ReadonlySet<SubjectId>;
  readonly #graph: Graph | undefined;
  readonly #finding: Finding;
  readonly #type: SubjectType | undefined;
  readonly #hasPolicyChanged: PolicyChanges;

  constructor(
    finding: Finding,
    graph: Graph | undefined,
    hasPolicyChanged: PolicyChanges,
    victims: readonly Finding[] = [],
  ) {
    const { about, cause, node } = finding;
    this.#finding = finding;
    this.#type = about === undefined ? undefined : parseSubject(about).type;
    this.#hasPolicyChanged = hasPolicyChanged;
    // A service that waits or logs errors may be reacting to a new release of its client.
    const isOnlySign =
      kindOf(cause).isSymptom === true || typesSeenByClients.has(this.#type) || hasOnlyScatteredHarm(finding, victims);
    const hasEndedItself = !isOnlySign && (this.#type === 'port' || this.#type === 'unit');
    // A service that has ended is the cause itself, so the changes of its servers are a coincidence.
    const follows = (need: Need): boolean =>
      isInUse(need) && ((need.origin ?? 'built-in') === 'built-in' || !hasEndedItself);
    const members = [finding, ...(isOnlySign ? victims.slice(0, maxSubjects) : [])];
    const units = about === undefined ? [] : (graph?.unitsBehind(about) ?? []);
    this.#own = new Set([...subjectsOf(finding), ...units]);
    const starts = [...this.#own, ...members.flatMap((member) => member.about ?? [])];
    this.#path = graph?.reachableFrom(starts, maxSubjects, follows) ?? new Set(starts);
    // A change can make a server unreachable, and the edge to that server then looks idle.
    this.#application = new Set([...this.#path, ...(graph?.reachableFrom(starts, maxSubjects, isKnown) ?? [])]);
    this.#graph = graph;
    this.#declarations = new Set([
      ...members.map((member) => factsOf(member).declaredBy),
      // The findings of typed checks and of counted requests name no Ingress, but have the site on their path.
      ...[...this.#path].flatMap((id) => graph?.declarersOf(id) ?? []),
    ]);
    const nodes = [
      node,
      ...finding.subject.nodes.slice(0, maxSubjects),
      ...[...this.#path].map((id) => parseSubject(id).node),
    ];
    for (const id of nodes) if (id !== '') this.machines.add(id);
  }

  /** True if changes on machines outside `machines` may concern the finding too. */
  get isNetworkWide(): boolean {
    return this.#finding.node === '' || [...this.#path].some((id) => parseSubject(id).type === 'workload');
  }

  concerns(change: PlacedChange): boolean {
    const { type, node } = change;
    if (type === 'policy') return this.#followsPolicy(change);
    // A drain can leave a workload without room, whichever machine it ran on.
    if (type === 'cordoned' && this.#type === 'workload') return factsOf(this.#finding).reason === 'unschedulable';
    if (node === null) return type === 'mark' || this.isOnPath(change);
    // A `changes.json` up to 0.3.0 lists each pod that came or went, which is no change of its workload.
    if (isOfWorkload(change)) return type === 'rollout' && this.isOnPath(change);
    if (!this.machines.has(node)) return false;
    return (
      !belongsElsewhere({ type, owners: ownersOf(change) }, this.#application, this.#graph) && this.#fitsFinding(change)
    );
  }

  /** A new check that has passed once is written correctly, so the policy is not to blame for its outage. */
  #followsPolicy({ subject: version, atMs }: PlacedChange): boolean {
    const finding = this.#finding;
    const passes = finding.cause === 'check-down' ? (this.#graph?.passesOf(finding.about ?? '') ?? []) : [];
    if (startMsOf(finding) - atMs > policyWindowMs || passes.some(({ isOfRequests }) => isOfRequests !== true))
      return false;
    return finding.cause === 'policy-invalid' || this.#hasPolicyChanged(version, finding);
  }

  #fitsFinding(change: PlacedChange): boolean {
    const { type } = change;
    const { cause } = this.#finding;
    if (sideEffects.has(type)) return this.isOnPath(change);
    if (type === 'boot') return !resourceTypes.has(this.#type);
    if (isOfStarling(change)) return kindOf(cause).class === 'monitoring' || cause === 'crash-loop';
    if (type === 'address-added' || type === 'address-removed')
      return networkTypes.has(this.#type) || kindOf(cause).class === 'network' || this.#type === 'check';
    if (type === 'clock-step') return /clock|certificate|overdue/.test(cause);
    if (type === 'cordoned' || type === 'uncordoned') return type === 'cordoned' && this.#type === 'machine';
    return type !== 'renamed' || cause === 'name-shared';
  }

  /** Returns true if the changed unit, container, port, mount or Kubernetes object is a subject of the path. */
  isOnPath(change: PlacedChange): boolean {
    if (change.declared?.kind === 'NetworkPolicy') return selectsAnyOf(change.subject, change.declared, this.#path);
    if (change.declared?.kind === 'Ingress') return this.#declarations.has(`Ingress ${change.subject}`);
    return subjectsOfChange(change).some((id) => this.#path.has(id));
  }

  /** Returns true if the finding itself is about the subject that has changed. */
  isOwn(change: PlacedChange): boolean {
    return subjectsOfChange(change).some((id) => this.#own.has(id));
  }
}

/** Returns true if a change of a machine belongs to another application than the subjects of a path. */
export function belongsElsewhere(
  change: Pick<Change, 'type' | 'owners'>,
  path: ReadonlySet<SubjectId>,
  graph: Graph | undefined,
): boolean {
  const servesSite = (id: SubjectId): boolean => graph !== undefined && servingSubjectsOf(graph).has(id);
  if (!isOfOtherApplication(change, path, servesSite)) return false;
  // The check of a site behind a shared proxy needs only its backend.
  const routers = [...path].flatMap((id) => (id.startsWith('check/') ? (graph?.routersOf(id) ?? []) : []));
  return !routers.some((port) => graph?.unitsBehind(port).some((unit) => change.owners?.includes(unit)));
}

/** Starling serves no request, so its own release explains only its own faults. */
function isOfStarling({ type, subject }: PlacedChange): boolean {
  return type === 'version' || ((type === 'upgraded' || type === 'installed') && subject === 'starling');
}

/** Returns the subject of a finding, and the unit or the workloads that its facts name, such as the largest consumer. */
function subjectsOf(finding: Finding): SubjectId[] {
  const { unit = '', culprit = '', workload = '', workloads = '' } = factsOf(finding);
  const service = serviceOfRule(finding);
  // The label of a series does not say whether its service is a workload, a container or a systemd unit.
  const labelled = service === undefined ? [] : [service, containerUnitOf(service), `${service}.service`];
  const names = [unit, culprit, workload, ...labelled, ...String(workloads).split(/[, ]+/)]
    .map(String)
    .filter((name) => name !== '');
  return [
    ...(finding.about === undefined ? [] : [finding.about]),
    ...names.map((name) =>
      isWorkload(name) ? subjectId('workload', '', name) : subjectId('unit', finding.node, name),
    ),
  ];
}

function subjectsOfChange(change: PlacedChange): SubjectId[] {
  const { type, subject, detail, node } = change;
  if (node !== null && (type === 'mounted' || type === 'unmounted'))
    return [subjectId('mount', node, subject), subjectId('disk', node, subject)];
  // A service that names a file below /etc does not own the file, but the file is among the changes of that service.
  const namesUnit = node !== null && fileChangeTypes.includes(type) && type !== 'linked' && detail !== '';
  return [...ownersOf(change), ...(namesUnit ? [subjectId('unit', node, detail)] : [])];
}

function isInUse(need: Need): boolean {
  return isKnown(need) && need.state !== 'idle';
}

export function isKnown(need: Need): boolean {
  return need.isGuess !== true && !isAssumedSharedNeed(need);
}

/** Returns the subjects that any watched site needs. */
function servingSubjectsOf(graph: Graph): ReadonlySet<SubjectId> {
  const subjects =
    servingSubjectsByGraph.get(graph) ??
    graph.reachableFrom(graph.watchedSubjects().slice(0, maxServingSubjects / 5), maxServingSubjects, isInUse);
  servingSubjectsByGraph.set(graph, subjects);
  return subjects;
}
