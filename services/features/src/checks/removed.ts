import type { Finding } from '@starling/contract';

type CheckNames = { readonly checks: readonly { readonly name: string }[] };

/** Returns true for a finding about a check that the policy no longer has. Such a finding ends, but is not resolved. */
export function isOfRemovedCheck({ cause, evidence }: Finding, policy: CheckNames | null): boolean {
  const name = cause.startsWith('check-') ? evidence['check'] : undefined;
  return name !== undefined && policy?.checks.some((check) => check.name === name) !== true;
}
