/** Judges `/metrics` and `/metrics/network` as Prometheus reads them: by their values, their resets and their rates. */
import { groupBy } from '@starling/contract';
import type { Scrape } from './play.ts';
import { type MetricName, metrics, type Period, readingAt, type Story, type TrueSeries } from './story.ts';
import { blindPeriods, type Bounds, boundsIn, describeBounds, isWithin, overlaps, truthOfStep } from './truth.ts';

type Page = 'ownPage' | 'networkPage';

interface Sample {
  readonly second: number;
  readonly metric: MetricName;
  readonly machine: string;
  /** Empty for the total of all interfaces. */
  readonly owner: string;
  readonly value: number;
}

const paths: Readonly<Record<Page, string>> = { ownPage: '/metrics', networkPage: '/metrics/network' };
const names: ReadonlyMap<string, MetricName> = new Map([
  ['stock_items', 'stock_items'],
  ['jobs_total', 'jobs_total'],
  ['system_filesystem_utilization_ratio', 'system.filesystem.utilization'],
  ['system_network_io_bytes_total', 'system.network.io'],
]);
/** The greatest ages of values in seconds. The network's page serves the machines' own counters with a fixed delay. */
const ages = { ownPage: { gauge: 35, counter: 35 }, networkPage: { gauge: 85, counter: 150 } } as const;
/** Both pages have all digits of a file. The gossip keeps the digits of a disk that a user sees. */
const tolerances = { ownPage: 0, networkPage: 0.0005 } as const;

function samplesOf(scrape: Scrape, page: Page): Sample[] {
  return [...scrape[page].matchAll(/^(\w+)\{(.*)\} (\S+)$/gm)].flatMap(([, name = '', labels = '', value]) => {
    const metric = names.get(name);
    const owner = /(?:file|disk)\d+|(?="receive")/.exec(labels)?.[0];
    const machine = /\bnode="(\w+)"/.exec(labels)?.[1] ?? scrape.machine;
    return metric && owner !== undefined ? { second: scrape.second, metric, machine, owner, value: Number(value) } : [];
  });
}

function seriesOf({ series }: Story, { metric, machine, owner }: Omit<Sample, 'second' | 'value'>): TrueSeries[] {
  return series.filter((one) => one.metric === metric && one.machine === machine && (owner || one.owner) === one.owner);
}

function readingsIn(series: TrueSeries, period: Period): Bounds[] {
  return series.pieces
    .filter((piece) => overlaps(piece, period))
    .map(({ from, to }) => ({
      low: readingAt(series, Math.max(from, period.from)) ?? 0,
      high: readingAt(series, Math.min(to - 1e-6, period.to)) ?? 0,
    }));
}

export function judgePage(story: Story, scrapes: readonly Scrape[], page: Page): string[] {
  const samples = scrapes.map((scrape) => samplesOf(scrape, page));
  const measured = samples.flat().filter(({ metric }) => metric === 'system.network.io');
  return [
    ...samples.flat().flatMap((sample) => findWrongValue(story, sample, page) ?? []),
    ...scrapes.flatMap((scrape, index) => findLacking(story, scrape, samples[index] ?? [], page)),
    ...[...groupBy(measured, ({ machine }) => machine).values()].flatMap((list) => findWrongRates(story, list, page)),
  ].map((fault) => `${paths[page]}: ${fault}`);
}

/** A counter that the node measures has its own zero, so only its rate is judged. */
function findWrongValue(story: Story, sample: Sample, page: Page): string | null {
  const { metric, machine, owner, second, value } = sample;
  if (metric === 'system.network.io') return null;
  const period = { from: second - ages[page][metrics[metric].type], to: second + 1 };
  const allowed = seriesOf(story, sample).flatMap((series) => readingsIn(series, period));
  if (allowed.some((bounds) => isWithin(value, bounds, metrics[metric].source === 'file' ? 0 : tolerances[page])))
    return null;
  return `${metric} of ${owner} on ${machine} at ${second} s is ${value} for ${allowed.map(describeBounds).join(' or ') || 'nothing'}`;
}

function findLacking(story: Story, scrape: Scrape, samples: readonly Sample[], page: Page): string[] {
  return story.series.flatMap((series) => {
    const { metric, machine } = series;
    const owner = metric === 'system.network.io' ? '' : series.owner;
    if (metrics[metric].source === 'replica' || (page === 'ownPage' && machine !== scrape.machine)) return [];
    const period = { from: scrape.second - ages[page][metrics[metric].type], to: scrape.second };
    const isBlind = [machine, scrape.machine].some((name) =>
      blindPeriods(story, name).some((one) => overlaps(one, period)),
    );
    const count = samples.filter(
      (one) => one.metric === metric && one.machine === machine && one.owner === owner,
    ).length;
    const isRight = count === 1 || (count === 0 && (isBlind || boundsIn(series, period)?.isSure !== true));
    return isRight ? [] : `${metric} of ${series.owner} on ${machine} is served ${count} times at ${scrape.second} s`;
  });
}

/** Prometheus takes a falling total for a reset, and then counts the whole new total as an increase. */
function findWrongRates(story: Story, samples: readonly Sample[], page: Page): string[] {
  return samples.flatMap((last, index) => {
    const previous = samples[index - 1];
    if (previous === undefined) return [];
    const { machine, second } = last;
    const age = page === 'ownPage' ? 0 : ages.networkPage.counter;
    const period = { from: previous.second - age, to: second };
    const hasRestarted = story.outages.some((outage) => outage.machine === machine && overlaps(outage, period));
    const place = `the received bytes of ${machine} from ${previous.second} s to ${second} s`;
    if (last.value < previous.value && !hasRestarted) return `${place} fall, although the node runs`;
    const increase = last.value < previous.value ? last.value : last.value - previous.value;
    const rate = increase / (second - previous.second);
    const truth = truthOfStep(story, [seriesOf(story, last)], period, { late: 15, early: 15 })?.extremes;
    const bounds = { low: hasRestarted ? 0 : (truth?.low ?? 0), high: truth?.high ?? 0 };
    return isWithin(rate, bounds, 0.05) ? [] : `${place} have the rate ${rate} for ${describeBounds(bounds)}`;
  });
}
