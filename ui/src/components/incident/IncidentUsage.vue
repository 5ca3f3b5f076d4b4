<script setup lang="ts">
/** The series that has made a rule fire, or else the CPU and the memory of the incident's service. The incident is a band. */
import { computed } from 'vue';
import { printable, replicaLabel, type SeriesResponse } from '@starling/contract';
import { parseSubject } from '@starling/features';
import { chartWindowOf } from '../../domain/incident-text.js';
import type { DatedIncident } from '../../domain/logged-incidents.js';
import { questionOfAlert } from '../../domain/series-question.js';
import { scopeOf, usageOf } from '../../domain/service-scope.js';
import { pageTimeMs } from '../../stores/clock.js';
import { emptyGraph, useGraph } from '../../stores/graph.js';
import SeriesChart from '../metrics/SeriesChart.vue';
import UsageCharts from '../metrics/UsageCharts.vue';

/** The component is created anew when the incident ends. */
const props = defineProps<{ incident: DatedIncident }>();
const { fromMs, untilMs, finding } = props.incident;
const { about = '' } = finding;
const graph = useGraph(parseSubject(about).node || undefined);
const timeWindow = chartWindowOf(fromMs, untilMs, pageTimeMs());
const colour = finding.severity === 'critical' ? '--failed' : '--suspect';
const bands = [{ fromMs, toMs: untilMs ?? Number.MAX_SAFE_INTEGER, colour, label: '' }];

const usage = computed(() =>
  usageOf([about, ...scopeOf(graph.value ?? emptyGraph, about).members.map(({ id }) => id)]),
);

const alert = questionOfAlert(finding);
const { metric, threshold, thresholdText } = finding.evidence;
const remark = String(metric).includes(`${replicaLabel}=`) ? ' of all replicas; the threshold is for each' : '';

/** The threshold of a rule on an increase does not fit the chart of a rate. */
function thresholdOf({ metric: { unit } }: SeriesResponse): number | null {
  const isRate = /\/s|%/.test(String(thresholdText));
  return typeof threshold === 'number' && (isRate || !unit.endsWith('/s')) ? threshold : null;
}
</script>

<template>
  <SeriesChart
    v-if="alert !== null"
    :title="printable(alert.metric) + remark"
    :question="alert"
    :time-window="timeWindow"
    :threshold-of="thresholdOf"
    :bands="bands"
  />
  <div v-else-if="usage.services.length > 0" class="chart-grid">
    <UsageCharts v-bind="usage" :time-window="timeWindow" :changes="incident.finding.changes" :bands="bands" />
  </div>
</template>
