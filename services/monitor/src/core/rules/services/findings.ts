/**
 * Makes one finding of the conditions that a rule has about one service, whichever nodes publish them. The key of the finding
 * names no node and no replica, so neither a rollout nor the death of a node ends the finding.
 */
import { isProgram, type NodeStatus, replicaOfProgram } from '@starling/contract';
import type { NodeId } from '@starling/gossip/format';
import { factsOf } from '@starling/monitor/api';
import { isPresent } from '@starling/telemetry/records';
import type { FinderView, FindingDraft } from '../../findings/finder.ts';
import { conditionsOfMachines, findingsOfConditions } from '../findings.ts';
import { serviceAdoptionsOf } from '../programs/adoptions.ts';
import { conditionsOf } from '../programs/findings.ts';

/** One node's condition, with the members whose numbers that node has counted. */
interface Report {
  readonly draft: FindingDraft;
  readonly members: readonly NodeId[];
}

export function serviceFindings(view: FinderView): FindingDraft[] {
  const reports = [...reportsOfPrograms(view), ...reportsOfMachines(view)];
  return Array.from(Map.groupBy(reports, ({ draft }) => draft.id).values(), merge);
}

function reportsOfPrograms(view: FinderView): Report[] {
  return [...serviceAdoptionsOf(view).values()].flatMap(({ node, entry }) => {
    const source = { subject: node.id, reporter: node.id, conditions: conditionsOf(entry), facts: entry.facts };
    return findingsOfConditions(source, view).map((draft) => {
      const isReplica = (member: NodeStatus): boolean =>
        isProgram(member) && isPresent(member) && replicaOfProgram(member).service === factsOf(draft).ofService;
      return { draft, members: view.nodes.filter(isReplica).map(({ id }) => id) };
    });
  });
}

function reportsOfMachines(view: FinderView): Report[] {
  const present = view.nodes.filter(isPresent);
  return conditionsOfMachines(present, view).flatMap((draft) => {
    if (factsOf(draft).ofService === undefined) return [];
    const machine = draft.subject as NodeId;
    const text = `${draft.text}, counting only the replicas on ${view.nameOf(machine)}`;
    return { draft: { ...draft, text }, members: [machine] };
  });
}

/** The worst report gives the words, and the oldest report gives the start. */
function merge(reports: readonly Report[]): FindingDraft {
  const excessOf = ({ evidence = {} }: FindingDraft): number =>
    Math.abs(Number(evidence['value']) - Number(evidence['threshold']));
  const rankOf = ({ severity }: FindingDraft): number => Number(severity === 'critical');
  const drafts = reports.map(({ draft }) => draft);
  const worst = drafts.reduce((a, b) => ((rankOf(b) - rankOf(a) || excessOf(b) - excessOf(a)) > 0 ? b : a));
  // A condition without a service warns that a rule exceeds the budget.
  const name = factsOf(worst).ofService ?? 'The policy';
  return {
    ...worst,
    subject: { type: 'network', nodes: reports.flatMap(({ members }) => members), name },
    since: drafts.flatMap(({ since }) => since ?? []).sort()[0],
  };
}
