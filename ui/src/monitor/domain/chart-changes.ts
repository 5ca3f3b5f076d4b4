/** Selects the changes that a chart marks: the changes of the services, sites or machines that it draws. */
import { printable, type SeriesResponse } from '@starling/contract';
import type { Change } from '@starling/monitor/api';
import { parseSubject, serviceNameOf, subjectId } from '@starling/monitor/ui';
import type { PlotTick } from '../../domain/chart-content.ts';
import { type SeriesQuestion, valuesInFilter } from '../../domain/series-question.ts';

export function describeChange({ name, text }: Change, isSingleMachine: boolean): string {
  return printable(name === '' || isSingleMachine ? text : `${name}: ${text}`);
}

/** Returns the changes as markers, oldest first. */
export function ticksOf(changes: readonly Change[], isSingleMachine = false): PlotTick[] {
  return changes
    .map((change) => ({ atMs: Date.parse(change.time), text: describeChange(change, isSingleMachine) }))
    .sort((a, b) => a.atMs - b.atMs);
}

/** Returns the subject whose changes the node selects for a chart of sites or checks, or null for any other chart. */
export function siteOfChart({ by, filter }: SeriesQuestion): string | null {
  const [name, ...others] = ['check', 'site'].flatMap((label) => valuesInFilter(filter, label));
  if (name === undefined && by !== 'check' && by !== 'site') return null;
  return subjectId('check', '', others.length === 0 ? name : '');
}

export function changesOfChart(
  changes: readonly Change[],
  { by, filter, node }: SeriesQuestion,
  { lines }: SeriesResponse,
): Change[] {
  const services = new Set(by === 'service' ? lines.map(({ name }) => name) : valuesInFilter(filter, 'service'));
  const machines = new Set(by === 'machine' ? lines.map((line) => line.node) : []);
  const isOnMachine = (change: Change): boolean =>
    machines.has(change.node) || (node === '' ? by !== 'machine' : [change.node, change.name].includes(node));
  return changes.filter((change) => {
    const { owners = [] } = change;
    if (change.node !== '' && !isOnMachine(change)) return false;
    if (change.type === 'mark') return true;
    if (services.size > 0) return owners.some((owner) => services.has(serviceNameOf(parseSubject(owner).name)));
    // The restarts of all services of a network would cover the chart, so only the chart of one machine has them.
    return change.node !== '' && (owners.length === 0 || node !== '' || machines.size === 1);
  });
}
