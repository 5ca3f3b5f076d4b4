/** The ways to draw one metric on the page "Metrics": its percentiles, its rate, or the share of some of its events. */
import { filterOf, type ListedSeriesMetric, percentileName, printable } from '@starling/contract';
import { errorShareOf } from './request-charts.ts';
import { isBuiltIn, type SeriesQuestion, usualQuantiles } from './series-question.ts';

export interface MeasureChoice {
  readonly value: string;
  readonly text: string;
  /** What this choice changes in the question. */
  readonly fields: Pick<SeriesQuestion, 'quantile' | 'share'> & { readonly by?: string };
}

const offeredQuantiles = [usualQuantiles, '0.5', '0.9', '0.95', '0.99', '0.999'];
/** The values of a label with more values would crowd the menu. The address of the page can name any share. */
const maxValuesOfLabel = 12;

/** The choice of the present question is always among the results. */
export function measureChoicesOf(metric: ListedSeriesMetric | undefined, present: SeriesQuestion): MeasureChoice[] {
  const quantiles = new Set([...(metric?.isHistogram === true ? offeredQuantiles : []), present.quantile]);
  const errors = (metric && errorShareOf(metric)) ?? '';
  const shares = new Set([
    ...(metric !== undefined && countsEvents(metric) ? [errors, ...sharesOf(metric)] : []),
    present.share,
  ]);
  quantiles.delete('');
  shares.delete('');
  return [
    ...Array.from(quantiles, quantileChoiceOf),
    { value: 'rate', text: 'rate', fields: { quantile: '', share: '' } },
    ...Array.from(shares, (share) => ({
      value: `share ${share}`,
      text: share === errors ? 'share of errors' : printable(`share of ${share}`),
      fields: { quantile: '', share },
    })),
  ];
}

function quantileChoiceOf(quantile: string): MeasureChoice {
  return {
    value: `quantile ${quantile}`,
    text: quantile.split(',').map(Number).map(percentileName).join(', '),
    fields: { quantile, share: '', ...(quantile === usualQuantiles && { by: 'none' }) },
  };
}

function countsEvents({ name, unit, isHistogram }: ListedSeriesMetric): boolean {
  return isHistogram === true || (unit.endsWith('/s') && !isBuiltIn(name));
}

function sharesOf({ labels }: ListedSeriesMetric): string[] {
  return labels
    .filter(({ name, values }) => name !== 'service' && values.length > 1 && values.length <= maxValuesOfLabel)
    .flatMap(({ name, values }) => values.map((value) => filterOf(name, [value])));
}
