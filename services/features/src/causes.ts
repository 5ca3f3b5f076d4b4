/**
 * The table of all kinds of findings (causes), collected from all features. The default rules and the reference pages
 * are built from this table.
 */
import type { Finding } from '@starling/contract';
import * as causeLists from './cause-lists.js';
import type { Cause, Causes } from './cause.js';

export const causes: ReadonlyMap<string, Cause> = new Map(
  Object.values<Causes>(causeLists).flatMap((list) => Object.entries(list)),
);

/**
 * Looks up the wording and advice for a kind of finding. An unknown name, such as a user's rule, gets a generic text.
 */
export function causeOf(name: string): Cause {
  return (
    causes.get(name) ?? {
      class: 'machine',
      phrases: [`reports ${name}`, `report ${name}`],
      meaning: 'A rule of your own has fired, or a newer release of Starling reports this cause.',
      advice: '`starling rules` shows the rule and the values that it evaluates.',
    }
  );
}

/** Returns true if the finding says that a node or a zone does not report. */
export function isAbsence({ cause }: Pick<Finding, 'cause'>): boolean {
  return causes.get(cause)?.class === 'absence';
}
