/**
 * Reads series out of the replicated history (signed/). They fill in for a machine that does not answer, and for the
 * time before a machine's own store began.
 */
import { isTimestamp } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import type { FeatureContext } from '../../feature/feature.ts';
import type { Needs } from '../../feature/needs.ts';
import { type Coverage, wholeSpan } from './coverage.ts';
import { type Labels, matchesFilter, readFilter, splitMetricId } from './label-filter.ts';
import { LineTotals, lineNameOf } from './lines.ts';
import type { ValuesAnswer, ValuesQuestion } from './payloads.ts';
import { selectableLabels } from './programs.ts';

export interface HistorySources extends Needs<'history'> {
  readonly network: Pick<FeatureContext['network'], 'metrics'>;
  readonly clock: FeatureContext['clock'];
}

export interface ReplicatedSeries {
  readonly id: string;
  readonly labels: Labels;
  readonly unit: string;
  readonly values: Float64Array;
}

/** No descriptor defines the results of checks. */
const unitsOfChecks: ReadonlyMap<string, string> = new Map([
  ['starling.check.up', '1'],
  ['starling.check.duration', 's'],
]);

/** The search for the beginning of a series divides a step into so many parts, until a part is as short as this. */
const narrowing = { parts: 60, finestMs: 30_000 } as const;

/** Returns the Unix time by the clock of most nodes, which all questions use. */
export function networkTimeMs(clock: HistorySources['clock']): number {
  return clock.now().wallMs - (clock.errorMs?.() ?? 0);
}

export async function readReplicated(
  { history, network, clock }: HistorySources,
  node: NodeId,
  { metric, filter, range, statistic }: ValuesQuestion,
): Promise<ReplicatedSeries[]> {
  // Questions use the time of most nodes, and the replicated history uses the clock of this node.
  const found = await history({ ...range, fromMs: range.fromMs + (clock.errorMs?.() ?? 0) }, { node, metric });
  const definitions = found.length === 0 ? {} : network.metrics([node]);
  const labelsOf = selectableLabels(() => []);
  return found.flatMap(({ metric: id, means, maxima }) => {
    const { name, filter: written } = splitMetricId(id);
    const pairs = readFilter(written);
    if (name !== metric || !pairs.ok) return [];
    const labels = labelsOf({ attributes: Object.fromEntries(pairs.value.map(({ label, value }) => [label, value])) });
    const { unit: ownUnit = unitsOfChecks.get(name) ?? '', type = 'gauge' } = definitions[id] ?? {};
    const unit = type === 'counter' ? `${ownUnit}/s` : ownUnit;
    const values = Float64Array.from(statistic === 'max' ? maxima : means, (value) => value ?? Number.NaN);
    const isWanted = matchesFilter(labels, filter) && !values.some((value) => isTimestamp(value, unit, name));
    return isWanted ? { id, labels, unit, values } : [];
  });
}

/**
 * Returns the coverage of the step in which a replicated series begins. As a whole step, the first seconds of a new machine
 * would outweigh all other machines in a sum.
 */
export async function firstCoverageOf(
  sources: HistorySources,
  node: NodeId,
  question: ValuesQuestion,
  { id, values }: Pick<ReplicatedSeries, 'id' | 'values'>,
): Promise<Map<number, Coverage>> {
  const { fromMs, stepMs } = question.range;
  const step = firstStepOf(values);
  if (step === -1) return new Map();
  let part = { fromMs: fromMs + step * stepMs, stepMs };
  while (part.stepMs > narrowing.finestMs) {
    const range = { fromMs: part.fromMs, stepMs: part.stepMs / narrowing.parts, steps: narrowing.parts };
    const finer = (await readReplicated(sources, node, { ...question, range })).find((one) => one.id === id);
    const first = finer === undefined ? -1 : firstStepOf(finer.values);
    // A series that no part shows has begun in the last moments of the step.
    part = { fromMs: range.fromMs + (first === -1 ? range.steps - 1 : first) * range.stepMs, stepMs: range.stepMs };
  }
  const from = Math.floor(wholeSpan * ((part.fromMs - fromMs) / stepMs - step));
  return new Map(from > 0 ? [[step, [[from, wholeSpan]]]] : []);
}

function firstStepOf(values: Float64Array): number {
  return values.findIndex((value) => !Number.isNaN(value));
}

/** Returns the answer that the replicated history gives in the place of a machine, or null if it has no value. */
export async function replicatedAnswerOf(
  sources: HistorySources,
  node: NodeId,
  question: ValuesQuestion,
): Promise<ValuesAnswer | null> {
  const found = await readReplicated(sources, node, question);
  const unit = found[0]?.unit ?? '';
  const totals = new LineTotals(question, unit, networkTimeMs(sources.clock));
  for (const { labels, values } of found)
    totals.add({ name: lineNameOf(labels, question.grouping), series: 1, values });
  const { lines } = totals;
  return lines.length === 0 ? null : { unit, lines, rest: null };
}
