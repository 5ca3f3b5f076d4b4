/** Converts between the fields of a rule and what a person sees and types. */
import {
  formatMetric,
  formatRoundSpan,
  isRatio,
  type ListedSeriesMetric,
  patternsOf,
  percentileName,
  printedUnit,
  readFilter,
  replicaLabel,
  replicaNumberLabel,
  type SeriesMetricInfo,
  type SeriesResponse,
  splitMetricId,
  withoutTag,
} from '@starling/contract';
import type { RuleFields, RuleSetting } from '@starling/monitor/api';
import { isShare, rangeOf, type Rule } from '@starling/monitor/ui';
import { isBuiltIn } from '../../domain/series-question.ts';

/** The unit of a field for a threshold. The typed number times `factor` is the threshold. */
export interface Scale {
  readonly factor: number;
  readonly label: string;
}

/** What a chart asks for, as the parameters of `GET /v1/series/values`. */
export interface AlertQuestion {
  readonly metric: string;
  readonly filter?: string | undefined;
  readonly node?: string | undefined;
  /** One or more quantiles, separated by commas. */
  readonly quantile?: string | undefined;
  readonly share?: string | undefined;
}

/** What a rule computes from all selected series of a service. */
export type ServiceMeasure =
  | { readonly kind: 'quantile'; readonly quantiles: readonly number[] }
  | { readonly kind: 'share'; readonly share: string }
  | { readonly kind: 'sum' };

export interface AlertChoice {
  readonly direction: 'above' | 'below';
  readonly threshold: number;
  readonly overMinutes: number;
  readonly isCritical: boolean;
  /** The chosen quantile, if the chart has any. */
  readonly quantile?: number | undefined;
}

/** What a person has typed into the form. The draft outlasts a change of the chart's range. */
export interface AlertDraft extends Omit<AlertChoice, 'threshold'> {
  /** Names what the chart draws, because a threshold for a quantile does not fit a share. */
  readonly subject: string;
  readonly typed: number | '';
  readonly scale: Scale;
}

const bytePrefixes = ['', 'Ki', 'Mi', 'Gi', 'Ti'];

/** @param typical a value of the metric, which decides between prefixes such as MiB and GiB */
export function scaleOf(name: string, unit: string, typical: number): Scale {
  const label = printedUnit(unit, name);
  if (label.startsWith('%') && unit !== '%') return { factor: 0.01, label };
  if (unit === 's' && Math.abs(typical) < 1) return { factor: 0.001, label: 'ms' };
  if (!/^By(?:\/|$)/.test(unit)) return { factor: 1, label };
  const power = Math.min(bytePrefixes.length - 1, Math.floor(Math.log2(Math.max(1, Math.abs(typical))) / 10));
  return { factor: 1_024 ** power, label: `${bytePrefixes[power]}${label}` };
}

/** Both conversions round, so that 7 % becomes 0.07 and not 0.07000000000000001. */
export function thresholdOf(typed: number, { factor }: Scale): number {
  return Number((typed * factor).toPrecision(14));
}

export function typedOf(threshold: number, { factor }: Scale): number {
  return Number((threshold / factor).toPrecision(6));
}

export function directionOf({ above }: RuleSetting): AlertChoice['direction'] {
  return above === undefined ? 'below' : 'above';
}

/** Says in the unit of the field why a rule would never or always fire. Returns an empty text for a possible threshold. */
export function describeImpossible(
  {
    metric,
    measure,
    share,
  }: { readonly metric: string; readonly measure?: string | undefined; readonly share?: string | undefined },
  direction: AlertChoice['direction'],
  typed: number,
  scale: Scale,
): string {
  const threshold = thresholdOf(typed, scale);
  const rule = { metric, measure } as Rule;
  const range = share ? { min: 0, max: 1 } : rangeOf(rule);
  const max = threshold > 1 && isShare(rule, threshold) ? 1 : range.max;
  const min = measure === undefined && /^(?:[KMGT]i)?B$/.test(scale.label) ? 0 : range.min;
  const describe = (side: string, bound: number, outcome: string): string =>
    `No value is ${side} ${`${typedOf(bound, scale)} ${scale.label}`.trim()}, so the rule would ${outcome} fire.`;
  if (direction === 'above' && threshold >= max) return describe('above', max, 'never');
  if (direction === 'below' && threshold <= min) return describe('below', min, 'never');
  if (threshold < min) return describe('below', min, 'always');
  return threshold > max ? describe('above', max, 'always') : '';
}

/** Proposes a threshold that the largest value so far stays below. A metric such as `up` fires when it falls. */
export function proposeThreshold(
  { name, unit }: SeriesMetricInfo,
  peak: number,
): { readonly direction: AlertChoice['direction']; readonly typed: number; readonly scale: Scale } {
  const scale = scaleOf(name, unit, 1.25 * peak);
  if (/(?:^|[._])up$/.test(name)) return { direction: 'below', typed: 0.5, scale };
  const typed = peak > 0 ? Number(((1.25 * peak) / scale.factor).toPrecision(2)) : 1;
  return { direction: 'above', typed: isRatio(name, unit) ? Math.min(95, typed) : typed, scale };
}

/** Returns the labels that a question selects, as the `where` of a rule. */
export function whereOf({ metric, filter = '' }: AlertQuestion): Record<string, string[]> {
  const conditions = [splitMetricId(metric).filter, filter].map(readFilter);
  return patternsOf(
    conditions
      .flatMap((read) => (read.ok ? read.value : []))
      .filter(({ label }) => label !== replicaNumberLabel)
      // With the tag of a masked label, the rule would watch only one machine.
      .map((condition) => ({ ...condition, value: withoutTag(condition.value) })),
  );
}

/** Returns what the rule for a chart computes from a whole service, or null if that rule evaluates each series alone. */
export function serviceMeasureOf(
  { metric, quantile, share }: AlertQuestion,
  response: SeriesResponse,
): ServiceMeasure | null {
  if (quantile) return { kind: 'quantile', quantiles: quantile.split(',').map(Number) };
  if (share) return { kind: 'share', share };
  // The rate of a histogram is answered under the name of its count.
  const isHistogram = response.metric.name === `${metric}_count`;
  const isCounter = response.metric.unit.endsWith('/s') && response.metric.combine === 'sum' && !isBuiltIn(metric);
  const isTotal = ['service', 'none'].includes(response.by) && response.lines.some(({ series }) => series > 1);
  return isHistogram || (isCounter && isTotal) ? { kind: 'sum' } : null;
}

/** Returns the fields that make a rule evaluate a whole service. */
function measureFieldsOf(measure: ServiceMeasure, quantile: number | undefined): RuleFields {
  if (measure.kind === 'share') return { share: whereOf({ metric: '', filter: measure.share }) };
  return measure.kind === 'sum' ? { sum: true } : { quantile: quantile ?? Math.max(...measure.quantiles) };
}

function thresholdFieldsOf({ direction, threshold, overMinutes, isCritical }: AlertChoice): RuleFields {
  return {
    ...(direction === 'above' ? { above: threshold } : { below: threshold }),
    ...(isCritical && { critical: threshold }),
    ...(overMinutes > 0 && { over: `${overMinutes}m` }),
  };
}

/** Returns a rule without a text, because its default text names the service. */
export function serviceRuleFieldsOf(
  question: AlertQuestion,
  measure: ServiceMeasure,
  machines: readonly string[],
  choice: AlertChoice,
): RuleFields {
  const where = whereOf(question);
  return {
    metric: question.metric,
    ...measureFieldsOf(measure, choice.quantile),
    ...(Object.keys(where).length > 0 && { where }),
    ...(machines.length > 0 && { on: { name: [...machines] } }),
    ...thresholdFieldsOf(choice),
  };
}

/** @param labels the labels that all selected series have, which the message then names */
export function ruleFieldsOf(
  { name, title }: SeriesMetricInfo,
  selection: {
    readonly where: Record<string, string[]>;
    readonly machines: readonly string[];
    readonly labels: readonly string[];
  },
  choice: AlertChoice,
): RuleFields {
  const { machines } = selection;
  // Each pod has its own CPU and memory, but the replicas of an application may all report one shared queue.
  const namesReplica = name.startsWith('starling.service.') && selection.labels.includes('service');
  const where = namesReplica ? { ...selection.where, [replicaLabel]: ['*'] } : selection.where;
  const labels = selection.labels.flatMap((label) =>
    label === replicaNumberLabel ? [] : label === 'service' && namesReplica ? replicaLabel : label,
  );
  const subject = labels.length === 0 ? title : `${title}: ${labels.map((label) => `{${label}}`).join(' ')}`;
  return {
    metric: name,
    ...(Object.keys(where).length > 0 && { where }),
    ...(machines.length > 0 && { on: { name: [...machines] } }),
    ...thresholdFieldsOf(choice),
    // Services, sites and disks come and go. A custom metric has no dot, and its silence must be reported.
    ...(name.includes('.') && { optional: true }),
    text: `${subject} is at {value}`,
  };
}

/** Returns the name by which the thresholds of a rule are formatted. A share is a percentage, whatever its metric is. */
export function quantityNameOf({ metric = '', share }: RuleSetting): string {
  return share === undefined ? metric : 'ratio';
}

/** Returns `p99`, `share of status=5*` or `sum` for a rule that evaluates a whole service, and otherwise an empty text. */
function describeMeasure({ quantile, share, sum }: RuleSetting): string {
  if (quantile !== undefined) return percentileName(quantile);
  if (share !== undefined) return `share of ${share}`;
  return sum === true ? 'sum' : '';
}

/** @param listed the metric as the charts know it, if a machine has the metric */
export function unitOfRule(
  { metric = '', measure, share, sum }: RuleSetting,
  listed: Pick<ListedSeriesMetric, 'unit' | 'isHistogram'> | undefined,
): string {
  if (measure === 'age') return 's';
  if (share !== undefined) return '1';
  if (sum === true && listed?.isHistogram === true) return '1/s';
  const unit = listed?.unit ?? (metric === 'hw.temperature' ? 'Cel' : '1');
  return measure === 'increase' ? unit.replace(/\/s$/, '') : unit;
}

/** Returns words such as `above 90 %, critical above 97 %, over 5 min`. */
export function describeThresholds(rule: RuleSetting, unit: string): string {
  if (rule.state === 'off') return 'switched off in the policy';
  if (rule.state === 'varied') return 'has several entries in the policy';
  const { above, below, critical, overSeconds } = rule;
  const describe = (value: number | undefined): string => {
    const quantity = formatMetric(value, unit, quantityNameOf(rule));
    const number = quantity.number.replace(/(\.\d*[1-9])0+$|\.0+$/, '$1');
    return `${above === undefined ? 'below' : 'above'} ${number} ${quantity.unit}`.trim();
  };
  return [
    `${describeMeasure(rule)} ${describe(above ?? below)}`.trim(),
    ...(critical === undefined ? [] : [`critical ${describe(critical)}`]),
    ...(overSeconds === undefined ? [] : [`over ${formatRoundSpan(overSeconds)}`]),
  ].join(', ');
}
