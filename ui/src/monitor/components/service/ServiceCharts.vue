<script setup lang="ts">
/** The past of one service, with its own changes and incidents: what its visitors got, and what it used. */
import { computed, ref } from 'vue';
import { filterOf, printable } from '@starling/contract';
import type { ServicePast } from '@starling/monitor/api';
import { ticksOf } from '../../domain/chart-changes.ts';
import type { PlotBand } from '../../../domain/chart-content.ts';
import { firstGroupingOf, isBuiltIn, questionOf } from '../../../domain/series-question.ts';
import type { ChartRange } from '../../../domain/series.ts';
import type { HistoryWindow } from '../../../stores/machine-history.ts';
import { usePage } from '../../../stores/page.ts';
import { useMetricList } from '../../../stores/series.ts';
import RangeBar from '../../../components/metrics/RangeBar.vue';
import SeriesChart from '../../../components/metrics/SeriesChart.vue';

const props = defineProps<{
  past: ServicePast;
  range: ChartRange;
  timeWindow: HistoryWindow;
  bands: readonly PlotBand[];
}>();
const page = usePage();
const cursorMs = ref<number | null>(null);

/** The page "Metrics" has the further metrics of an application. */
const maxOwnMetrics = 4;
const serviceFilter = (): string => filterOf('service', props.past.services);
const ownMetrics = useMetricList(() => (props.past.services.length === 1 ? '' : null), serviceFilter).answer;
const ofApplication = computed(() =>
  (props.past.services.length === 1 ? (ownMetrics.value?.metrics ?? []) : [])
    .filter(({ name }) => !isBuiltIn(name))
    .slice(0, maxOwnMetrics)
    .map((metric) => ({
      title: printable(metric.title),
      metric: metric.name,
      by: firstGroupingOf(metric),
      filter: serviceFilter(),
      node: props.past.node,
    })),
);
</script>

<template>
  <section aria-label="Charts">
    <RangeBar :range="range" class="range" />
    <div class="chart-grid">
      <SeriesChart
        v-for="{ title, metric, by, filter, node } in [...ofApplication, ...past.series]"
        :key="title"
        v-model:cursor-ms="cursorMs"
        :title="title"
        :question="questionOf(metric, { by, filter, node })"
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
