/**
 * Reads series out of the replicated history (history/). They fill in for a machine that does not answer, and for the
 * time before a machine's own store began.
 */
import { isTimestamp } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import type { FeatureContext } from '../feature/feature.js';
import type { Needs } from '../feature/needs.js';
import { type Labels, matchesFilter, readFilter, splitMetricId } from './label-filter.js';
import { LineTotals, lineNameOf } from './lines.js';
import type { ValuesAnswer, ValuesQuestion } from './payloads.js';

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
  return found.flatMap(({ metric: id, means, maxima }) => {
    const { name, filter: written } = splitMetricId(id);
    const pairs = readFilter(written);
    if (name !== metric || !pairs.ok) return [];
    const labels = Object.fromEntries(pairs.value.map(({ label, value }) => [label, value]));
    const { unit: ownUnit = unitsOfChecks.get(name) ?? '', type = 'gauge' } = definitions[id] ?? {};
    const unit = type === 'counter' ? `${ownUnit}/s` : ownUnit;
    const values = Float64Array.from(statistic === 'max' ? maxima : means, (value) => value ?? Number.NaN);
    const isWanted = matchesFilter(labels, filter) && !values.some((value) => isTimestamp(value, unit, name));
    return isWanted ? { id, labels, unit, values } : [];
  });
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
