/** Knows which series the programs of the network have, so that a rule for such a series is no rule that matches nothing. */
import { isProgram } from '@starling/contract';
import { type MetricDefinition, metricId, type NodeId } from '@starling/gossip';
import type { KnownNetwork } from '@starling/telemetry/feature';

/** A series counts for this long after its last program, because a rollout may stop all replicas before it starts any. */
const memoryMs = 3_600_000;
const maxRemembered = 2_000;

function sampledSeriesOf(network: Pick<KnownNetwork, 'metrics'>, ids: readonly NodeId[]): MetricDefinition[] {
  const definitions = Object.values(ids.length === 0 ? {} : network.metrics(ids));
  return definitions.map(({ name, attributes, unit, type }) => ({ name, attributes, unit, type, exponent: 0 }));
}

export class KnownProgramSeries {
  /** The present series and the recently ended series. */
  series: readonly MetricDefinition[] = [];
  #seen = new Map<string, { readonly metric: MetricDefinition; readonly atMs: number }>();

  /** @param evaluatedSeriesOf returns the series that this node's rules see, which the sample of a program may lack */
  update(
    network: Pick<KnownNetwork, 'statuses' | 'metrics'>,
    evaluatedSeriesOf: (id: NodeId) => readonly MetricDefinition[],
    nowMs: number,
  ): void {
    const ids = network.statuses().flatMap((node) => (isProgram(node) ? node.id : []));
    const all = [...sampledSeriesOf(network, ids), ...ids.flatMap(evaluatedSeriesOf)];
    const present = new Map(all.map((metric) => [metricId(metric), { metric, atMs: nowMs }]));
    const ended = [...this.#seen].filter(([id, { atMs }]) => !present.has(id) && nowMs - atMs < memoryMs);
    this.#seen = new Map([...present, ...ended.slice(0, maxRemembered)]);
    this.series = [...this.#seen.values()].map(({ metric }) => metric);
  }
}
