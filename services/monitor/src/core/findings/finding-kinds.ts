/**
 * The table of all kinds of findings (causes), collected from all features. The default rules and the reference pages
 * are built from this table.
 */
import type { Finding } from '@starling/monitor/api';
import * as kindLists from './kind-lists.ts';
import type { FindingKind, FindingKinds } from './finding-kind.ts';

export const findingKinds: ReadonlyMap<string, FindingKind> = new Map(
  Object.values<FindingKinds>(kindLists).flatMap((list) => Object.entries(list)),
);

/**
 * Looks up the wording and advice for a kind of finding. An unknown name, such as a user's rule, gets a generic text.
 */
export function kindOf(name: string): FindingKind {
  return (
    findingKinds.get(name) ?? {
      class: 'machine',
      phrases: [`reports ${name}`, `report ${name}`],
      meaning: 'A rule of your own has fired, or a newer release of Starling reports this cause.',
      advice: 'To change a rule of your own, open "Settings" in the web UI, or edit the file that has the rule.',
    }
  );
}

/** Returns true if the finding says that users or their work are harmed. */
export function isHarm({ cause }: Pick<Finding, 'cause'>): boolean {
  return findingKinds.get(cause)?.isHarm === true;
}

/** Returns true for harm that is complete, such as a check that is down and not merely unreliable. */
export function isOutage(finding: Pick<Finding, 'cause'>): boolean {
  return isHarm(finding) && kindOf(finding.cause).effect === 'stops';
}

/** Returns true if the finding says that a node or a zone does not report. */
export function isAbsence({ cause }: Pick<Finding, 'cause'>): boolean {
  return findingKinds.get(cause)?.class === 'absence';
}

/** Returns true if the finding says that a node is late, so that its absence may soon follow. */
export function isLateness(finding: Pick<Finding, 'cause'>): boolean {
  return isAbsence(finding) && kindOf(finding.cause).isTransient === true;
}

/** Returns true for a brief and harmless finding, such as a check that lacks its results. */
export function isTransient({ cause }: Pick<Finding, 'cause'>): boolean {
  return kindOf(cause).isTransient === true;
}
