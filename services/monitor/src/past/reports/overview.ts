/** The four rows of a report, which are the rows of the incident's messages. */
import {
  type Finding,
  type FirstCommand,
  type Harm,
  type IncidentRow,
  type Lead,
  rowsOfIncident,
} from '@starling/monitor/api';
import { isWitnessedCause } from '../../core/causes/leads.ts';
import type { ReportEntry } from './entries.ts';

export interface OverviewFacts {
  readonly title: string;
  readonly finding: Finding;
  /** The entry that says best what visitors have suffered. The finding itself forgets a harm that has ended. */
  readonly harmed: ReportEntry | undefined;
  readonly leads: readonly Lead[];
  /** The names that have a row on the time axis, and so are more than at risk. */
  readonly shownNames: ReadonlySet<string>;
  readonly firstCommand: FirstCommand | null;
  readonly isOpen: boolean;
}

export function overviewOf(facts: OverviewFacts): IncidentRow[] {
  const { title, finding, harmed, leads, shownNames, firstCommand, isOpen } = facts;
  const harm = finding.harm ?? harmOf(harmed, finding);
  const shown: Finding = {
    ...finding,
    ...(harm && { harm }),
    ...(leads.length > 0 && { leads: [...leads] }),
    atRisk: finding.atRisk?.filter((name) => !shownNames.has(name)) ?? [],
    // The chain and the evidence of the report show the examination.
    examined: [],
  };
  const rows = rowsOfIncident([shown], { title, firstCommand, maxLeads: leads.length });
  // After the end, a way back would undo whatever has been deployed since.
  return rows.filter(({ type, command = '' }) => isOpen || type !== 'run' || command === firstCommand?.command);
}

function harmOf(harmed: ReportEntry | undefined, cause: Finding): Harm | undefined {
  if (harmed === undefined || harmed.finding.key === cause.key) return undefined;
  const { key, node, name, text, statement, since, certainty = 'certain' } = harmed.finding;
  const link = !isWitnessedCause(cause) ? 'lead' : certainty === 'certain' ? 'cause' : 'probable-cause';
  return { key, node, name, text, ...(statement && { statement }), since, link };
}
