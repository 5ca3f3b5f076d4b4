/** The state of the page in the query of its URL, so that a link shows the same view. */
import { defaultSort, isSortColumn, type Sort } from './node-rows.ts';
import { type ChartRange, chartRangeNames } from './series.ts';
import { type TimeSpan, timeSpanNames } from './time-axis.ts';
import type { Period } from './view-history.ts';
import type { AddressExtension, AddressFields } from '../plug-in.ts';

const viewNames = ['map', 'list'] as const;
export type ViewName = (typeof viewNames)[number];

const pageNames = ['metrics', 'network'];

export interface PageState {
  /** Null: the overview, unless a node is shown, or `fields` opens a page. */
  readonly page: string | null;
  /** The id or the name of the selected node. */
  readonly node: string | null;
  /** The fields of the plug-in. */
  readonly fields: AddressFields;
  /** The form of the list of machines; null: by the number of nodes. */
  readonly view: ViewName | null;
  /** The label that groups the nodes of the map; null: the most telling one. */
  readonly group: string | null;
  /** The metric of the page "Metrics", or the metric that colours the map; null: the default metric. */
  readonly metric: string | null;
  /** On the page "Metrics": what gets a line, the labels and the machine to show, and whether steps show their peak. */
  readonly by: string | null;
  readonly filter: string | null;
  readonly on: string | null;
  readonly statistic: 'max' | null;
  /** How the series of a line combine; null: as is usual for the metric. */
  readonly combine: 'sum' | 'mean' | null;
  /** The quantiles of a histogram, or the labels whose share is drawn; null: the values themselves. */
  readonly quantile: string | null;
  readonly share: string | null;
  readonly sort: Sort;
  readonly search: string;
  /** The gateway target whose view is shown; null: the designated one. */
  readonly from: string | null;
  /** The time shown, milliseconds since 1970, in full seconds; null: live. */
  readonly pastMs: number | null;
  /** The span of the timeline; null: by what is known. */
  readonly span: TimeSpan | null;
  /** The range of the charts; null: the page chooses. */
  readonly range: ChartRange | null;
  /** The period that the charts show in place of their range. */
  readonly zoom: Period | null;
}

const maxTextLength = 200;

export function wholeSeconds(atMs: number): number {
  return Math.floor(atMs / 1_000) * 1_000;
}

function formatTime(atMs: number): string {
  return new Date(wholeSeconds(atMs)).toISOString().replace('.000', '');
}

function parsePeriod(text: string): Period | null {
  const [fromMs = Number.NaN, toMs = Number.NaN] = text.split('..').map(Date.parse);
  return fromMs < toMs ? { fromMs, toMs } : null;
}

function parseChart(
  fields: URLSearchParams,
): Pick<
  PageState,
  'metric' | 'by' | 'filter' | 'on' | 'statistic' | 'combine' | 'quantile' | 'share' | 'range' | 'zoom'
> {
  // Not shortened, because ids and filters with attributes are long.
  const whole = (name: string): string | null => fields.get(name) || null;
  return {
    metric: whole('metric'),
    by: whole('by'),
    filter: whole('filter'),
    on: whole('on'),
    statistic: whole('statistic') === 'max' ? 'max' : null,
    combine: (['sum', 'mean'] as const).find((name) => name === whole('combine')) ?? null,
    quantile: whole('quantile'),
    share: whole('share'),
    range: chartRangeNames.find((name) => name === whole('range')) ?? null,
    zoom: parsePeriod(whole('zoom') ?? ''),
  };
}

/** Ignores invalid values. */
export function parseQuery(query: string, extension?: AddressExtension): PageState {
  const fields = new URLSearchParams(query);
  const text = (name: string) => fields.get(name)?.slice(0, maxTextLength) ?? '';
  const atMs = Date.parse(text('at'));
  const column = text('sort').replace(/^-/, '');
  return {
    page: [...pageNames, ...(extension?.pageNames ?? [])].find((name) => name === text('page')) ?? null,
    node: /^\w[\w.-]*$/.exec(text('node'))?.[0] ?? null,
    fields: extension?.parse(text) ?? {},
    view: viewNames.find((name) => name === text('view')) ?? null,
    group: text('group') || null,
    ...parseChart(fields),
    sort: isSortColumn(column)
      ? { column, direction: text('sort').startsWith('-') ? 'descending' : 'ascending' }
      : defaultSort,
    search: text('search'),
    from: text('from') || null,
    pastMs: Number.isNaN(atMs) ? null : wholeSeconds(atMs),
    span: timeSpanNames.find((name) => name === text('span')) ?? null,
  };
}

/** With a leading `?`; empty when everything has its default. */
export function formatQuery({ pastMs, sort, ...state }: PageState, extension?: AddressExtension): string {
  const sortText = `${sort.direction === 'descending' ? '-' : ''}${sort.column}`;
  const { from, view, group, node, metric, search, span, range } = state;
  const fields = {
    page: state.page,
    from,
    view,
    group,
    node,
    metric,
    search,
    span,
    range,
    by: state.by,
    filter: state.filter,
    on: state.on,
    statistic: state.statistic,
    combine: state.combine,
    quantile: state.quantile,
    share: state.share,
    zoom: state.zoom && `${formatTime(state.zoom.fromMs)}..${formatTime(state.zoom.toMs)}`,
    sort: sortText === defaultSort.column ? null : sortText,
    at: pastMs === null ? null : formatTime(pastMs),
  };
  const given = Object.entries(extension?.format(fields, state.fields) ?? fields).filter(
    (field): field is [string, string] => !!field[1],
  );
  // A colon needs no escape in a query, and a time is easier to read without it.
  return given.length === 0 ? '' : `?${new URLSearchParams(given).toString().replaceAll('%3A', ':')}`;
}
