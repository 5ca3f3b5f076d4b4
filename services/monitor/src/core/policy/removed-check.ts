import { factsOf, type Finding } from '@starling/monitor/api';
import { kindOf } from '../findings/finding-kinds.ts';

interface CheckNames {
  readonly checks: readonly { readonly name: string }[];
  readonly entrances?: ReadonlySet<string> | undefined;
}

/** Returns the checks of the policy and the entrances, or undefined if the node has no feature for policies. */
export function watchedChecksOf(
  policy: CheckNames | null | undefined,
  entrances: ReadonlySet<string> | undefined,
): CheckNames | undefined {
  if (policy === undefined) return undefined;
  return { checks: policy?.checks ?? [], entrances };
}

/**
 * Returns true for a finding about a check that was removed from the policy, or about an entrance that is gone. Such a finding must not be announced as
 * resolved, since the service may still be down.
 */
export function isOfRemovedCheck(finding: Finding, policy: CheckNames | null): boolean {
  const name = kindOf(finding.cause).endsWithCheck === true ? factsOf(finding).check : undefined;
  if (name === undefined || policy?.entrances?.has(name) === true) return false;
  return policy?.checks.some((check) => check.name === name) !== true;
}
