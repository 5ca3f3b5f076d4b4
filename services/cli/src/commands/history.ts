/** `starling history`: the past of one node, or of all, also of nodes that are dead. */
import {
  compareNames,
  csvCell,
  type EventsResponse,
  type HistoryResponse,
  ignoredParameterOf,
  isOwnMetric,
  knownTitle,
  printable,
  type SeriesResponse,
} from '@starling/contract';
import { ApiClient } from '../api-client.ts';
import { defineCommand } from '../command.ts';
import { ignoreUnknownMetric, queryFlags, UnknownMetricError } from '../gateway-client.ts';
import { jsonFlag, printResult, timeOf } from '../terminal.ts';
import { readSince } from '../time-flags.ts';
import { CommandError, commandExitCodes, UsageError } from '../usage.ts';
import { drawCharts } from '../history/chart.ts';
import { formatSeriesList, printSeries } from '../history/series.ts';

/** The metric that is shown for all nodes if the user names no metric. */
const defaultMetric = 'system.cpu.utilization';

export const history = defineCommand({
  name: 'history',
  group: 'Every day',
  rank: 6,
  summary: 'show past metrics or events, also of missing nodes',
  details:
    'With a node, it shows the metrics of that node. Without, it shows one metric of all nodes. With --by or --filter, the machines are asked for their own series, which cover a year of each service, site and custom metric.',
  examples: [
    'history node-7 --since 2h',
    'history node-7 --since 1y --csv',
    'history --events --since 7d',
    'history --metric starling.service.memory.usage --by service --since 24h',
    'history --metric http_request_duration_seconds --quantile 0.99 --by service',
    "history --metric http_requests_total --share 'status=5*' --by service",
    'history --list --search queue',
  ],
  arguments: { node: { help: 'the name of one node, or the beginning of its id' } },
  flags: {
    ...queryFlags,
    metric: { value: 'id', help: `only this metric; without a node, ${defaultMetric} by default` },
    since: {
      value: 'duration',
      help: 'how far back to look, or a time such as 05:30 or yesterday; for metrics, 1h by default and at most 1y',
    },
    by: {
      value: 'label',
      help: 'ask the machines, and draw a line for each `machine`, each value of a label, all `labels`, `machine,labels`, or `none`',
    },
    filter: { value: 'labels', help: 'ask the machines for the series with these labels, such as service=shop/*' },
    quantile: { value: 'number', help: 'ask the machines for this quantile of a histogram, such as 0.99' },
    share: {
      value: 'labels',
      help: 'ask the machines for the part of the events with these labels, such as status=5*',
    },
    until: { value: 'time', help: 'ask the machines for a period that ended this long ago, or at this time' },
    max: { help: 'ask the machines for the maximum of each step, instead of the mean' },
    combine: { value: 'how', help: 'ask the machines for the `sum` or the `mean` of the series in a line' },
    limit: { value: 'count', help: 'ask the machines for this many lines beside the rest; 8 by default, at most 20' },
    points: { value: 'count', help: 'ask the machines for at most this many steps; 400 by default, at most 1500' },
    list: { help: 'list the metrics of which the machines keep a past' },
    search: { value: 'words', help: 'list only the metrics with these words in their name, title or labels' },
    events: { help: 'list what happened: problems, restarts, and nodes that were missing' },
    ...jsonFlag,
    csv: { help: 'print CSV' },
    trim: { help: 'with --csv, leave out the time before the first value, such as before the network existed' },
  },
  async run(flags): Promise<number> {
    const { node, metric, events, json, csv, trim, by, filter, limit, points, search, quantile, share } = flags;
    const from = flags.since ? readSince(flags.since, events ? 7 : 366) : undefined;
    const to = flags.until ? readSince(flags.until, 366, Date.now(), '--until') : undefined;
    const isList = flags.list || search !== undefined;
    const shapesChart =
      flags.max || [by, to, limit, points, flags.combine, quantile, share].some((value) => value !== undefined);
    checkFlags({ ...flags, isList, shapesChart });
    const api = await ApiClient.open(flags);
    const request = {
      metric: metric || defaultMetric,
      node,
      filter,
      by,
      from,
      to,
      points,
      limit,
      quantile,
      share,
      combine: readCombination(flags.combine),
    };
    const askMachines = async (): Promise<SeriesResponse> => {
      const answer = await api.ask('getSeries', { ...request, statistic: flags.max ? 'max' : 'mean' });
      const ignored = ignoredParameterOf(request, answer);
      if (ignored !== undefined) throw new CommandError(ignored);
      return answer;
    };
    if (events) {
      const answer = await api.ask('listEvents', { node: node || undefined, from });
      printResult(json, answer, csv ? eventsCsv(answer) : listEvents(answer));
    } else if (isList) {
      const answer = await api.ask('listSeries', { search, filter, node });
      printResult(json, answer, formatSeriesList(answer));
    } else if (shapesChart || filter !== undefined) printSeries(await askMachines(), flags);
    else if (json || csv) {
      const answer = await readReplicated(api, { node, metric, from }, askMachines);
      if ('lines' in answer) printSeries(answer, flags);
      else printResult(json, answer, formatCsv(answer, trim));
    } else if (node !== undefined && metric === undefined)
      process.stdout.write(await drawNode(api, node, from, process.stdout.columns));
    else {
      const answer = await readReplicated(api, { node, metric, from }, () => askByService(api, request));
      if ('lines' in answer) printSeries(answer, flags);
      else process.stdout.write(formatHistory(answer, process.stdout.columns));
    }
    return commandExitCodes.done;
  },
});

/** The metric of an application gets a line for each service, and any other metric a line for each machine. */
export async function askByService(api: ApiClient, request: { metric: string }): Promise<SeriesResponse> {
  const answer = await api.ask('getSeries', { ...request, by: 'service' });
  return answer.lines.every(({ name }) => name !== '') ? answer : api.ask('getSeries', request);
}

/** Draws the main metrics of a node, and then its user's metrics, of which other nodes keep only 15 minutes. */
export async function drawNode(
  api: ApiClient,
  node: string,
  from: string | undefined,
  terminalColumns?: number,
): Promise<string> {
  const main = await api.ask('getNodeHistory', { from }, node);
  const mainCharts = formatHistory(main, terminalColumns);
  const recent = await api.ask('getNodeHistory', { metric: '*', from: '15m' }, node).catch(ignoreUnknownMetric);
  const series = (recent?.series ?? []).filter(
    (one) => isOwnMetric(one.metric) && !Object.hasOwn(main.metrics, one.metric) && hasValues(one),
  );
  if (recent === null || series.length === 0) return mainCharts;
  const ownCharts = formatHistory({ ...recent, series }, terminalColumns);
  const advice = 'For a longer past of such a metric, add --metric NAME --by labels.';
  return `${mainCharts}\nOwn metrics of ${ownCharts}\n${advice}\n`;
}

function hasValues({ means }: HistoryResponse['series'][number]): boolean {
  return means.some((value) => value !== null);
}

/** @throws UsageError */
function readCombination(text: string | undefined): 'sum' | 'mean' | undefined {
  if (text === undefined || text === 'sum' || text === 'mean') return text;
  throw new UsageError('--combine takes sum or mean.');
}

type CheckedFlags = Readonly<
  Record<'events' | 'json' | 'csv' | 'trim' | 'isList' | 'shapesChart', boolean> &
    Partial<Record<'metric' | 'filter' | 'since', string | undefined>>
>;

/** @throws UsageError */
function checkFlags({ metric, filter, since, events, json, csv, trim, isList, shapesChart }: CheckedFlags): void {
  if (events && metric !== undefined) throw new UsageError('--events lists what happened, and takes no --metric.');
  if (events && (isList || shapesChart || filter !== undefined))
    throw new UsageError('--events lists what happened, and takes only --since, --json and --csv.');
  if (isList && (shapesChart || csv || (metric ?? since) !== undefined))
    throw new UsageError('--list names the metrics, and takes only --search, --filter and --json.');
  if (json && csv) throw new UsageError('Choose either --json or --csv.');
  if (trim && !csv) throw new UsageError('--trim needs --csv.');
}

/** Reads the replicated history. If that lacks the metric, the machines may still keep it. @throws CommandError */
async function readReplicated(
  api: ApiClient,
  { node, metric, from }: Readonly<Record<'node' | 'metric' | 'from', string | undefined>>,
  askMachines: () => Promise<SeriesResponse>,
): Promise<HistoryResponse | SeriesResponse> {
  const query = { metric: (metric ?? (node === undefined ? defaultMetric : '')) || undefined, from };
  try {
    return await (node === undefined ? api.ask('getHistory', query) : api.ask('getNodeHistory', query, node));
  } catch (error) {
    const answer = error instanceof UnknownMetricError ? await askMachines().catch(() => null) : null;
    if (answer === null || answer.lines.length === 0) throw error;
    return answer;
  }
}

/** One line for each node, or for each metric of one node. */
export function formatHistory(
  { asOf, from, stepSeconds, metrics, series }: HistoryResponse,
  terminalColumns: number = Infinity,
): string {
  const drawn = series.filter(hasValues).sort(compareNames);
  const [first] = drawn;
  if (first === undefined) return 'There is no history for this period yet.\n';
  const isOneMetric = drawn.every(({ metric }) => metric === first.metric);
  const isOneNode = drawn.every(({ node }) => node === first.node);
  const metricTitleOf = (id: string): string => {
    const { name = id, attributes = {} } = metrics[id] ?? {};
    return knownTitle(name, attributes) ?? id;
  };
  const subject = isOneNode ? first.name : metricTitleOf(first.metric);
  const rows = drawn.map(({ name, metric, means, maxima }) => {
    const title = isOneNode ? metricTitleOf(metric) : name;
    return { title, metric: metrics[metric] ?? { name: '', unit: '' }, means, maxima };
  });
  return drawCharts({ asOf, from, stepSeconds, subject, rows, hasOneScale: isOneMetric }, terminalColumns);
}

/** Oldest first, so that the newest is above the prompt. */
export function listEvents({ asOf, events }: EventsResponse): string {
  if (events.length === 0) return 'No events in this period.\n';
  const times = events.map(({ time }) => timeOf(time, asOf.time));
  const width = Math.max(...times.map(({ length }) => length));
  return events.map(({ text }, i) => `${(times[i] ?? '').padEnd(width)}  ${printable(text)}\n`).join('');
}

function eventsCsv({ events }: EventsResponse): string {
  const rows = events.map(({ time, name, type, text }) => `${time},${csvCell(name ?? '')},${type},${csvCell(text)}\n`);
  return ['time,node,type,text\n', ...rows].join('');
}

/** @param isTrimmed whether the rows begin at the first time at which any series has a value */
export function formatCsv({ from, stepSeconds, series }: HistoryResponse, isTrimmed: boolean): string {
  const firstValues = series.map(({ means }) => means.findIndex((mean) => mean !== null)).filter((index) => index >= 0);
  const firstRow = isTrimmed ? firstValues.reduce((a, b) => Math.min(a, b), Infinity) : 0;
  const rows = series.flatMap(({ name, metric, means, maxima }) =>
    means.flatMap((mean, i) => {
      if (i < firstRow) return [];
      const at = new Date(Date.parse(from) + 1_000 * stepSeconds * i).toISOString();
      return `${at},${csvCell(name)},${csvCell(metric)},${mean ?? ''},${maxima[i] ?? ''}\n`;
    }),
  );
  return ['time,node,metric,mean,maximum\n', ...rows].join('');
}
