/**
 * What a step of a chart may show, by plain arithmetic on the true values. A node learns of a change some seconds late, and
 * knows nothing of its own outages. So each moment has a lowest and a highest allowed value, and a step has their means.
 */
import { limits } from '@starling/gossip';
import { slowReadingLeadMs } from '../../../services/telemetry/src/measuring/sampler.ts';
import { scrapeIntervalMs } from '../../../services/monitor/src/host/applications/rising-total.ts';
import { type Outage, type Period, type Story, type TrueSeries } from './story.ts';

export interface Bounds {
  readonly low: number;
  readonly high: number;
}

/** The values that a series or a line may have at one moment. */
interface Moment extends Bounds {
  /** False if the series may also count as absent. */
  readonly isSure: boolean;
}

export interface Slack {
  /** A value may be shown this long after it has ended. */
  readonly late: number;
  /** A value may be shown this long before it began, since a measurement stands for the time since the previous one. */
  readonly early: number;
}

/** The longest time between two reads of an idle node: an interval that is a tenth late, and the lead of the read. */
const readGapSeconds = (1.1 * limits.idleIntervalMs + slowReadingLeadMs) / 1_000;
/** A change in a replica waits for a scrape, for the payout of its increase, and for a measurement. */
export const storeSlack: Slack = {
  late: (2 * scrapeIntervalMs + limits.idleIntervalMs) / 1_000,
  early: readGapSeconds,
};
/** A crash loses what the node has not saved. */
const unsavedSeconds = 75;
const tickSeconds = 5;

export function overlaps(a: Period, b: Period): boolean {
  return a.from < b.to && b.from < a.to;
}

export function widen({ from, to }: Period, { late, early }: Slack): Period {
  return { from: from - late, to: to + early };
}

function unsavedSecondsOf({ kind }: Outage): number {
  return kind === 'crash' || kind === 'power-cut' ? unsavedSeconds : 0;
}

/** Returns the periods of which a machine's node has no values, including the time before the story. */
export function blindPeriods({ outages }: Story, machine: string): Period[] {
  const own = outages.filter((outage) => outage.machine === machine);
  return [
    { from: -Infinity, to: 0 },
    ...own.map((outage) => ({ from: outage.from - unsavedSecondsOf(outage), to: outage.to })),
  ];
}

/** Returns the range of a series' values in a period, or null if the series did not exist then. */
export function boundsIn({ pieces }: TrueSeries, period: Period): Moment | null {
  const within = pieces.filter((piece) => overlaps(piece, period));
  if (within.length === 0) return null;
  const values = within.map(({ value }) => value);
  const covered = within.reduce((sum, { from, to }) => sum + Math.min(to, period.to) - Math.max(from, period.from), 0);
  return { low: Math.min(...values), high: Math.max(...values), isSure: covered >= period.to - period.from - 1e-6 };
}

/** A moment near an outage may have any value from around that outage. */
export function momentOf(story: Story, series: TrueSeries, second: number, slack: Slack): Moment | null {
  const near = widen({ from: second, to: second }, slack);
  const blind = blindPeriods(story, series.machine).filter((period) => overlaps(period, near));
  const periods = [near, ...blind.map((period) => widen(period, slack))];
  const from = Math.max(-1, Math.min(...periods.map((period) => period.from)));
  const moment = boundsIn(series, { from, to: Math.max(...periods.map((period) => period.to)) });
  if (moment === null) return null;
  return { ...moment, isSure: moment.isSure && blind.length === 0 };
}

function sumOf(moments: readonly Moment[]): Moment[] {
  if (moments.length === 0) return [];
  const sure = moments.filter(({ isSure }) => isSure);
  const low =
    sure.length > 0 ? sure.reduce((sum, one) => sum + one.low, 0) : Math.min(...moments.map((one) => one.low));
  return [{ low, high: moments.reduce((sum, one) => sum + one.high, 0), isSure: sure.length > 0 }];
}

/** Returns the lowest mean of all sure values and any choice of the other values. */
function lowestMean(moments: readonly Moment[], valueOf: (moment: Moment) => number): number {
  const sure = moments.filter(({ isSure }) => isSure).map(valueOf);
  let sum = sure.reduce((a, b) => a + b, 0);
  let count = sure.length;
  for (const value of moments.flatMap((moment) => (moment.isSure ? [] : valueOf(moment))).sort((a, b) => a - b)) {
    if (count > 0 && value >= sum / count) break;
    sum += value;
    count += 1;
  }
  return sum / count;
}

export interface StepTruth extends Bounds {
  /** For how long a node has surely measured a series of the line. */
  readonly sureSeconds: number;
  /** The lowest and the highest value of any moment. */
  readonly extremes: Bounds;
}

/**
 * Returns the allowed means of a line in a step, or null if none of its series existed.
 * @param groups the series of the line; the series of one group add up, and the groups are averaged
 */
export function truthOfStep(
  story: Story,
  groups: readonly (readonly TrueSeries[])[],
  step: Period,
  slack: Slack,
): StepTruth | null {
  const moments: Moment[] = [];
  let sureSeconds = 0;
  for (let second = Math.max(step.from, -slack.early); second <= step.to; second += tickSeconds) {
    const now = groups.flatMap((group) => sumOf(group.flatMap((one) => momentOf(story, one, second, slack) ?? [])));
    moments.push(...now);
    if (now.some(({ isSure }) => isSure)) sureSeconds += tickSeconds;
  }
  if (moments.length === 0) return null;
  return {
    low: lowestMean(moments, ({ low }) => low),
    high: -lowestMean(moments, ({ high }) => -high),
    sureSeconds,
    extremes: { low: Math.min(...moments.map(({ low }) => low)), high: Math.max(...moments.map(({ high }) => high)) },
  };
}

export function isWithin(value: number, { low, high }: Bounds, tolerance: number): boolean {
  return value >= low * (1 - tolerance) && value <= high * (1 + tolerance);
}

export function describeBounds({ low, high }: Bounds): string {
  return [...new Set([low, high].map((value) => Number(value.toPrecision(5))))].join(' to ');
}
