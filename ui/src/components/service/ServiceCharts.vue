<script setup lang="ts">
/** The past of one service, with its own changes and incidents: what its visitors got, and what it used. */
import { computed, ref } from 'vue';
import { type Change, type CheckInfo, printable } from '@starling/contract';
import type { PlotBand } from '../../domain/chart-content.js';
import {
  checkDuration,
  checkUp,
  filterOf,
  firstGroupingOf,
  isBuiltIn,
  questionOf,
  siteRequests,
} from '../../domain/series-question.js';
import type { ChartRange } from '../../domain/series.js';
import type { HistoryWindow } from '../../stores/machine-history.js';
import { usePage } from '../../stores/page.js';
import { useMetricList } from '../../stores/series.js';
import RangeBar from '../metrics/RangeBar.vue';
import SeriesChart from '../metrics/SeriesChart.vue';
import UsageCharts from '../metrics/UsageCharts.vue';

/** `services`: the values of the label `service`. `node`: the machine that runs them, or empty for all machines. */
const props = defineProps<{
  checks: readonly Pick<CheckInfo, 'name' | 'entrance'>[];
  services: readonly string[];
  node: string;
  range: ChartRange;
  timeWindow: HistoryWindow;
  changes: readonly Change[];
  bands: readonly PlotBand[];
}>();
const page = usePage();
const cursorMs = ref<number | null>(null);
const changesOf = (): readonly Change[] => props.changes;

const ofChecks = computed(() => {
  const names = props.checks.map(({ name }) => name);
  const sites = props.checks.flatMap(({ name, entrance }) => (entrance === undefined ? [] : name));
  const filter = filterOf('check', names);
  // The lines of a single check are the machines that probe it.
  const by = names.length === 1 ? 'machine' : 'check';
  const ofProbes = [
    { title: 'Response time', question: questionOf(checkDuration, { filter, by }), isOptional: false },
    { title: 'Passed probes', question: questionOf(checkUp, { filter, by }), isOptional: false },
  ];
  const requests = questionOf(siteRequests, { filter: filterOf('site', sites) });
  return [
    ...(names.length === 0 ? [] : ofProbes),
    ...(sites.length === 0 ? [] : [{ title: 'Real requests', question: requests, isOptional: true }]),
  ];
});

/** The page "Metrics" has the further metrics of an application. */
const maxOwnMetrics = 4;
const serviceFilter = (): string => filterOf('service', props.services);
const ownMetrics = useMetricList(() => (props.services.length === 1 ? '' : null), serviceFilter).answer;
const ofApplication = computed(() =>
  (props.services.length === 1 ? (ownMetrics.value?.metrics ?? []) : [])
    .filter(({ name }) => !isBuiltIn(name))
    .slice(0, maxOwnMetrics)
    .map((metric) => ({
      title: printable(metric.title),
      question: questionOf(metric.name, { by: firstGroupingOf(metric), filter: serviceFilter(), node: props.node }),
      isOptional: true,
    })),
);
</script>

<template>
  <section aria-label="Charts">
    <RangeBar :range="range" class="range" />
    <div class="chart-grid">
      <SeriesChart
        v-for="{ title, question, isOptional } in [...ofChecks, ...ofApplication]"
        :key="title"
        v-model:cursor-ms="cursorMs"
        :title="title"
        :question="question"
        :time-window="timeWindow"
        :changes-of="changesOf"
        :bands="bands"
        :is-optional="isOptional"
        @zoom="page.zoom = $event"
      />
      <UsageCharts
        v-if="services.length > 0"
        v-model:cursor-ms="cursorMs"
        :services="services"
        :node="node"
        :time-window="timeWindow"
        :changes="changes"
        :bands="bands"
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
