/** Answers a question about events from this node's store: how many fell into each bucket, or into each part of a share. */
import { bucketLabel } from '@starling/contract';
import { limits } from '@starling/gossip';
import { shareOf, wholeSpan } from './coverage.ts';
import { addUpEvents, EventTotals, restOfEvents } from './event-lines.ts';
import { encodeEventsAnswer, type EventLine, type EventsAnswer, maxDoublings, shareParts } from './event-payloads.ts';
import { lackingStepsOf } from './incomplete.ts';
import { type Labels, matchesFilter, valueOfLabel } from './label-filter.ts';
import { hashOfName, lineNameOf } from './lines.ts';
import { type EventsQuestion, storedNameOf } from './payloads.ts';
import { endOfRange, type TimeRange } from './query-time.ts';
import type { SeriesStore, StoredSeries } from '../store/series-store.ts';
import type { StepValues } from '../store/step-totals.ts';

/** The first rate in a new file covers up to this time before the file began to measure. */
const firstRateSeconds = 60;

export interface OwnEvents {
  readonly store: SeriesStore;
  /** The rates that match the question. */
  readonly series: readonly StoredSeries[];
  readonly labelsOf: (entry: StoredSeries['entry']) => Labels;
  readonly unit: string;
  /** The Unix time by the clock of most nodes. */
  readonly nowMs: number;
}

/** Resolves to the payload of the answer. Rejects if a file cannot be read. */
export async function answerAboutEvents(question: EventsQuestion, own: OwnEvents): Promise<Uint8Array> {
  const { range, chosen, limit } = question;
  const { store, series, labelsOf, unit, nowMs } = own;
  const stepsMs = elapsedMsOfSteps(range, nowMs);
  const totals = new EventTotals();
  const unmeasured = new Uint8Array(range.steps);
  const visit = ({ entry }: StoredSeries, rates: StepValues): void => {
    if (rates.values.every(Number.isNaN)) return;
    const counts = countEvents(rates, stepsMs, range.stepMs);
    counts.fill(0, 0, Math.max(0, Math.ceil((store.losses.partialUntilMs(entry) - range.fromMs) / range.stepMs)));
    const { name, part } = placeOf(labelsOf(entry), question);
    totals.add({ name, series: 1, parts: new Map([[part, counts]]) });
  };
  await store.read(series, range, 'mean', visit, unmeasured);
  const sources = new Set(series.map(({ entry }) => entry.source));
  store.losses.markInterruptions(unmeasured, sources, range, (step) => stepsMs[step] as number);
  const lacking = lackingStepsOf(unmeasured, store.losses.cutOf(storedNameOf(question)), range);
  const all = totals.lines;
  const lines = all.filter(({ name }) => chosen.length === 0 || chosen.includes(hashOfName(name))).slice(0, limit);
  const rest = restOfEvents(all.filter((line) => !lines.includes(line)));
  return encodeWithin(question, { unit, doublings: 0, lines, rest, lacking });
}

/** Returns the line and the part to which the events of a series belong. The labels that decide the part name no line. */
function placeOf(labels: Labels, { share, grouping }: EventsQuestion): { name: string; part: string } {
  const ofShare = matchesFilter(labels, share) ? shareParts.matching : shareParts.other;
  const part = share.length === 0 ? valueOfLabel(labels, bucketLabel) : ofShare;
  if (grouping.type !== 'labels') return { name: lineNameOf(labels, grouping), part };
  const deciding = [bucketLabel, ...share.map(({ label }) => label)];
  const others = Object.entries(labels).filter(([label]) => !deciding.includes(label));
  return { name: lineNameOf(Object.fromEntries(others), grouping), part };
}

function elapsedMsOfSteps(range: TimeRange, nowMs: number): number[] {
  const { fromMs, stepMs, steps } = range;
  const untilMs = Math.min(nowMs, endOfRange(range));
  return Array.from({ length: steps }, (_, step) => Math.max(0, Math.min(stepMs, untilMs - fromMs - step * stepMs)));
}

/**
 * A rate is the mean of the time in which its series existed, so a series that has begun within a step counts less. An outage
 * of the node counts no events, or the lasting series would outweigh a short burst of failures.
 */
function countEvents(rates: StepValues, stepsMs: readonly number[], wholeStepMs: number): Float64Array {
  const { values, partial, measuredSeconds } = rates;
  const counts = new Float64Array(values.length);
  for (let step = 0; step < values.length; step++) {
    const rate = values[step] as number;
    if (!(rate > 0)) continue;
    const elapsedMs = stepsMs[step] as number;
    const coverage = partial.get(step);
    const coveredMs = coverage ? wholeStepMs * shareOf(coverage, (wholeSpan * elapsedMs) / wholeStepMs) : elapsedMs;
    counts[step] = rate * Math.min(coveredMs / 1_000, (measuredSeconds[step] as number) + firstRateSeconds);
  }
  return counts;
}

/** Doubles the length of the steps until the answer fits. */
function encodeWithin({ maxBytes, range }: EventsQuestion, finest: EventsAnswer): Uint8Array {
  const halve = (line: EventLine | null): EventLine | null => line && restOfEvents([line], 1);
  let answer = finest;
  let payload = encodeEventsAnswer(answer);
  while (payload.length > Math.min(maxBytes, limits.maxAnswerBytes) && answer.doublings < maxDoublings) {
    const { doublings, lines, rest } = answer;
    answer = { ...answer, doublings: doublings + 1, lines: addUpEvents(lines, 1), rest: halve(rest) };
    payload = encodeEventsAnswer(answer);
  }
  if (payload.length <= limits.maxAnswerBytes) return payload;
  const lacking = [{ reason: 'limit', first: 0, count: range.steps }] as const;
  return encodeEventsAnswer({ ...finest, lines: [], rest: null, lacking });
}
