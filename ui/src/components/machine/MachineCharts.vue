<script setup lang="ts">
/** The charts of one machine, with one time range and one cursor. */
import { computed, ref, shallowRef, useTemplateRef, watch } from 'vue';
import { filterOf, isProgram, isReplica, type MetricInfo, printable, replicaOfProgram } from '@starling/contract';
import { formatSince, formatTimeOfDay } from '../../domain/format.ts';
import {
  type ChartFacts,
  type ChartMarks,
  contentOf,
  firstKnownMs,
  isEmptyFileSystem,
  type PlotContent,
} from '../../domain/chart-content.ts';
import type { Chart } from '../../domain/machine-charts.ts';
import { capacityOf } from '../../domain/machine-facts.ts';
import type { KnownNode } from '../../domain/network-view.ts';
import { isDown } from '../../domain/node-state.ts';
import { isInCharts, requestChartsOf } from '../../domain/request-charts.ts';
import { chartRanges, fittingRange, zoomedPeriod } from '../../domain/series.ts';
import { useChartWindow } from '../../stores/chart-window.ts';
import { pageTimeMs } from '../../stores/clock.ts';
import { type HistoryWindow, isBeyondSamples, useMachineHistory, useMedians } from '../../stores/machine-history.ts';
import { useNounOf } from '../../stores/member-noun.ts';
import { useNetwork } from '../../stores/network.ts';
import type { NodeDetails } from '../../stores/node-detail.ts';
import { usePage } from '../../stores/page.ts';
import { useMetricList } from '../../stores/series.ts';
import RangeBar from '../metrics/RangeBar.vue';
import RequestCharts from '../metrics/RequestCharts.vue';
import ChangeList from './ChangeList.vue';
import MachineChart from './MachineChart.vue';

/** What a further chart needs to share the time range and the cursor. */
export interface ChartRow {
  readonly timeWindow: HistoryWindow;
  readonly cursorMs: number | null;
  readonly point: (atMs: number | null) => void;
}

/** The charts that are drawn. */
export interface DrawnCharts {
  readonly has: (isWanted: (chart: Chart) => boolean) => boolean;
  /** Moves the focus to the first wanted chart. */
  readonly show: (isWanted: (chart: Chart) => boolean) => void;
}

const props = defineProps<{ known: KnownNode; details: NodeDetails; marks: ChartMarks }>();
defineSlots<{ default?: (row: ChartRow) => unknown }>();
const network = useNetwork();
const page = usePage();
const grid = useTemplateRef<HTMLElement>('grid');
const nodeId = props.known.node.id;
const noun = useNounOf(nodeId);

/** Each needs the history of all nodes. */
const maxCompared = 3;
/** How long nodes keep the metrics that are not in the history of a day. */
const shortHistoryMs = chartRanges['15m'].ms;

/** When its last record was published; null while it reports. */
const endedMs = computed(() =>
  isDown(props.known.node.state) ? props.known.readAtMs - 1_000 * props.known.node.ageSeconds : null,
);
/** Chosen once, so that the charts do not change while somebody reads them. */
const fitting = fittingRange([...props.marks.timesMs, endedMs.value ?? pageTimeMs()], page.pastMs ?? pageTimeMs());
const { range, timeWindow } = useChartWindow(fitting);
const cursorMs = ref<number | null>(null);
const isRunning = computed(() => endedMs.value === null);
/** A node stores the series of a program, so they outlast the program. */
const mayAsk = computed(() => (isRunning.value || isProgram(props.known.node)) && isBeyondSamples(timeWindow.value));

const history = useMachineHistory(nodeId, () => timeWindow.value);

/** The requests of a program are stored with its service, so their charts cover all replicas. */
const service = isProgram(props.known.node) ? replicaOfProgram(props.known.node).service : null;
const serviceFilter = filterOf('service', service === null ? [] : [service]);
const metricsOfService = useMetricList(
  () => (service === null ? null : ''),
  () => serviceFilter,
).answer;
const requestCharts = computed(() =>
  requestChartsOf(metricsOfService.value?.metrics ?? [], { filter: serviceFilter, node: '' }),
);

/** The details are new objects every second. The charts are drawn again only when this changes. */
const form = computed(() =>
  JSON.stringify([[...(props.details.newest.value?.metrics.keys() ?? [])], props.marks.form]),
);
const charts = shallowRef<readonly Chart[]>([]);
const medians = useMedians(
  nodeId,
  () => timeWindow.value,
  () => charts.value.flatMap((chart) => props.marks.comparedLineOf(chart) ?? []).slice(0, maxCompared),
);

const definitions = shallowRef<ReadonlyMap<string, MetricInfo>>(new Map());
/** Each chart as the replicated history draws it. */
const drafts = shallowRef<readonly { chart: Chart; facts: ChartFacts; content: PlotContent }[]>([]);
watch(
  [form, history.answer, medians.answer, requestCharts, () => props.marks.ticks],
  () => {
    const { value: answer } = history.answer;
    definitions.value = new Map([...(answer?.metrics ?? []), ...(props.details.newest.value?.metrics ?? [])]);
    const { chartsOf, mark } = props.marks;
    const others = [...definitions.value].filter(([, { name }]) => !isInCharts(name, requestCharts.value));
    charts.value = chartsOf(new Map(others), isReplica(props.known.node) || isProgram(props.known.node));
    drafts.value = charts.value.flatMap((chart) => {
      const median = medians.answer.value?.get(props.marks.comparedLineOf(chart) ?? '');
      if (answer === null) return [];
      const isLive = timeWindow.value.endMs === null;
      const facts = { ...answer, median, mark: (content: PlotContent) => mark(content, isLive) };
      const content = contentOf(chart, facts);
      return isEmptyFileSystem(content) ? [] : { chart, facts, content };
    });
  },
  { immediate: true },
);

const starts = computed(() => drafts.value.map(({ content }) => firstKnownMs(content)));
const oldestMs = computed(() => Math.min(...starts.value));
/** Unless the user chose a range, the charts of a node that has just started are not mostly empty. */
const isCropped = computed(() => {
  const { fromMs = 0, toMs = 0 } = history.answer.value?.period ?? {};
  // The replicated history has only 15 minutes of a program, so its first value does not tell when the program began.
  if (mayAsk.value && isProgram(props.known.node)) return false;
  return page.range === null && page.zoom === null && oldestMs.value > (3 * fromMs + toMs) / 4 && oldestMs.value < toMs;
});

const cards = computed(() =>
  drafts.value.flatMap(({ chart, facts }, i) => {
    const period = isCropped.value ? zoomedPeriod(oldestMs.value, facts.period.toMs) : facts.period;
    const mayHaveValues = Number.isFinite(starts.value[i]) || (mayAsk.value && chart.lines.length > 0);
    return mayHaveValues ? { chart, facts: { ...facts, period } } : [];
  }),
);
/** The charts of the slot follow the machine's own CPU and memory. */
const lastBeforeSlot = computed(
  () => cards.value.findLast(({ chart }) => ['cpu', 'memory'].includes(chart.collector ?? '')) ?? cards.value.at(-1),
);

/** The titles of the charts without values, by the reason. */
const empty = computed(() => {
  const titles = new Map<string, string[]>();
  for (const { chart, content } of drafts.value) {
    if (cards.value.some((card) => card.chart === chart)) continue;
    // A single machine has no links to other machines.
    if (network.isOneHost.value && (chart.topic === 'loss' || chart.topic === 'round-trip')) continue;
    const reason = reasonOf(content);
    titles.set(reason, [...new Set([...(titles.get(reason) ?? []), content.chart.title])]);
  }
  return titles;
});

function reasonOf({ chart, period }: PlotContent): string {
  const unmeasured = props.details.newest.value?.node.unmeasured?.find(({ source }) => source === chart.collector);
  if (unmeasured !== undefined) return `Not measured: ${printable(unmeasured.reason)}.`;
  if (chart.lines.length === 0) return `Not reported by this ${noun.value}.`;
  const ended = endedMs.value;
  if (ended !== null && ended < period.fromMs)
    return `No values since ${formatSince(ended, pageTimeMs())}, its last record.`;
  if (period.toMs - period.fromMs > chartRanges['24h'].ms + shortHistoryMs && cards.value.length > 0)
    return `Only the ${noun.value} itself keeps a month and a year of these values.`;
  const isTooOld = pageTimeMs() - Math.min(period.toMs, ended ?? period.toMs) > shortHistoryMs;
  return isTooOld && cards.value.length > 0
    ? 'The others keep these values for 15 minutes only.'
    : `${network.fromName.value} has no values of this ${noun.value} for this period.`;
}

function noteOf(content: PlotContent): string {
  const firstMs = firstKnownMs(content);
  const detail = props.details.detail.value;
  const capacity = detail === null ? '' : capacityOf(content.chart, detail.node, detail.metrics);
  const isShort = Number.isFinite(firstMs) && firstMs - oldestMs.value > shortHistoryMs;
  // `firstMs` is the middle of a step, and the middle of today may still be to come.
  const halfStepMs = ((content.timesMs[1] ?? 0) - (content.timesMs[0] ?? 0)) / 2;
  return [capacity, isShort ? `values begin at ${formatSince(firstMs - halfStepMs, pageTimeMs())}` : '']
    .filter((text) => text !== '')
    .join(', ');
}

/** A time before the last day has its date instead of its seconds. */
const formatMoment = (atMs: number): string =>
  pageTimeMs() - atMs > chartRanges['24h'].ms ? formatSince(atMs, pageTimeMs()) : formatTimeOfDay(atMs);

const timeText = computed(() => {
  if (cursorMs.value !== null) return `Values at ${formatMoment(cursorMs.value)}`;
  return isCropped.value ? `Values begin at ${formatSince(oldestMs.value, network.nowMs.value)}` : '';
});

function point(atMs: number | null): void {
  cursorMs.value = atMs;
}

defineExpose<DrawnCharts>({
  has: (isWanted) => cards.value.some(({ chart }) => isWanted(chart)),
  show: (isWanted) => {
    const key = cards.value.find(({ chart }) => isWanted(chart))?.chart.key ?? '';
    grid.value?.querySelector<HTMLElement>(`[data-key="${CSS.escape(key)}"] figure`)?.focus();
  },
});
</script>

<template>
  <section aria-label="Charts">
    <RangeBar class="range" :range="range">
      <span v-if="timeText !== ''" data-testid="chart-time">{{ timeText }}</span>
      <span v-else class="muted advice">Drag over a chart to zoom</span>
    </RangeBar>
    <p v-if="history.error.value !== null" role="alert" class="failed status">
      The charts are not up to date. {{ history.error.value }}
    </p>
    <p v-else-if="history.answer.value === null" class="muted status loading">Loading ...</p>
    <ChangeList
      v-if="history.answer.value !== null"
      :changes="marks.ticks ?? []"
      :period="history.answer.value.period"
      :cursor-ms="cursorMs"
    />
    <template v-if="requestCharts.length > 0">
      <p v-if="service !== known.node.name" class="secondary status">
        The requests are those of all replicas of {{ printable(service ?? '') }}.
      </p>
      <RequestCharts
        v-model:cursor-ms="cursorMs"
        :charts="requestCharts"
        :time-window="timeWindow"
        :ticks="marks.ticks ?? []"
      />
    </template>
    <div ref="grid" class="grid">
      <template v-for="card in cards" :key="card.chart.key">
        <MachineChart
          v-model:cursor-ms="cursorMs"
          :node-id="nodeId"
          :chart="card.chart"
          :facts="card.facts"
          :definitions="definitions"
          :time-window="timeWindow"
          :may-ask="mayAsk"
          :note-of="noteOf"
          @zoom="page.zoom = $event"
        />
        <slot
          v-if="isRunning && card === lastBeforeSlot && !isProgram(known.node)"
          v-bind="{ timeWindow, cursorMs, point }"
        />
      </template>
    </div>
    <ul v-if="empty.size > 0" class="empty" aria-label="Charts without values">
      <li v-for="[reason, titles] in empty" :key="reason">
        <strong>{{ titles.join(', ') }}</strong> <span class="secondary">{{ reason }}</span>
      </li>
    </ul>
  </section>
</template>

<style scoped>
.range {
  position: sticky;
  top: 0;
  z-index: 2;
  padding: 8px 0;
  background: var(--background);
}
.status {
  padding-bottom: 8px;
}
.loading {
  height: 60vh;
}
.grid {
  display: grid;
  grid-template-columns: repeat(auto-fill, minmax(min(100%, 400px), 1fr));
  gap: 12px;
}
.empty {
  margin-top: 12px;
  padding: 8px 12px;
  border: 1px dashed var(--border-strong);
  border-radius: 6px;
}
.empty strong {
  margin-right: 8px;
}
@media (hover: none) {
  .advice {
    display: none;
  }
}
</style>
