<script setup lang="ts">
/** The past of one service, with its own changes and incidents: what its visitors got, and what it used. */
import { computed, ref } from 'vue';
import { filterOf, printable } from '@starling/contract';
import type { ServicePast } from '@starling/monitor/api';
import { ticksOf } from '../../domain/chart-changes.ts';
import type { PlotBand } from '../../../domain/chart-content.ts';
import { isInCharts, requestChartsOf } from '../../../domain/request-charts.ts';
import { firstQuestionOf, isBuiltIn, questionOf } from '../../../domain/series-question.ts';
import type { ChartRange } from '../../../domain/series.ts';
import type { HistoryWindow } from '../../../stores/machine-history.ts';
import { usePage } from '../../../stores/page.ts';
import { useMetricList } from '../../../stores/series.ts';
import RangeBar from '../../../components/metrics/RangeBar.vue';
import RequestCharts from '../../../components/metrics/RequestCharts.vue';
import SeriesChart from '../../../components/metrics/SeriesChart.vue';

const props = defineProps<{
  past: ServicePast;
  /** The units and workloads of the service itself. The past of a check also has the services that these need. */
  ownServices: readonly string[];
  range: ChartRange;
  timeWindow: HistoryWindow;
  bands: readonly PlotBand[];
}>();
defineSlots<{
  /** Follows the charts of the requests, or precedes all charts of a service that has no such charts. */
  default?: () => unknown;
}>();
const page = usePage();
const cursorMs = ref<number | null>(null);

/** The page "Metrics" has the further metrics of an application. */
const maxOwnMetrics = 4;
const service = computed(() => {
  const [first, second] = new Set(props.past.services.length === 1 ? props.past.services : props.ownServices);
  return second === undefined ? first : undefined;
});
const selection = computed(() => ({ filter: filterOf('service', [service.value ?? '']), node: props.past.node }));
const ownMetrics = useMetricList(
  () => (service.value === undefined ? null : ''),
  () => selection.value.filter,
).answer;
const metrics = computed(() => ownMetrics.value?.metrics ?? []);
const requestCharts = computed(() => requestChartsOf(metrics.value, selection.value));
const otherCharts = computed(() => [
  ...metrics.value
    .filter(({ name }) => !isBuiltIn(name) && !isInCharts(name, requestCharts.value))
    .slice(0, maxOwnMetrics)
    .map((metric) => ({ title: printable(metric.title), question: firstQuestionOf(metric, selection.value) })),
  ...props.past.series.map(({ title, metric, by, filter, node }) => ({
    title,
    question: questionOf(metric, { by, filter, node }),
  })),
]);
</script>

<template>
  <slot v-if="requestCharts.length === 0" />
  <section aria-label="Charts">
    <RangeBar :range="range" class="range" />
    <template v-if="requestCharts.length > 0">
      <RequestCharts
        v-model:cursor-ms="cursorMs"
        :charts="requestCharts"
        :time-window="timeWindow"
        :ticks="ticksOf(past.changes)"
        :bands="bands"
      />
      <slot />
    </template>
    <div class="chart-grid">
      <SeriesChart
        v-for="{ title, question } in otherCharts"
        :key="title"
        v-model:cursor-ms="cursorMs"
        :title="title"
        :question="question"
        :time-window="timeWindow"
        :ticks-of="() => ticksOf(past.changes)"
        :bands="bands"
        is-optional
        @zoom="page.zoom = $event"
      />
    </div>
  </section>
</template>

<style scoped>
section {
  margin-bottom: 12px;
}

.range {
  margin-bottom: 8px;
}
</style>
