<script setup lang="ts">
/** The charts that explain an incident of one machine, with the incident as a band. */
import { computed, ref } from 'vue';
import type { Finding } from '@starling/contract';
import { contentOf, firstKnownMs } from '../../domain/chart-content.js';
import { chartWindowOf } from '../../domain/incident-text.js';
import { chartsOf, explains, metricOf } from '../../domain/machine-charts.js';
import { pageTimeMs } from '../../stores/clock.js';
import { useMachineHistory } from '../../stores/machine-history.js';
import ChartCard from '../machine/ChartCard.vue';

/** The times are on the page clock. The component is created anew when the incident ends. */
const props = defineProps<{ finding: Finding; fromMs: number; untilMs: number | null }>();

/** If no chart explains the incident, as for an absence, these many charts show the state of the machine. */
const generalCharts = 2;
const canDraw = document.createElement('canvas').getContext('2d') !== null;
const timeWindow = chartWindowOf(props.fromMs, props.untilMs, pageTimeMs());
const history = useMachineHistory(
  props.finding.node,
  () => timeWindow,
  () => [metricOf(props.finding)].filter((metric) => metric !== ''),
);
const cursorMs = ref<number | null>(null);

const contents = computed(() => {
  const { value: answer } = history.answer;
  if (answer === null || !canDraw) return [];
  const { finding, fromMs, untilMs } = props;
  const incidents = [{ ...finding, fromMs, untilMs }];
  const charts = chartsOf(answer.metrics, [finding]);
  const explaining = charts.filter((chart) => explains(chart, finding));
  return (explaining.length > 0 ? explaining : charts.slice(0, generalCharts))
    .map((chart) => contentOf(chart, { ...answer, median: undefined, findings: [finding], incidents }))
    .filter((content) => Number.isFinite(firstKnownMs(content)));
});
</script>

<template>
  <div v-if="contents.length > 0" class="charts">
    <ChartCard
      v-for="content in contents"
      :key="content.chart.key"
      :content="content"
      note=""
      :cursor-ms="cursorMs"
      @point="cursorMs = $event"
    />
  </div>
  <p v-else-if="history.answer.value !== null || history.error.value !== null" class="secondary">
    No values are known for this period.
  </p>
</template>

<style scoped>
.charts {
  display: grid;
  grid-template-columns: repeat(auto-fit, minmax(min(100%, 400px), 1fr));
  gap: 12px;
}
</style>
