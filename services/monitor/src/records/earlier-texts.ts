/**
 * The only file that takes facts from the sentences in records. Where a record of this release carries its facts, the
 * functions here read its text only if these facts are absent, as in a stored bundle or incident of an earlier release.
 */
import { describeFinding, type Facts, factsOf, type Finding, gapReasonOf } from '@starling/monitor/api';
import { type DeclaredChange, declaredTypes, noDetails, undos } from './kubernetes/declared-change.ts';
import { obstacles, type PodFacts } from './kubernetes/report-facts.ts';
import {
  deletedText,
  describeChange,
  keepsFailing,
  lastKnownMark,
  obstacleTexts,
  onlyPodIsNotReady,
  scaledToZero,
  unendingRun,
  unreachablePods,
} from './kubernetes/report-texts.ts';
import type { Report } from './kubernetes/reports.ts';

/** Returns why pods do not run, given the report of a workload's problem or of a blocked machine. */
export function podFactsOf(report: Pick<Report, 'reason' | 'facts'>): PodFacts {
  if (report.facts !== undefined) return report.facts;
  const { reason } = splitReason(report);
  const obstacle = obstacles.find((known) => reason.endsWith(obstacleTexts[known]));
  const count = reason.startsWith(onlyPodIsNotReady) ? '1' : /^0 of (.+) pods are ready/.exec(reason)?.[1];
  return {
    ...(obstacle !== undefined && { obstacle }),
    ...(count !== undefined && { desiredPods: Number(count.replaceAll(/\D/g, '')) }),
    ...(reason.startsWith(keepsFailing) && { isRecurring: true }),
  };
}

/** Returns true if the report of a Service's fault says that its workloads were scaled to zero. */
export function isScaledToZeroIn({ reason, facts }: Pick<Report, 'reason' | 'facts'>): boolean {
  return facts === undefined ? reason === scaledToZero : facts.isScaledToZero === true;
}

/** Returns true if the kubelet of a silent machine still works. The record `machines` says so only in its `reason`. */
export function hasUnreachablePods({ reason }: Pick<Report, 'reason'>): boolean {
  return reason === unreachablePods;
}

/** Separates the mark `(last known)` from a reason. The mark has the same form in all releases. */
export function splitReason({ reason }: Pick<Report, 'reason'>): { readonly reason: string; readonly mark: string } {
  const mark = reason.endsWith(lastKnownMark) ? lastKnownMark : '';
  return { reason: reason.slice(0, reason.length - mark.length), mark };
}

/** Returns the words for a run of a CronJob that hangs, or ''. No release has a fact for that run beside the `reason`. */
export function hangOfCronJob({ reason }: Pick<Report, 'reason'>): string {
  return reason.startsWith(unendingRun) ? unendingRun : '';
}

/** Returns true if a blind spot has the reason `in-container`. The record has only the text of that reason. */
export function isInContainerText(text: string): boolean {
  return text.startsWith(gapReasonOf('in-container').text);
}

/** Returns true if a saved condition has the present text and an explanation. A record joins both in one text. */
export function isExplanationOf(savedText: string, text: string): boolean {
  return savedText.startsWith(`${text}; `);
}

/**
 * Returns the change of a report about changed fields, or null if only a later release understands the change. The text
 * of a report without facts may be cut, so it yields no values of fields.
 */
export function changeOfReport({ name, reason, facts }: Report): DeclaredChange | null {
  if (facts?.change !== undefined) return { ...facts.change, text: describeChange(facts.change) };
  const [, typeNumber, kind = '', undoNumber, argument = '', manager = '', text = ''] =
    /^(\d+)\|(\w+)\|(\d+)\|([^|]*)\|([^|]*)\|(.*)$/.exec(reason) ?? [];
  const type = declaredTypes[Number(typeNumber)];
  if (type === undefined) return null;
  const deletedConfigMap = /^the ConfigMap (\S+) was deleted$/.exec(text)?.[1] ?? '';
  const deleted = text === deletedText ? name.slice(name.indexOf('/') + 1) : deletedConfigMap;
  return { ...noDetails, type, kind, undo: undos[Number(undoNumber)] ?? '', argument, manager, deleted, text };
}

/** Returns how a listening port fails its clients. Conditions and stored incidents up to release 0.6.0 lack that fact. */
export function portFaultOf(finding: Finding): Facts['portFault'] {
  const { portFault } = factsOf(finding);
  if (portFault !== undefined) return portFault;
  if (finding.text.includes('now listens only on the loopback address')) return 'rebound';
  return finding.text.includes('keeps closing and reopening') ? 'restarting' : undefined;
}

/** Returns true if nobody knows how the service of a closed port has ended. Stored incidents may only say so in words. */
export function isEndingUnknown(finding: Finding): boolean {
  return (
    factsOf(finding).ending === 'unknown' || finding.text.includes('; systemd cannot be asked whether it was stopped')
  );
}

/**
 * Returns the facts in the text of a condition, such as the culprit in `most: shop/postgres-0, 11.0 GiB`. Stored bundles
 * up to 0.3.0 have no facts of their conditions.
 */
export function factsInCondition(text: string): { readonly isTimeout: boolean; readonly culprit: string } {
  return {
    isTimeout: /no answer within|does not answer|took more than/.test(text),
    culprit: /\b(?:most|growing|killed): ((?:container |guest )?[\w@./-]+)/.exec(text)?.[1] ?? '',
  };
}

/** Returns the findings by their sentences. The released field `possiblyRelated` names a finding only by its sentence. */
export function findingsBySentence(findings: readonly Finding[]): ReadonlyMap<string, Finding> {
  return new Map(findings.map((finding) => [describeFinding(finding), finding]));
}
