/** Checks that the rule named in a new silence exists somewhere in the network. */
import { ProblemError } from '@starling/contract';
import { suggestName } from '@starling/runtime';

/**
 * Checks the rule name of a new silence. Returns null for a known name, and a warning for an unknown name, since the
 * rule may be added soon.
 * @throws ProblemError if the name looks like a typo, which would otherwise show only when people are paged
 */
export function checkRuleName(rule: string, knownNames: ReadonlySet<string>): string | null {
  // The user may give a finding id such as `filesystem-full:/data`, whose first part is the rule name.
  const [name = ''] = rule.split(':');
  if (rule === '' || knownNames.has(rule) || knownNames.has(name)) return null;
  if (name === 'check' && rule !== name) {
    const unknown = `No check is named "${rule.slice('check:'.length)}"`;
    const similar = suggestName(rule, knownNames);
    if (similar !== '') throw new ProblemError('malformed-request', `${unknown}${similar}`);
    return `${unknown}, so this silence mutes nothing yet. "starling checks" lists the checks.`;
  }
  const problem = `No rule or cause is named "${name}"`;
  if (/[,|*]/.test(name))
    throw new ProblemError('malformed-request', `${problem}. A silence takes one name: add a silence for each rule.`);
  const suggestion = suggestName(name.toLowerCase().replaceAll(/[_ ]/g, '-'), knownNames);
  if (suggestion !== '') throw new ProblemError('malformed-request', `${problem}${suggestion}`);
  return `${problem}, so this silence mutes nothing yet. "starling rules" lists the rules.`;
}
