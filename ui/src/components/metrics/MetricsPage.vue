<script setup lang="ts">
/** The page "Metrics": one chart of any metric. The address of the page holds everything that the user has chosen. */
import { computed, onMounted } from 'vue';
import { printable, replicaCpuMetric, type SeriesResponse } from '@starling/contract';
import type { PlotTick } from '../../domain/chart-content.ts';
import { addressOfQuestion, questionOfAddress, type SeriesQuestion } from '../../domain/series-question.ts';
import type { Period } from '../../domain/view-history.ts';
import { useChartWindow } from '../../stores/chart-window.ts';
import { usePage } from '../../stores/page.ts';
import { useMetricList } from '../../stores/series.ts';
import ChartActions from './ChartActions.vue';
import MetricLink from './MetricLink.vue';
import QuestionMenus from './QuestionMenus.vue';
import RangeBar from './RangeBar.vue';
import SeriesChart from './SeriesChart.vue';

const props = defineProps<{
  /** Further common metrics with the titles of their buttons, which come first. */
  shortcutTitles?: Readonly<Record<string, string>>;
  ticksOf?: (response: SeriesResponse) => readonly PlotTick[];
  threshold?: number | null | undefined;
  spans?: readonly Period[] | undefined;
}>();
defineSlots<{
  /** Precedes the buttons of the chart. */
  actions?: (chart: { question: SeriesQuestion; response: SeriesResponse; period: Period }) => unknown;
  below?: () => unknown;
}>();

const machineCpu = 'system.cpu.utilization';
const titles: Readonly<Record<string, string>> = {
  ...props.shortcutTitles,
  [machineCpu]: 'CPU of machines',
  'system.memory.utilization': 'Memory of machines',
  'system.filesystem.utilization': 'Disks',
  [replicaCpuMetric]: 'CPU of pods',
};

const page = usePage();
const list = useMetricList(() => '');
const { range, timeWindow } = useChartWindow('1h');

const metrics = computed(() => list.answer.value?.metrics ?? []);
const shortcuts = computed(() =>
  Object.keys(titles).filter((shortcut) => metrics.value.some(({ name }) => name === shortcut)),
);
/** Null until the list tells which of the common metrics the machines measure. */
const question = computed(() => {
  const isListed = list.answer.value !== null || list.error.value !== null;
  const metric = page.metric ?? (isListed ? (shortcuts.value[0] ?? machineCpu) : null);
  return metric === null ? null : questionOfAddress(metric, page.chart, metrics.value);
});
const title = computed(() => {
  const name = question.value?.metric ?? '';
  return printable(metrics.value.find((metric) => metric.name === name)?.title ?? name);
});

defineExpose({ question });

onMounted(() => scrollTo(0, 0));
</script>

<template>
  <article class="stack metrics" data-testid="metrics">
    <h1 class="visually-hidden">Metrics</h1>
    <nav class="controls" aria-label="Common metrics">
      <MetricLink
        v-for="metric in shortcuts"
        :key="metric"
        class="button"
        :address="{ metric, on: page.chart.on }"
        :aria-current="metric === question?.metric ? 'true' : undefined"
        >{{ titles[metric] }}</MetricLink
      >
    </nav>
    <p v-if="question === null" class="muted">Loading ...</p>
    <SeriesChart
      v-else
      :title="title"
      :question="question"
      :time-window="timeWindow"
      :ticks-of="ticksOf"
      :threshold="threshold"
      :spans="spans"
      is-large
      @zoom="page.zoom = $event"
    >
      <template #controls>
        <QuestionMenus
          :question="question"
          :title="title"
          :metrics="metrics"
          @choose="page.showChart(addressOfQuestion($event))"
        />
        <RangeBar :range="range" />
      </template>
      <template #actions="{ question: asked, response, period, linkPeriod }">
        <slot name="actions" :question="asked" :response="response" :period="period" />
        <ChartActions :question="asked" :response="response" :link-period="linkPeriod" />
      </template>
    </SeriesChart>
    <slot name="below" />
    <SeriesChart
      v-if="question !== null && question.quantile + question.share !== ''"
      title="Rate of events"
      line-name="all"
      :question="{ ...question, quantile: '', share: '' }"
      :time-window="timeWindow"
      @zoom="page.zoom = $event"
    />
    <p v-if="list.error.value !== null" role="alert" class="failed">
      The list of metrics is not up to date. {{ list.error.value }}
    </p>
    <p v-else-if="list.answer.value?.hasMore" class="secondary">The menu is full. The search finds more metrics.</p>
  </article>
</template>

<style scoped>
.metrics {
  width: 100%;
  max-width: 1800px;
  margin: 0 auto;
  padding: 12px 16px 32px;
}
nav {
  min-height: 28px;
}
nav [aria-current] {
  border-color: var(--accent);
  background: var(--selected);
  color: var(--accent);
}
@media (max-width: 760px) {
  .metrics {
    gap: 8px;
    padding: 8px;
  }
  /* One row that scrolls leaves the chart on the first screen. */
  nav {
    flex-wrap: nowrap;
    overflow-x: auto;
  }
}
</style>
