<script setup lang="ts">
/**
 * One chart of a machine. The replicated history draws it at once, and also for a machine that is gone or keeps no
 * series. Beyond the last 15 minutes, the machine's own series replace that history, because they are finer and complete.
 */
import { computed, useTemplateRef, watchEffect } from 'vue';
import { ageSuffix, describeMissingMachines, type MetricInfo, printable } from '@starling/contract';
import { useElementVisibility } from '@vueuse/core';
import { type ChartFacts, contentOf, isEmptyFileSystem, type PlotContent } from '../../domain/chart-content.ts';
import { formatQuantity, formatSince } from '../../domain/format.ts';
import type { Chart } from '../../domain/machine-charts.ts';
import { shownMetric } from '../../domain/metric-choice.ts';
import { selectorOfNode } from '../../domain/network-view.ts';
import { seriesOfChart } from '../../domain/series-plot.ts';
import { addressOfQuestion, questionsOfChart } from '../../domain/series-question.ts';
import { signedNumbersOf } from '../../domain/signed-numbers.ts';
import type { Period } from '../../domain/view-history.ts';
import { useChosenProof } from '../../stores/chosen-proof.ts';
import type { HistoryWindow } from '../../stores/machine-history.ts';
import { useNetwork } from '../../stores/network.ts';
import { useSeries } from '../../stores/series.ts';
import { steadyComputed } from '../../stores/steady.ts';
import AlteredMark from './AlteredMark.vue';
import ChartCard from './ChartCard.vue';

const props = defineProps<{
  nodeId: string;
  chart: Chart;
  facts: ChartFacts;
  definitions: ReadonlyMap<string, MetricInfo>;
  timeWindow: HistoryWindow;
  mayAsk: boolean;
  noteOf: (content: PlotContent) => string;
  /** Returns the time whose values the chart shows while the pointer is elsewhere. */
  restingMsOf?: ((content: PlotContent) => number | null) | undefined;
}>();
const emit = defineEmits<{ zoom: [period: Period] }>();
const cursorMs = defineModel<number | null>('cursorMs', { default: null });
const network = useNetwork();

const maxLines = 20;
const questions = computed(() => questionsOfChart(props.chart, props.definitions, props.nodeId));
const isOnScreen = useElementVisibility(useTemplateRef<HTMLElement>('root'));
const { answer, error } = useSeries({
  questions: () => (props.mayAsk ? questions.value : []),
  window: () => props.timeWindow,
  limit: () => maxLines,
  isOnScreen: () => isOnScreen.value,
});

/** The view changes with each message, and the chart is drawn again only if these fields change. */
const member = steadyComputed(() => {
  const { name = '', labels = {}, pod } = network.view.value?.nodes.get(props.nodeId)?.node ?? {};
  return { name, labels, pod };
});
const series = computed(
  () =>
    new Map([
      ...props.facts.series,
      ...seriesOfChart(props.chart, props.definitions, answer.value ?? [], member.value),
    ]),
);
const content = computed(() => contentOf(props.chart, { ...props.facts, series: series.value }));

const proof = useChosenProof().of(props.nodeId);
const signedNumbers = computed(() => {
  if (!proof?.signed.value || props.timeWindow.endMs !== null) return undefined;
  const ids = [...props.chart.lines.map(({ metric }) => metric), 'system.cpu.logical.count'];
  const readings = new Map(ids.map((id) => [id, proof.readingOf(props.definitions.get(id))]));
  return signedNumbersOf(props.chart, readings, props.facts.period.toMs);
});
const verdicts = computed(() =>
  props.chart.lines.flatMap(({ metric, label }) => {
    const curve = series.value.get(metric);
    return curve === undefined ? [] : { metric, label, verdict: proof?.compareCurve(metric, curve) ?? null };
  }),
);
const timeOf = (atMs: number): string => formatSince(atMs, props.facts.period.toMs);
const alteration = computed(() => {
  for (const { metric, verdict } of verdicts.value) {
    const definition = props.definitions.get(metric);
    if (verdict?.outcome !== 'altered' || definition === undefined) continue;
    const { name, unit } = shownMetric(metric, definition);
    return `signed as ${formatQuantity(verdict.signed, unit, name)} at ${timeOf(verdict.toMs)}, not ${formatQuantity(verdict.sent, unit, name)}`;
  }
  return null;
});
/** Names the signed lines, unless all are signed, and the period in which all signed lines match. */
const coverage = computed(() => {
  const matching = verdicts.value.flatMap(({ label, verdict }) => (verdict === null ? [] : { label, ...verdict }));
  const fromMs = Math.max(...matching.map((one) => one.fromMs));
  const toMs = Math.min(...matching.map((one) => one.toMs));
  if (matching.length === 0 || fromMs >= toMs) return null;
  const lines =
    matching.length === content.value.lines.length ? '' : `${matching.map(({ label }) => label).join(', ')}: `;
  return `${lines}curve signed from ${timeOf(fromMs)} to ${timeOf(toMs)}`;
});
watchEffect((onCleanup) => {
  if (alteration.value === null) return;
  const { key, title } = props.chart;
  proof?.alteredCharts.set(key, title);
  onCleanup(() => proof?.alteredCharts.delete(key));
});

/** A machine with telemetry only keeps no series, which is no news on each of its charts. */
const missing = computed(() => {
  const sentences = (answer.value ?? []).flatMap(({ response: { machines } }) =>
    machines.unanswered[0]?.reason === 'old-release' ? [] : describeMissingMachines(machines),
  );
  return error.value ?? sentences[0];
});
const selector = computed(() => selectorOfNode(network.newest.value, props.nodeId));
const address = computed(() => {
  const [question] = questions.value;
  if (question === undefined) return undefined;
  const metric = content.value.isAge ? question.metric + ageSuffix : question.metric;
  return addressOfQuestion({ ...question, metric, node: selector.value });
});
const isAsking = computed(() => props.mayAsk && answer.value === null && error.value === null);
</script>

<template>
  <div v-if="!isEmptyFileSystem(content)" ref="root" class="machine-chart" :data-key="chart.key">
    <ChartCard
      :content="content"
      :note="noteOf(content)"
      :cursor-ms="cursorMs ?? restingMsOf?.(content) ?? null"
      :signed-numbers="signedNumbers"
      :address="address"
      :empty-text="isAsking ? 'Loading ...' : 'No values are known for this period.'"
      @point="cursorMs = $event"
      @zoom="emit('zoom', $event)"
    >
      <template #proof>
        <p v-if="alteration !== null"><AlteredMark :text="alteration" /></p>
        <p v-else-if="coverage !== null" class="secondary" data-testid="signed-period">✓ {{ coverage }}</p>
      </template>
      <p v-if="missing !== undefined" class="secondary" data-testid="missing-machines">{{ printable(missing) }}</p>
    </ChartCard>
  </div>
</template>

<style scoped>
.machine-chart {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
}
</style>
