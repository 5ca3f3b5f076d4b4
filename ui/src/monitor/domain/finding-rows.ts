/**
 * Arranges findings in the rows of the list "Needs attention". The findings of one machine stand together, and a cause that
 * many machines share has a single row.
 */
import { groupBy } from '@starling/contract';
import { type Finding, groupByCause, groupByIncident, isLossOfAllSenders } from '@starling/monitor/api';

export interface FindingRow {
  /** `machine`: the findings belong to one machine. `cause`: the findings are all the findings of their cause. */
  readonly type: 'machine' | 'cause';
  readonly findings: readonly [Finding, ...Finding[]];
  /** The victims, if the row is the cause of an incident. */
  readonly affected?: readonly Finding[];
}

/** From this number of machines on, a cause is more likely one fault than a fault of each machine. */
const minSharedNodes = 3;
/** A machine may have hundreds of full volumes. Beyond this number of rows, the last row stands for the rest. */
const maxRowsOfCause = 3;

/** The findings come worst first. The result has a row for each incident with victims, then lone alarms, then notes. */
export function findingRowsOf(findings: readonly Finding[]): FindingRow[] {
  const incidents = groupByIncident(findings);
  return [false, true].flatMap((isQuiet) => {
    const part = incidents.filter((incident) => incident.isQuiet === isQuiet);
    const withVictims = part
      .filter(({ affected }) => affected.length > 0)
      .map(({ cause, affected }): FindingRow => ({ type: 'machine', findings: [cause], affected }));
    const lone = part.flatMap(({ cause, affected }) => (affected.length > 0 ? [] : cause));
    const withLeads = lone.filter(hasOwnLead).map((finding): FindingRow => ({ type: 'machine', findings: [finding] }));
    const others = lone.filter((finding) => !hasOwnLead(finding) && !isLossOfAllSenders(finding));
    return [
      ...rowsOfLoneFindings(lone.filter(isLossOfAllSenders)),
      ...withVictims,
      ...withLeads,
      ...rowsOfLoneFindings(others),
    ];
  });
}

/** A row that several sites share would hide the lead of each site, such as its rollout. */
function hasOwnLead({ node, leads = [] }: Finding): boolean {
  return node === '' && leads.length > 0;
}

function rowsOfLoneFindings(findings: readonly Finding[]): FindingRow[] {
  const sharedCauses = new Map(
    groupByCause(findings)
      .filter(
        (group) =>
          group.some(({ node }) => node === '') || new Set(group.map(({ node }) => node)).size >= minSharedNodes,
      )
      .map((group) => [group[0].cause, group]),
  );
  const blocks = groupBy(findings, ({ cause, node }) =>
    sharedCauses.has(cause) ? `cause ${cause}` : `machine ${node}`,
  );
  return [...blocks.values()].flatMap((block): FindingRow[] => {
    const shared = sharedCauses.get(block[0].cause);
    return shared === undefined ? rowsOfMachine(block) : [{ type: 'cause', findings: shared }];
  });
}

function rowsOfMachine(findings: readonly Finding[]): FindingRow[] {
  return groupByCause(findings)
    .flatMap((group) =>
      group
        .slice(0, maxRowsOfCause)
        .map((finding, i): FindingRow['findings'] => [
          finding,
          ...(i === maxRowsOfCause - 1 ? group.slice(i + 1) : []),
        ]),
    )
    .map((row) => ({ type: 'machine', findings: row }));
}
