/** Judges whether the doors agree about one period: a chart with its link, with the command line, and with the signed history. */
import { formatSeries } from '../../../services/cli/src/history/series.ts';
import { timeOf } from '../../../services/cli/src/terminal.ts';
import { maxRoundingFactor } from '../../../services/telemetry/src/past/format/packed-values.ts';
import { describe, judgeChart, judgeHistory, signedShiftSeconds, stepsOf } from './judge-charts.ts';
import type { Chart, Excerpt, Link } from './periods.ts';
import { gossipIdOf } from './questions.ts';
import type { Story } from './story.ts';
import { blindPeriods, overlaps, storeSlack, truthOfStep, widen } from './truth.ts';

export function judgeLink(story: Story, { live, opened }: Link, startMs: number): string[] {
  const differences = opened.flatMap((link) => findDifferences(story, live, link, startMs));
  return [
    ...[live, ...opened].flatMap((chart) => judgeChart(story, chart, startMs)),
    ...differences.map((difference) => `link of ${describe(live)}: ${difference}`),
  ];
}

function findDifferences(story: Story, live: Chart, link: Chart, startMs: number): string[] {
  const axisOf = ({ answer }: Chart): string => `steps of ${answer.stepSeconds} s from ${answer.from} to ${answer.to}`;
  if (axisOf(live) !== axisOf(link)) return [`${axisOf(live)} have become ${axisOf(link)}`];
  if (link.second === live.second) return link.csv === live.csv ? [] : ['the CSV differs at the same moment'];
  // A crash loses the newest values.
  const newest = { from: live.second - 60, to: live.second + 60 };
  if (blindPeriods(story, live.machine).some((blind) => overlaps(blind, newest))) return [];
  return stepsOf(live, startMs).flatMap(([step, period]) => {
    // The minute in which a link is copied is completed by the next measurements. The true story judges that step.
    if (period.to > live.second - storeSlack.early) return [];
    const [was, is] = [live, link].map(({ answer }) => answer.lines[0]?.values[step] ?? null);
    return was === is ? [] : `${was} from ${period.from} s has become ${is}`;
  });
}

/** The heading of `starling history` must name the end of the requested period, which the stores round up to a minute. */
export function judgeCommand(chart: Chart, startMs: number): string[] {
  const { query, answer, second } = chart;
  if (answer.lines.length === 0 || query['to'] === undefined) return [];
  const endMs = Math.min(60_000 * Math.ceil(Date.parse(query['to']) / 60_000), startMs + 1_000 * second);
  const [heading = ''] = formatSeries(answer).split('\n');
  // A sum leaves out a step that has just begun.
  const ends = [endMs, endMs - 60_000].map((atMs) => timeOf(new Date(atMs).toISOString(), answer.asOf.time));
  return ends.some((end) => heading.includes(` to ${end}`)) ? [] : [`command for ${describe(chart)}: ${heading}`];
}

/**
 * The signed history has 16 series, and the sixth series with a condition displaces the network's rate. The reader may
 * miss one condition between two looks.
 */
const displacingConditions = 5;

/** The signed history differs from the store only by its rounding, and by the shift of its steps. */
export function judgeExcerpt(story: Story, excerpt: Excerpt, startMs: number): string[] {
  const { chart, history, mostConditions } = excerpt;
  const series = story.series.filter((one) => one.machine === chart.machine && one.metric === chart.query['metric']);
  const signed = history.answer.series.find(({ metric }) => series.some((one) => gossipIdOf(one) === metric));
  const differences = stepsOf(history, startMs).flatMap(([step, period]) => {
    if (mostConditions >= displacingConditions) return [];
    const stored = chart.answer.lines[0]?.values[step] ?? null;
    const mean = signed?.means[step] ?? null;
    const near = widen(period, storeSlack);
    // A signed mean does not say for which part of its step the node has run.
    if (stored === null || blindPeriods(story, chart.machine).some((blind) => overlaps(blind, near))) return [];
    const { low = 0, high = 0 } = truthOfStep(story, [series], near, storeSlack)?.extremes ?? {};
    // The store completes the minute in which a period ends.
    const shiftedSeconds = 2 * signedShiftSeconds + (period.to - period.from < chart.answer.stepSeconds ? 60 : 0);
    const allowed = (maxRoundingFactor - 1) * stored + ((high - low) * shiftedSeconds) / (period.to - period.from);
    const isEqual = mean === null ? period.to > history.second - storeSlack.early : Math.abs(mean - stored) <= allowed;
    return isEqual ? [] : `history of ${describe(history)}: ${mean} from ${period.from} s is stored as ${stored}`;
  });
  return [...differences, ...judgeChart(story, chart, startMs), ...judgeHistory(story, history, startMs)];
}
