/** The conditions that nodes report of their machines, as findings. */
import type { ConditionInfo, NodeStatus } from '@starling/contract';
import type { FinderView, FindingDraft } from '../finder.js';
import { ruleOf } from './overflow.js';

export function conditionFindings({ asOf, nodes }: FinderView): FindingDraft[] {
  // What a node published before it failed is no longer true.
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
      };
    }),
  );
}

/** `since`, corrected by the clock offset of its node. Unchanged if the result is no valid date: a node can send any time. */
function correctedTime({ since }: Pick<ConditionInfo, 'since'>, { clockOffsetSeconds = 0 }: NodeStatus): string {
  if (clockOffsetSeconds === 0) return since;
  const time = new Date(Date.parse(since) - clockOffsetSeconds * 1_000);
  return Number.isNaN(time.getTime()) ? since : time.toISOString();
}
