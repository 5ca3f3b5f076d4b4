/** Checks the rule of a new silence against the rules and causes that the network knows. */
import { ProblemError } from '@starling/contract';
import { suggestName } from '@starling/runtime';

/**
 * Rejects a likely typing error, which would otherwise show only when people are paged. Any other unknown name may
 * belong to a rule that is about to be added, so the result is a doubt for the user. Returns null for a known name.
 * @throws ProblemError
 */
export function checkRuleName(rule: string, knownNames: ReadonlySet<string>): string | null {
  // The id of a finding is its cause, a colon and its subject.
  const [name = ''] = rule.split(':');
  if (rule === '' || knownNames.has(rule) || knownNames.has(name)) return null;
  const problem = `No rule or cause is named "${name}"`;
  if (/[,|*]/.test(name))
    throw new ProblemError('malformed-request', `${problem}. A silence takes one name: add a silence for each rule.`);
  const suggestion = suggestName(name.toLowerCase().replaceAll(/[_ ]/g, '-'), knownNames);
  if (suggestion !== '') throw new ProblemError('malformed-request', `${problem}${suggestion}`);
  return `${problem}, so this silence mutes nothing yet. "starling rules" lists the rules.`;
}
