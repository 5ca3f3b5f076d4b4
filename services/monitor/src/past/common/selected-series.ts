/** Selects the series of services and of rules, so that the page of a service and the report of an incident draw the same lines. */
import { filterOf, printable, readFilter, replicaLabel, replicaNumberLabel, splitMetricId } from '@starling/contract';
import { factsOf, type Finding, type SelectedSeries } from '@starling/monitor/api';
import { serviceNameOf } from '../../machine/unit-names.ts';
import { parseSubject, type SubjectId } from '../../core/causes/subject.ts';

/** A question has room for a few names. */
const maxNames = 8;

export function probeSeriesOf(checks: readonly string[]): [duration: SelectedSeries, passes: SelectedSeries] {
  // The lines of a single check are the machines that probe it.
  const lines = { by: checks.length === 1 ? 'machine' : 'check', filter: filterOf('check', checks), node: '' };
  return [
    { title: 'Response time', metric: 'starling.check.duration', ...lines },
    { title: 'Passed probes', metric: 'starling.check.up', ...lines },
  ];
}

/** Returns the values of the label `service` for these subjects, and their machine if they share one. */
export function servicesAmong(ids: readonly SubjectId[]): { readonly services: string[]; readonly node: string } {
  const running = ids.map(parseSubject).filter(({ type, name }) => ['unit', 'workload'].includes(type) && name !== '');
  const [node = '', ...otherNodes] = new Set(running.map((subject) => subject.node));
  const services = [...new Set(running.map(({ name }) => serviceNameOf(name)))].slice(0, maxNames);
  return { services, node: otherNodes.length === 0 ? node : '' };
}

export function usageSeriesOf(ids: readonly SubjectId[]): SelectedSeries[] {
  const { services, node } = servicesAmong(ids);
  if (services.length === 0) return [];
  const lines = { by: 'service', filter: filterOf('service', services), node };
  return [
    { title: 'CPU', metric: 'starling.service.cpu.time', ...lines },
    { title: 'Memory', metric: 'starling.service.memory.usage', ...lines },
  ];
}

/** Returns the service whose series has made a rule fire. */
export function serviceOfRule(finding: Finding): string | undefined {
  return evaluatedSeriesOf(finding).labels.get('service');
}

/** Returns the series that has made a rule fire, if that series belongs to a service or a site. */
export function ruleSeriesOf(finding: Finding): SelectedSeries | undefined {
  const { metric, labels } = evaluatedSeriesOf(finding);
  if (factsOf(finding).ofService !== undefined) return wholeServiceSeriesOf(metric, finding);
  if (!labels.has('service') && !labels.has('site')) return undefined;
  const by = labels.has('service') ? 'labels' : 'site';
  // The threshold applies to each replica, and the stored series have the number of a replica instead of its name.
  labels.delete(replicaLabel);
  labels.delete(replicaNumberLabel);
  const filter = [...labels].map(([label, value]) => filterOf(label, [value])).join(',');
  const { threshold, thresholdOf } = factsOf(finding);
  // The chart of a counter shows a rate, which the threshold of an increase does not fit.
  const hasLimit = threshold !== undefined && thresholdOf !== 'increase';
  return { title: printable(metric), metric, by, filter, node: finding.node, ...(hasLimit && { threshold }) };
}

function wholeServiceSeriesOf(metric: string, finding: Finding): SelectedSeries | undefined {
  const { filter, quantile, share, combine, threshold } = factsOf(finding);
  if (filter === undefined) return undefined;
  const question = { ...(quantile && { quantile }), ...(share && { share }), ...(combine === 'sum' && { combine }) };
  return {
    title: printable(metric),
    metric,
    by: 'service',
    filter,
    node: '',
    ...question,
    ...(threshold !== undefined && { threshold }),
  };
}

function evaluatedSeriesOf(finding: Finding): { readonly metric: string; readonly labels: Map<string, string> } {
  const { name, filter } = splitMetricId(String(factsOf(finding).metric ?? ''));
  // The other built-in metrics with the label `service` are flags of default rules.
  const isFlag = /^(?:starling|system)\.(?!(?:service|check|site)\.)/.test(name);
  const read = readFilter(isFlag ? '' : filter);
  return { metric: name, labels: new Map(read.ok ? read.value.map(({ label, value }) => [label, value]) : []) };
}
