/** Works out why a finding has vanished. Only some of the reasons mean that the problem is over. */
import { distinctName, groupByEach, type NodeStatus, qualifiedNameOf, zoneOf } from '@starling/contract';
import { factsOf, type Finding } from '@starling/monitor/api';
import { isPresent } from '@starling/telemetry/records';
import { kindOf, isAbsence } from '../findings/finding-kinds.ts';
import { type FinderView, finderViewOf, type NetworkSnapshot } from '../findings/finder.ts';
import { adoptionsOf } from '../rules/programs/adoptions.ts';
import { withdrawalOf, withdrawalsKind } from '../rules/withdrawals.ts';
import { isOfMostMachines } from '../causes/most-machines.ts';
import { parseSubject } from '../causes/subject.ts';
import { isOfRemovedCheck } from '../policy/removed-check.ts';
import { kindEnds } from './kind-ends.ts';
import type { KindEnd, Removal, Verdict } from './problem.ts';

/** The result of one computation of the findings. */
export interface Observation extends NetworkSnapshot {
  readonly findings: readonly Finding[];
  /** The findings that a review or the grouping has set aside. `causeKey` names the inhibiting finding, if it is known. */
  readonly inhibited?: readonly Finding[];
  /** The conditions that absent nodes have published last. */
  readonly ofAbsentNodes?: readonly Finding[];
  readonly policy?: Parameters<typeof isOfRemovedCheck>[1] | undefined;
  /** Returns the decision about a node that is no longer expected, if this node keeps that decision. */
  readonly removalOf?: ((id: string) => Removal | undefined) | undefined;
  /** Says how a finding ends because of its subject, whatever its kind. It is asked after `endOf` of that kind. */
  readonly endOfSubject?: KindEnd['endOf'] | undefined;
  /** Applies the present silences to findings that are no longer listed. */
  readonly withSilences?: (findings: readonly Finding[]) => readonly Finding[];
}

type NodeOf = (id: string) => NodeStatus | undefined;

/** An observation with the indexes that all its verdicts share. */
interface Present extends Observation {
  readonly view: FinderView;
  readonly nodeOf: NodeOf;
  readonly inhibitedByKey: ReadonlyMap<string, Finding>;
  readonly bySubject: ReadonlyMap<string | undefined, readonly Finding[]>;
  readonly byNode: ReadonlyMap<string, readonly Finding[]>;
  readonly commonFaults: ReadonlyMap<string, Finding>;
}

/** Returns a function that says what has become of a finding that the observation lacks. */
export function verdictsIn(observation: Observation, nodeOf: NodeOf): (vanished: Finding) => Verdict {
  const { findings, inhibited = [], asOf, nodes, record = (): undefined => undefined, policy } = observation;
  const view = finderViewOf({ asOf, nodes, record });
  const present: Present = {
    ...observation,
    view,
    nodeOf,
    inhibitedByKey: new Map(inhibited.map((finding) => [finding.key, finding])),
    bySubject: groupByEach(findings, ({ about }) => [about]),
    byNode: groupByEach(findings, ({ subject }) => subject.nodes),
    commonFaults: new Map(
      // The finding about most machines replaces no finding, so a machine that leaves it has recovered.
      findings
        .filter((finding) => finding.subject.type === 'network' && !isOfMostMachines(finding))
        .map((finding) => [faultOf(finding), finding]),
    ),
  };

  return (vanished) => {
    if (asOf.catchingUpSince !== undefined) return { state: 'unknown' };
    if (policy !== undefined && isOfRemovedCheck(vanished, policy))
      return { state: 'ended', outcome: 'withdrawn', withdrawal: 'check-removed' };
    // The first answer counts, so the order of these questions decides which messages people get.
    return (
      verdictBySuccessor(vanished, present) ??
      verdictByOwnNodes(vanished, present) ??
      verdictByAwaitedNodes(vanished, present) ??
      verdictByInhibition(vanished, present) ??
      kindEnds.get(vanished.cause)?.endOf?.(vanished, view) ??
      observation.endOfSubject?.(vanished, view) ??
      defaultVerdict(vanished, present)
    );
  };
}

/** A finding is inhibited if a listed finding continues it under another name or at another location. */
function verdictBySuccessor(vanished: Finding, present: Present): Verdict | undefined {
  const { findings, commonFaults, nodeOf } = present;
  const node = nodeOf(vanished.node);
  // An overload lasts many minutes longer than an absence, so the absence of a machine that is back is resolved by itself.
  const isBack = isAbsence(vanished) && node?.state === 'alive' && !hasNoNewRecord(vanished, node);
  const successor =
    findingsOfSameNodes(vanished, present).find(
      (other) => succeeds(other, vanished) && !(isBack && kindOf(other.cause).outlastsAbsence === true),
    ) ??
    (vanished.subject.type === 'network' ? undefined : commonFaults.get(faultOf(vanished))) ??
    findings.find((other) => isRelocated(other, vanished) && overlapsArea(other, vanished, nodeOf));
  return successor === undefined ? undefined : { state: 'inhibited', byKey: successor.key };
}

/** Nobody can observe a recovery on a machine that is removed, absent or out of reach. */
function verdictByOwnNodes(vanished: Finding, present: Present): Verdict | undefined {
  const { asOf, nodeOf } = present;
  const nodes = vanished.subject.nodes.map(nodeOf);
  if (nodes.length > 0 && (isOfSingleNodes(vanished) ? nodes.some(isRemoved) : nodes.every(isRemoved)))
    return verdictOnRemoved(vanished, present);
  // A node that is cut off still probes the checks itself, but knows nothing else about the other machines.
  if (asOf.cutOffSince !== undefined && vanished.node !== asOf.node && factsOf(vanished).check === undefined)
    return { state: 'unknown' };
  if (!isOfSingleNodes(vanished) || nodes.every((status) => status?.state === 'alive')) return undefined;
  // A missing machine whose farewell arrives late is still expected, and its alert lasts until the machine is back.
  const isExpectedAbsence = isAbsence(vanished) && nodes[0]?.state === 'failed';
  return isExpectedAbsence ? { state: 'ended', outcome: 'removed' } : { state: 'unknown' };
}

/** A finding stays open while a machine that must confirm its end has not done so. */
function verdictByAwaitedNodes(vanished: Finding, { view, byNode, nodeOf }: Present): Verdict | undefined {
  const awaited = kindEnds.get(vanished.cause)?.awaitedNodesOf?.(vanished, view) ?? [];
  if (awaited.length === 0) {
    const isUnheard = isAbsence(vanished) && hasNoNewRecord(vanished, vanished.subject.nodes.map(nodeOf)[0]);
    return isUnheard ? { state: 'unknown' } : undefined;
  }
  if (awaited.every(isRemoved)) return { state: 'ended', outcome: 'removed' };
  const absence = awaited
    .filter((status) => !isPresent(status))
    .flatMap(({ id }) => byNode.get(id) ?? [])
    .find(isAbsence);
  return absence === undefined ? { state: 'unknown' } : { state: 'inhibited', byKey: absence.key };
}

/** A finding is not over if it was only set aside, or if the symptom that it has explained is still listed. */
function verdictByInhibition(vanished: Finding, { inhibitedByKey, bySubject }: Present): Verdict | undefined {
  const setAside = inhibitedByKey.get(vanished.key);
  if (setAside !== undefined) return { state: 'inhibited', byKey: setAside.causeKey };
  // The examination lists a culprit only while the culprit explains a symptom. The end of that symptom is the recovery.
  const { symptom } = factsOf(vanished);
  const symptoms = symptom === undefined ? [] : (bySubject.get(symptom) ?? []);
  const newCauseKey = symptoms.find(({ causeKey }) => causeKey !== undefined)?.causeKey;
  if (newCauseKey !== undefined) return { state: 'inhibited', byKey: newCauseKey };
  return symptoms.length > 0 ? { state: 'unknown' } : undefined;
}

/** A finding is resolved, unless its node has withdrawn it, or it is a condition that the node's record cannot show. */
function defaultVerdict(vanished: Finding, present: Present): Verdict {
  const { id, node, subject, isCondition } = vanished;
  const isOverflowing = findingsOfSameNodes(vanished, present).some(({ cause }) => kindOf(cause).isOverflow);
  if (isCondition && (isOverflowing || subject.nodes.map(present.nodeOf)[0]?.unreadable?.includes('conditions')))
    return { state: 'unknown' };
  const { view } = present;
  const withdrawal = withdrawalOf(
    id,
    view.record(withdrawalsKind, node) ?? adoptionsOf(view).get(node)?.entry.withdrawals,
  );
  return withdrawal ? { state: 'ended', outcome: 'withdrawn', withdrawal } : { state: 'ended', outcome: 'resolved' };
}

function isOfSingleNodes({ subject }: Finding): boolean {
  return subject.type === 'node' || subject.type === 'pair';
}

function findingsOfSameNodes(vanished: Finding, { byNode }: Present): Finding[] {
  return isOfSingleNodes(vanished) ? vanished.subject.nodes.flatMap((id) => byNode.get(id) ?? []) : [];
}

/** Ends a finding about a machine that has left the roster, and names the decision if the finding has only that machine. */
function verdictOnRemoved({ subject, node, name }: Finding, { nodes, removalOf }: Observation): Verdict {
  const decision = subject.type === 'node' ? removalOf?.(node) : undefined;
  if (decision === undefined) return { state: 'ended', outcome: 'removed' };
  // While both nodes were listed, the finding had the name with the id of its node.
  const hasName = (other: NodeStatus): boolean =>
    [other.name, qualifiedNameOf(other)].some((text) => name === text || name === distinctName(text, node, false));
  const hasSuccessor = nodes.some((other) => other.state === 'alive' && hasName(other));
  return {
    state: 'ended',
    outcome: 'removed',
    removal: decision === 'forgotten' && hasSuccessor ? 'replaced' : decision,
  };
}

/** Findings of single machines can merge into one finding of the network only if this text is equal. */
function faultOf(finding: Finding): string {
  return `${finding.cause} ${factsOf(finding).check ?? ''}`;
}

/** Returns true if a present finding about the same node continues the vanished finding under another name. */
function succeeds(present: Finding, vanished: Finding): boolean {
  const { isDiagnosis = false, isTransient = false, about } = kindOf(present.cause);
  if (isAbsence(present) && isAbsence(vanished)) return !isTransient;
  if (isPortFault(present) && isPortFault(vanished) && present.about === vanished.about) return true;
  if (!isDiagnosis) return isRelocated(present, vanished);
  if (about?.[0] === 'machine') return ['absence', 'network'].includes(kindOf(vanished.cause).class);
  return present.about !== undefined && present.about === vanished.about;
}

/** Returns true if a fault of the network may have grown or shrunk to another location, as from a pair to a machine. */
export function isRelocated({ cause, subject }: Finding, vanished: Finding): boolean {
  const hasOtherExtent = subject.type !== vanished.subject.type || subject.type === 'zone';
  return cause === vanished.cause && hasOtherExtent && kindOf(cause).canRelocate === true;
}

/** Returns true if a fault of one zone, two zones or the whole network covers links of the other fault. */
function overlapsArea(a: Finding, b: Finding, nodeOf: NodeOf): boolean {
  const zonesOf = (finding: Finding): unknown[] =>
    factsOf(finding).zones?.split(',') ?? finding.subject.nodes.map((id) => zoneOf(nodeOf(id)?.labels ?? {}));
  const fits = (ends: unknown[], others: unknown[]): boolean =>
    ends.length > others.length || ends.every((zone) => others.includes(zone));
  const hasArea = a.subject.nodes.length === 0 || b.subject.nodes.length === 0;
  return hasArea && fits(zonesOf(a), zonesOf(b)) && fits(zonesOf(b), zonesOf(a));
}

/** Returns true for a finding that a port is closed, or fails its clients in another way. */
export function isPortFault({ cause, about = '' }: Finding): boolean {
  return parseSubject(about).type === 'port' && kindOf(cause).effect === 'stops';
}

/** Returns the workload or the Service of Kubernetes that a finding is about. */
export function workloadOf(finding: Finding): string | undefined {
  const { type, name } = parseSubject(finding.about ?? '');
  if (type === 'workload' || type === 'service') return name;
  return type === 'path' && finding.node === '' ? factsOf(finding).workload : undefined;
}

/** A stall of this node makes it patient with a missing node, which then counts as alive although it has not reported. */
function hasNoNewRecord(absence: Finding, node: NodeStatus | undefined): boolean {
  const { incarnation, sequence } = factsOf(absence);
  return sequence !== undefined && sequence === node?.sequence && incarnation === node.incarnation;
}

function isRemoved(node: NodeStatus | undefined): boolean {
  return node === undefined || node.stopReason === 'retired';
}
