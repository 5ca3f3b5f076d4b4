/** Converts the conditions that each node publishes about its own machine to findings. */
import { printable, type Statement, withRemark } from '@starling/contract';
import { factsInCondition } from '../../records/earlier-texts.js';
import { kindOf } from '../findings/finding-kinds.js';
import type { FinderView, FindingDraft } from '../findings/finder.js';
import { conditionFactsKind, namedFactsOf } from './facts.js';
import { ruleOf } from './overflow.js';
import type { NamedFacts } from '@starling/telemetry/records/conditions';
import { quietOf } from '../findings/quiet.js';

export function conditionFindings({ nodes, localTime, record, nameOf }: FinderView): FindingDraft[] {
  // Ignore nodes that are not alive, because their last published conditions may be outdated.
  const alive = nodes.filter(({ state, conditions }) => state === 'alive' && conditions !== undefined);
  return alive.flatMap((node) =>
    (node.conditions ?? []).map(({ id, severity, text, since, ...figures }) => {
      const published = record(conditionFactsKind, node.id);
      const facts = published?.find((one) => one.id === id);
      const { isTimeout = false, culprit = '' } = published === undefined ? factsInCondition(text) : (facts ?? {});
      const named = namedFactsOf(published, id);
      const { portFault, ending, thresholdText, thresholdOf } = named;
      const evidence = {
        ...figures,
        ...(isTimeout && { failure: 'timeout' }),
        ...(culprit !== '' && { culprit: printable(culprit) }),
        ...(portFault !== undefined && { portFault: printable(portFault) }),
        ...(thresholdText !== undefined && { thresholdText: printable(thresholdText) }),
        ...(thresholdOf === 'increase' && { thresholdOf }),
        ...(ending !== undefined && { ending: printable(ending) }),
      };
      const cause = ruleOf({ id });
      const sinceMs = localTime(node.id, Date.parse(since));
      return {
        subject: node.id,
        id,
        cause,
        severity,
        text,
        statement: statementOfRule(cause, nameOf(node.id), named, figures.value),
        since: Number.isNaN(sinceMs) ? null : new Date(sinceMs).toISOString(),
        evidence,
        isCondition: true,
        ...quietOf(kindOf(cause)),
      };
    }),
  );
}

/** Returns undefined for a user's rule, and for a condition whose machine has published no facts. */
export function statementOfRule(
  cause: string,
  machine: string,
  facts: NamedFacts,
  measured = 1,
): Statement | undefined {
  const { value, remark } = facts;
  const statement = value === undefined ? undefined : kindOf(cause).says?.({ ...facts, value, machine }, measured);
  return statement && withRemark(statement, remark);
}
