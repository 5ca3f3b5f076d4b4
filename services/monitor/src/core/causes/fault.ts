/** The input of the grouping. Each finding becomes one typed fault, so that no rule looks up a kind or parses a text. */
import { type Facts, factsOf, type Finding, startMsOf } from '@starling/monitor/api';
import type { FindingKind, KindOf } from '../findings/finding-kind.ts';
import type { ExceptionSwitch } from '../findings/exceptions.ts';
import type { Graph } from './graph.ts';
import { parseSubject, type Subject, type SubjectId } from './subject.ts';

export interface Fault {
  readonly finding: Finding;
  readonly kind: FindingKind;
  /** The id is empty if the finding has no subject in the graph. */
  readonly subject: Subject;
  /** A Unix time. An unknown start is NaN, so every comparison with it is false. */
  readonly startMs: number;
  readonly facts: Facts;
}

/** What the grouping takes from the past of its own node. Two nodes with the same records can differ only by this value. */
export interface NodeHistory {
  /** Returns the finding that had this key among the previous findings. */
  readonly previous: (key: string) => Finding | undefined;
  /** Returns true if a planned stop has muted the finding so far. */
  readonly wasExpected: (finding: Finding) => boolean;
  /** Returns true if any node has notified people of the finding, and not yet of its end. */
  readonly isAnnounced: (finding: Finding) => boolean;
}

export const noHistory: NodeHistory = { previous: () => undefined, wasExpected: () => false, isAnnounced: () => false };

/** Everything beside the faults that the rules of the grouping may read. */
export interface GroupingContext {
  readonly graph: Graph;
  readonly history: NodeHistory;
  readonly isSilenced: (finding: Finding) => boolean;
  readonly exceptions: ExceptionSwitch;
}

export function faultsOf(findings: readonly Finding[], kindOf: KindOf): Fault[] {
  return findings.map((finding) => ({
    finding,
    kind: kindOf(finding.cause),
    subject: parseSubject(kindOf(finding.cause).needsChange ? '' : (finding.about ?? '')),
    startMs: startMsOf(finding),
    facts: factsOf(finding),
  }));
}

/** Returns the fault with a changed finding, which must have the same kind and subject. */
export function withFinding(fault: Fault, finding: Finding): Fault {
  return { ...fault, finding, startMs: startMsOf(finding), facts: factsOf(finding) };
}

export function isDated({ startMs }: Fault): boolean {
  return !Number.isNaN(startMs);
}

export function isSuspicion({ finding }: Fault): boolean {
  return finding.suspicion !== undefined;
}

export function isStoppedOnRequest({ facts }: Fault): boolean {
  return facts.ended === 'on-request';
}

export function isPlanned(fault: Fault): boolean {
  return fault.finding.suspicion === 'planned' || isStoppedOnRequest(fault);
}

/** Returns true if the examination has seen that all processes of a service are stopped. Such a service answers nobody. */
export function isFrozen({ finding }: Fault): boolean {
  return finding.cause === 'service-frozen';
}

export function isFullDisk({ kind }: Fault): boolean {
  return kind.effect === 'impairs-if-critical';
}

export function stoppedSubjectsIn(faults: readonly Fault[]): Set<SubjectId> {
  return new Set(faults.flatMap(({ kind, subject }) => (kind.effect === 'stops' && subject.id) || []));
}
