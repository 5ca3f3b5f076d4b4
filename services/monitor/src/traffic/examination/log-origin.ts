/** Notes in a finding where its quoted line was read, so that the first command can show that line. */
import { printable } from '@starling/contract';
import { type ExaminedService, factsOf, type Finding } from '@starling/monitor/api';
import type { Graph } from '../../core/causes/graph.ts';
import type { FinderView } from '../../core/findings/finder.ts';
import { reportOf } from './services.ts';

/** The quoted line is usually the cause's own. If a silent server fails its clients, the line is from a client's log. */
export function withLogOrigin(finding: Finding, graph: Graph, view: FinderView): Finding {
  const { examined = [] } = finding;
  const cause = examined.find(({ role }) => role === 'cause');
  const line = factsOf(finding).line ?? cause?.lines[0];
  const quotes = (service?: ExaminedService): boolean => line !== undefined && service?.lines[0] === line;
  const writer = quotes(cause) ? cause : examined.find(quotes);
  const report = writer === undefined ? undefined : reportOf(writer.about, graph, view);
  if (writer === undefined || report === undefined) return finding;
  const origin = {
    ...(report.logSource !== undefined && { logSource: printable(report.logSource) }),
    ...(writer !== cause && { logUnit: printable(report.unit), logMachine: writer.machine }),
  };
  return { ...finding, evidence: { ...finding.evidence, ...origin } };
}
