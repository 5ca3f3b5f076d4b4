/** The metric that colours the nodes, and its value on each of them. */
import { computed, type ComputedRef } from 'vue';
import { fetchMetric } from '../api/rest.ts';
import { valueRangeOf, type ValueRange } from '../domain/colour-scale.ts';
import { isRatio } from '../domain/format.ts';
import { chooseMetric, metricsOf, type ShownMetric } from '../domain/metric-choice.ts';
import { readingsOf, type Measured, type NetworkView } from '../domain/network-view.ts';
import { usePage } from './page.ts';
import { usePoll } from './poll.ts';

export interface ColourMetric {
  readonly metrics: ComputedRef<readonly ShownMetric[]>;
  /** Null when no node reports any. */
  readonly metric: ComputedRef<ShownMetric | null>;
  /** By node id. */
  readonly readings: ComputedRef<ReadonlyMap<string, number | null>>;
  readonly scale: ComputedRef<ValueRange>;
  /** Returns the answer from which `readings` has the value of a node. */
  readonly measuredOf: (nodeId: string) => Measured | undefined;
}

/** How often a metric that the stream does not contain is requested. */
const requestIntervalMs = 5_000;
/** A rate needs two samples, so the requests follow each other faster until a node has a rate. */
const firstRequests = { count: 15, intervalMs: 1_000 } as const;

export function useColourMetric(view: ComputedRef<NetworkView | null>): ColourMetric {
  const page = usePage();
  // A ref of its own, because definitions change much less often than the view.
  const definitions = computed(() => view.value?.metrics ?? null);
  const metrics = computed(() => (definitions.value === null ? [] : metricsOf(definitions.value)));
  const metric = computed(() => chooseMetric(metrics.value, page.metric));

  const isStreamed = computed(() => {
    const [known] = view.value?.nodes.values() ?? [];
    return metric.value === null || known === undefined || known.readings.has(metric.value.id);
  });
  const { answer } = usePoll<{ readonly id: string; readonly nodes: ReadonlyMap<string, Measured> }>({
    // Nodes return only the current values of other metrics, so the past has none.
    wanted: () => (isStreamed.value || page.pastMs !== null ? null : (metric.value?.id ?? null)),
    intervalMs: (count, { id, nodes }) => {
      const hasReading = [...nodes.values()].some(({ readings }) => readings.get(id) !== null);
      return hasReading || count > firstRequests.count ? requestIntervalMs : firstRequests.intervalMs;
    },
    request: async (before) => {
      const id = metric.value?.id ?? '';
      const { metric: definition, nodes } = await fetchMetric(id, page.from);
      const measured = nodes.map(({ id: nodeId, value, time }) => {
        const node = { values: { [id]: value }, sampleTime: time, slowSampleTime: time };
        const previous = before?.id === id ? before.nodes.get(nodeId) : undefined;
        return [nodeId, { node, readings: readingsOf(node, new Map([[id, definition]]), previous) }] as const;
      });
      return { id, nodes: new Map(measured) };
    },
  });

  const source = computed((): ReadonlyMap<string, Measured> => {
    const requested = page.pastMs === null ? answer.value?.nodes : undefined;
    return (isStreamed.value ? view.value?.nodes : requested) ?? new Map();
  });
  const readings = computed(() => {
    const id = metric.value?.id ?? '';
    return new Map([...source.value].map(([nodeId, known]) => [nodeId, known.readings.get(id) ?? null]));
  });
  const scale = computed(() => {
    const { name, unit } = metric.value ?? { name: '', unit: '' };
    return valueRangeOf(
      [...readings.value.values()].filter((value) => value !== null),
      isRatio(name, unit),
    );
  });
  return { metrics, metric, readings, scale, measuredOf: (nodeId) => source.value.get(nodeId) };
}
