/** Converts the alerts that each node publishes about its own machine (its conditions) to findings. */
import type { ConditionInfo, NodeStatus } from '@starling/contract';
import { causeOf } from '../../causes.js';
import type { FinderView, FindingDraft } from '../../finder.js';
import { ruleOf } from './overflow.js';

export function conditionFindings({ asOf, nodes }: FinderView): FindingDraft[] {
  // Ignore nodes that are not alive, because their last published alerts may be outdated.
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
        // Correct the start time for the other node's clock offset. This node's own alerts need no correction.
        since: node.id === asOf.node ? since : correctedTime({ since }, node),
        evidence,
        isCondition: true,
        isQuiet: causeOf(cause).isQuiet === true,
      };
    }),
  );
}

/**
 * Converts an alert's start time from the clock of the alert's node to this node's clock. The other node may have sent
 * an extreme time. If the conversion gives an invalid date, the original time is returned.
 */
function correctedTime({ since }: Pick<ConditionInfo, 'since'>, { clockOffsetSeconds = 0 }: NodeStatus): string {
  if (clockOffsetSeconds === 0) return since;
  const time = new Date(Date.parse(since) - clockOffsetSeconds * 1_000);
  return Number.isNaN(time.getTime()) ? since : time.toISOString();
}
