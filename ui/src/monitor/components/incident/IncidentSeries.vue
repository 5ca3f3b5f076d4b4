<script setup lang="ts">
/** The series that the node has selected for an incident. The incident is a band. */
import type { SelectedSeries } from '@starling/monitor/api';
import type { PlotTick } from '../../../domain/chart-content.ts';
import { chartWindowOf } from '../../domain/incident-text.ts';
import type { DatedIncident } from '../../domain/logged-incidents.ts';
import { questionOf } from '../../../domain/series-question.ts';
import { pageTimeMs } from '../../../stores/clock.ts';
import SeriesChart from '../../../components/metrics/SeriesChart.vue';

/** The component is created anew when the incident ends. */
const props = defineProps<{ incident: DatedIncident; series: readonly SelectedSeries[]; ticks: readonly PlotTick[] }>();
const { fromMs, untilMs, finding } = props.incident;
const timeWindow = chartWindowOf(fromMs, untilMs, pageTimeMs());
const colour = finding.severity === 'critical' ? '--failed' : '--suspect';
const bands = [{ fromMs, toMs: untilMs ?? Number.MAX_SAFE_INTEGER, colour, label: '' }];
</script>

<template>
  <div v-if="series.length > 0" class="chart-grid">
    <SeriesChart
      v-for="{ title, metric, threshold, ...fields } in series"
      :key="title"
      :title="title"
      :question="questionOf(metric, fields)"
      :time-window="timeWindow"
      :threshold="threshold"
      :ticks-of="() => ticks"
      :bands="bands"
      is-optional
    />
  </div>
</template>
