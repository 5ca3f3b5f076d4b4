<script setup lang="ts">
/** The charts that an incident has kept, with the incident as a band. Their legends show the peak of the incident. */
import { computed, ref } from 'vue';
import type { IncidentReport, ReportChart } from '@starling/monitor/api';
import type { PlotContent, PlotTick } from '../../../domain/chart-content.ts';
import { formatSince } from '../../../domain/format.ts';
import { peakMsOf, plotOf } from '../../domain/report-charts.ts';
import ChartRow from '../ChartRow.vue';

const props = defineProps<{
  report: IncidentReport;
  charts: readonly ReportChart[];
  ticks: readonly PlotTick[];
  nowMs: number;
  pageMsOf: (time: string) => number;
}>();
const cursorMs = ref<number | null>(null);

const band = computed(() => {
  const { report, nowMs, pageMsOf } = props;
  const colour = report.severity === 'critical' ? '--failed' : '--suspect';
  return {
    fromMs: pageMsOf(report.start),
    toMs: report.end === null ? nowMs : pageMsOf(report.end),
    colour,
    label: '',
  };
});
const contents = computed(() => {
  const { report, charts, ticks } = props;
  const offsetMs = band.value.fromMs - Date.parse(report.start);
  return charts.map((chart) => plotOf(chart, offsetMs, band.value, ticks));
});

function restingMsOf(content: PlotContent): number | null {
  return props.report.end === null ? null : peakMsOf(content, band.value.fromMs, band.value.toMs);
}

function noteOf(content: PlotContent): string {
  const subject = props.charts.find(({ metric }) => metric === content.chart.key)?.subject ?? '';
  const atMs = cursorMs.value ?? restingMsOf(content);
  return `of ${subject}${atMs === null ? '' : `, at ${formatSince(atMs, props.nowMs)}`}`;
}
</script>

<template>
  <ChartRow v-model:cursor-ms="cursorMs" :contents="contents" :note-of="noteOf" :resting-ms-of="restingMsOf" />
</template>
