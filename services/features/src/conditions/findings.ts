/** The conditions that nodes report of their machines, as findings. */
import type { ConditionInfo, NodeStatus } from '@starling/contract';
import { causeOf } from '../causes.js';
import type { FinderView, FindingDraft } from '../finder.js';
import { ruleOf } from './overflow.js';

export function conditionFindings({ asOf, nodes }: FinderView): FindingDraft[] {
  // Ignore nodes that are not alive, because their last published conditions may be outdated.
  const alive = nodes.filter(({ state, conditions }) => state === 'alive' && conditions !== undefined);
  return alive.flatMap((node) =>
    (node.conditions ?? []).map(({ id, severity, text, since, ...evidence }) => {
      const cause = ruleOf({ id });
      return {
        subject: node.id,
        id,
        cause,
        severity,
        text,
        // The answering node reads its conditions and `asOf.time` from one clock, so they need no correction.
        since: node.id === asOf.node ? since : correctedTime({ since }, node),
        evidence,
        isCondition: true,
        isQuiet: causeOf(cause).isQuiet === true,
      };
    }),
  );
}

/**
 * Returns `since` corrected by the node's clock offset. A node can send any time, so `since` is returned unchanged if
 * the result is not a valid date.
 */
function correctedTime({ since }: Pick<ConditionInfo, 'since'>, { clockOffsetSeconds = 0 }: NodeStatus): string {
  if (clockOffsetSeconds === 0) return since;
  const time = new Date(Date.parse(since) - clockOffsetSeconds * 1_000);
  return Number.isNaN(time.getTime()) ? since : time.toISOString();
}
