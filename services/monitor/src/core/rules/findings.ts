/** Converts the conditions that each node publishes about its own machine to findings. */
import { type NodeStatus, printable } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import { factsOf, type Statement, withRemark } from '@starling/monitor/api';
import { factsInCondition } from '../../records/earlier-texts.ts';
import { kindOf } from '../findings/finding-kinds.ts';
import type { FinderView, FindingDraft } from '../findings/finder.ts';
import { type ConditionFacts, conditionFactsKind, namedFactsOf } from './facts.ts';
import { ruleOf } from './overflow.ts';
import type { NamedFacts } from '@starling/telemetry/records';
import { quietOf } from '../findings/quiet.ts';

/** The published conditions of one member. */
export interface ConditionSource {
  readonly subject: NodeId;
  /** The node that has evaluated the rules, and whose clock has given the times. */
  readonly reporter: NodeId;
  readonly conditions: NonNullable<NodeStatus['conditions']>;
  readonly facts: readonly ConditionFacts[] | undefined;
}

/** The conditions about whole services have findings of their own (services/findings.ts). */
export function conditionFindings(view: FinderView): FindingDraft[] {
  // Ignore nodes that are not alive, because their last published conditions may be outdated.
  const alive = view.nodes.filter(({ state }) => state === 'alive');
  return conditionsOfMachines(alive, view).filter((draft) => factsOf(draft).ofService === undefined);
}

export function conditionsOfMachines(machines: readonly NodeStatus[], view: FinderView): FindingDraft[] {
  return machines.flatMap(({ id, conditions }) => {
    if (conditions === undefined) return [];
    const facts = view.record(conditionFactsKind, id);
    return findingsOfConditions({ subject: id, reporter: id, conditions, facts }, view);
  });
}

export function findingsOfConditions(
  { subject, reporter, conditions, facts: published }: ConditionSource,
  { localTime, nameOf }: FinderView,
): FindingDraft[] {
  return conditions.map(({ id, severity, text, since, ...figures }) => {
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
      ...serviceEvidenceOf(named),
      ...(ending !== undefined && { ending: printable(ending) }),
    };
    const cause = ruleOf({ id });
    const sinceMs = localTime(reporter, Date.parse(since));
    return {
      subject,
      id,
      cause,
      severity,
      text,
      statement: statementOfRule(cause, nameOf(subject), named, figures.value),
      since: Number.isNaN(sinceMs) ? null : new Date(sinceMs).toISOString(),
      evidence,
      isCondition: true,
      ...quietOf(kindOf(cause)),
    };
  });
}

function serviceEvidenceOf(named: NamedFacts): NamedFacts {
  const names = named['ofService'] === undefined ? [] : ['ofService', 'filter', 'quantile', 'share', 'combine'];
  return Object.fromEntries(
    names.flatMap((name) => (named[name] === undefined ? [] : [[name, printable(named[name])]])),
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
