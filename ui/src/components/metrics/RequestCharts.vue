<script setup lang="ts">
/** The rate, the errors and the duration of a service's requests, in one row. */
import type { PlotBand, PlotTick } from '../../domain/chart-content.ts';
import type { RequestChart } from '../../domain/request-charts.ts';
import type { HistoryWindow } from '../../stores/machine-history.ts';
import { usePage } from '../../stores/page.ts';
import SeriesChart from './SeriesChart.vue';

defineProps<{
  charts: readonly RequestChart[];
  timeWindow: HistoryWindow;
  ticks: readonly PlotTick[];
  bands?: readonly PlotBand[];
}>();
const cursorMs = defineModel<number | null>('cursorMs', { default: null });
const page = usePage();
</script>

<template>
  <div class="chart-grid requests" data-testid="request-charts">
    <SeriesChart
      v-for="{ title, lineName, question } in charts"
      :key="title"
      v-model:cursor-ms="cursorMs"
      :title="title"
      :line-name="lineName"
      :question="question"
      :time-window="timeWindow"
      :ticks-of="() => ticks"
      :bands="bands"
      @zoom="page.zoom = $event"
    />
  </div>
</template>

<style scoped>
.requests {
  margin-bottom: 12px;
}
</style>
