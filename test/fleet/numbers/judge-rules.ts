/** Judges the rules and their previews. Both compare each series on its own, so the placement of replicas does not matter. */
import { firingSpans, isPartial } from '../../../ui/src/monitor/domain/alert-preview.ts';
import { signedSlack } from './judge-charts.ts';
import type { Scrape, Transcript } from './play.ts';
import { type OracleRule, rules, ruleWindowSeconds } from './questions.ts';
import type { Period, Story, TrueSeries } from './story.ts';
import { blindPeriods, boundsIn, type Bounds, isWithin, overlaps, storeSlack, widen } from './truth.ts';

/** A good value ends a condition after the rule's window, the delay of the value, and two measurements of an idle node. */
const settleSeconds = ruleWindowSeconds + storeSlack.late + 30;

function isBeyond({ direction, threshold }: OracleRule, value: number): boolean {
  return direction === 'above' ? value > threshold : value < threshold;
}

function isEverBeyond(rule: OracleRule, bounds: Bounds | null): boolean {
  return bounds !== null && (isBeyond(rule, bounds.low) || isBeyond(rule, bounds.high));
}

/** Returns true if the series existed and was measured in the whole period, always on the same side of the threshold. */
function isSurely(story: Story, series: TrueSeries, period: Period, holds: (value: number) => boolean): boolean {
  const bounds = boundsIn(series, period);
  const isBlind = blindPeriods(story, series.machine).some((blind) => overlaps(blind, period));
  return bounds !== null && bounds.isSure && !isBlind && holds(bounds.low) && holds(bounds.high);
}

export function judgeConditions(story: Story, { second, machine, conditions }: Scrape): string[] {
  const past = { from: 0, to: second };
  const recent = { from: second - settleSeconds, to: second };
  return Object.entries(rules).flatMap(([name, rule]) => {
    const series = story.series.filter((one) => one.machine === machine && one.metric === rule.metric);
    const fired = conditions.filter(({ id }) => id.split(':')[0] === name);
    const place = `rule ${name} on ${machine} at ${second} s`;
    if (fired.length === 0) {
      const mustFire = series.some((one) => isSurely(story, one, recent, (value) => isBeyond(rule, value)));
      return mustFire ? `${place} does not fire` : [];
    }
    // A condition ends only with a good value, so a series that has ended may keep its condition.
    const causes = series
      .filter((one) => isEverBeyond(rule, boundsIn(one, past)))
      .filter((one) => !isSurely(story, one, recent, (value) => !isBeyond(rule, value)));
    if (causes.length === 0) return `${place} fires without a cause: ${fired[0]?.text}`;
    const high = Math.max(...causes.map((one) => boundsIn(one, past)?.high ?? 0));
    return fired.flatMap(({ value, text }) =>
      typeof value !== 'number' || isWithin(value, { low: 0, high }, 0.05)
        ? []
        : `${place} has a value above ${high}: ${text}`,
    );
  });
}

export function judgePreview(story: Story, shown: Transcript['previews'][number], startMs: number): string[] {
  const { query, answer, second } = shown;
  const series = story.series.filter(({ metric }) => metric === query['metric']);
  const overMinutes = ruleWindowSeconds / 60;
  return Object.entries(rules).flatMap(([name, rule]) => {
    if (rule.metric !== query['metric']) return [];
    const place = `preview of ${name} over ${query['from']}`;
    const spans = firingSpans(answer.lines, { ...rule, overMinutes }).map(({ fromMs, toMs }) => ({
      from: (fromMs - startMs) / 1_000,
      to: (toMs - startMs) / 1_000,
    }));
    const slack = answer.missing.length > 0 ? signedSlack : storeSlack;
    const invented = spans
      .filter((span) => !series.some((one) => isEverBeyond(rule, boundsIn(one, widen(span, slack)))))
      .map(({ from }) => `${place} fires at ${from} s without a cause`);
    if (isPartial(answer, overMinutes)) return invented;
    const missed = series.flatMap((one) =>
      one.pieces.flatMap(({ from, to }) => {
        const period = { from: from + 1, to: Math.min(to, second) };
        const isLong = period.to - period.from > 2 * ruleWindowSeconds + storeSlack.late + storeSlack.early;
        const mustFire = isLong && isSurely(story, one, period, (value) => isBeyond(rule, value));
        return mustFire && !spans.some((span) => overlaps(span, period))
          ? `${place} misses ${one.owner} from ${from} s`
          : [];
      }),
    );
    return [...invented, ...missed];
  });
}
