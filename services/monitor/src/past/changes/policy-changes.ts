/** Remembers which rules and checks the latest policy has changed, since the policy can concern only their findings. */
import { isDeepStrictEqual } from 'node:util';
import { factsOf, type Finding, startMsOf } from '@starling/monitor/api';
import { findingKinds } from '../../core/findings/finding-kinds.ts';
import type { PolicyInForce } from '../../core/policy/policy.ts';
import type { PolicyChanges } from './relevance.ts';

interface PolicyWatch {
  update(): void;
  readonly has: PolicyChanges;
  /** Returns true if a user's new rule has fired at its first evaluation. The state may then be much older than the finding. */
  isOfNewRule(finding: Finding, overSeconds: number): boolean;
}

/** The nodes get a policy, and measure the series of its rules, within this time of each other. */
const spreadMs = 30_000;

/** A policy that was in force when the node started has changed nothing that this node knows of. */
export function watchPolicyChanges(policy: () => PolicyInForce | null, nowMs: () => number = () => 0): PolicyWatch {
  let current = policy();
  let previous = current;
  let changedAtMs = 0;
  const update = (): void => {
    const next = policy();
    if (next?.version !== current?.version) {
      previous = current;
      changedAtMs = nowMs();
    }
    current = next;
  };
  const isCreated = ({ cause }: Finding): boolean => {
    const isIn = (given: PolicyInForce | null): boolean => given?.rules.some(({ name }) => name === cause) === true;
    return !findingKinds.has(cause) && isIn(current) && !isIn(previous);
  };
  return {
    update,
    isOfNewRule: (finding, overSeconds): boolean => {
      update();
      const delayMs = startMsOf(finding) - changedAtMs;
      const isPrompt = delayMs >= -spreadMs && delayMs <= 1_000 * overSeconds + spreadMs;
      return isPrompt && isCreated(finding);
    },
    has: (version, finding): boolean => {
      update();
      // A new rule only reveals a state, so its creation explains nothing.
      if (isCreated(finding)) return false;
      const definitionIn = (given: PolicyInForce | null): unknown => [
        given?.checks.find(({ name }) => name === factsOf(finding).check)?.id,
        given?.rules.filter(({ name }) => name === finding.cause).map(({ on, change }) => [on, valuesOf(change)]) ?? [],
      ];
      return version === current?.version && !isDeepStrictEqual(definitionIn(previous), definitionIn(current));
    },
  };
}

/** Returns the values of a part of the policy without their positions, which differ after any edit above them. */
function valuesOf({ value, children }: PolicyInForce['rules'][number]['change']): unknown {
  return children?.map(valuesOf) ?? value;
}
