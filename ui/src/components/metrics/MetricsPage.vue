<script setup lang="ts">
/** The page "Metrics": one chart of any metric. The address of the page holds everything that the user has chosen. */
import { computed, defineAsyncComponent, onMounted, ref, shallowRef, useTemplateRef } from 'vue';
import { isAgeOfTimestamp, printable, type SeriesResponse } from '@starling/contract';
import type { AlertPreview } from '../../monitor/domain/alert-preview.ts';
import { changesOfChart, siteOfChart, ticksOf } from '../../monitor/domain/chart-changes.ts';
import type { PlotTick } from '../../domain/chart-content.ts';
import type { AlertDraft } from '../../monitor/domain/rule-form.ts';
import {
  addressOfQuestion,
  checkDuration,
  questionOfAddress,
  serviceCpu,
  serviceMemory,
} from '../../domain/series-question.ts';
import { useRecentChanges } from '../../monitor/stores/changes.ts';
import { useChartWindow } from '../../stores/chart-window.ts';
import { useNetwork } from '../../stores/network.ts';
import { usePage } from '../../stores/page.ts';
import { useMetricList } from '../../stores/series.ts';
import { useServicePast } from '../../monitor/stores/service-past.ts';
import ChartActions from './ChartActions.vue';
import MetricLink from './MetricLink.vue';
import QuestionMenus from './QuestionMenus.vue';
import RangeBar from './RangeBar.vue';
import SeriesChart from './SeriesChart.vue';

const AlertMe = defineAsyncComponent(() => import('../../monitor/components/metrics/AlertMe.vue'));

const machineCpu = 'system.cpu.utilization';
const shortcutTitles: Readonly<Record<string, string>> = {
  [serviceCpu]: 'CPU of services',
  [serviceMemory]: 'Memory of services',
  [checkDuration]: 'Response time',
  [machineCpu]: 'CPU of machines',
  'system.memory.utilization': 'Memory of machines',
  'system.filesystem.utilization': 'Disks',
};

const page = usePage();
const list = useMetricList(() => '');
const { range, timeWindow } = useChartWindow('1h');
const changes = useRecentChanges(() => timeWindow.value);
const network = useNetwork();
const alertPlace = useTemplateRef('alertPlace');
const wantsAlert = ref(false);
const alertDraft = shallowRef<AlertDraft | null>(null);
const preview = shallowRef<AlertPreview | null>(null);

const metrics = computed(() => list.answer.value?.metrics ?? []);
const shortcuts = computed(() =>
  Object.keys(shortcutTitles).filter((shortcut) => metrics.value.some(({ name }) => name === shortcut)),
);
/** Null until the list tells whether any machine measures its services. */
const question = computed(() => {
  const isListed = list.answer.value !== null || list.error.value !== null;
  const metric = page.metric ?? (isListed ? (shortcuts.value[0] ?? machineCpu) : null);
  return metric === null ? null : questionOfAddress(metric, page.chart, metrics.value);
});
const title = computed(() => {
  const name = question.value?.metric ?? '';
  return printable(metrics.value.find((metric) => metric.name === name)?.title ?? name);
});
/** A rule on the age of a Unix time needs the field `measure`, which the form cannot write. */
const isAge = computed(() => isAgeOfTimestamp(question.value?.metric ?? ''));

const site = (): string | null => question.value && siteOfChart(question.value);
const pastOfSite = useServicePast(site, () => timeWindow.value).answer;

function ticksOfChart(response: SeriesResponse): PlotTick[] {
  if (question.value === null) return [];
  const marked = site() === null ? changesOfChart(changes.value, question.value, response) : pastOfSite.value?.changes;
  return ticksOf(marked ?? [], network.isOneHost.value);
}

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
        >{{ shortcutTitles[metric] }}</MetricLink
      >
    </nav>
    <p v-if="question === null" class="muted">Asking the machines ...</p>
    <SeriesChart
      v-else
      :title="title"
      :question="question"
      :time-window="timeWindow"
      :ticks-of="ticksOfChart"
      :threshold="preview?.threshold"
      :spans="preview?.spans"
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
      <template #actions="{ question: asked, response, period }">
        <button
          v-if="!isAge"
          type="button"
          class="button"
          :aria-expanded="wantsAlert"
          @click="wantsAlert = !wantsAlert"
        >
          Alert me…
        </button>
        <Teleport v-if="wantsAlert && alertPlace && !isAge" :to="alertPlace">
          <AlertMe
            v-model:draft="alertDraft"
            :question="asked"
            :response="response"
            :period="period"
            :is-live="timeWindow.endMs === null"
            @preview="preview = $event"
            @close="wantsAlert = false"
          />
        </Teleport>
        <ChartActions :response="response" :period="period" />
      </template>
    </SeriesChart>
    <div v-show="wantsAlert" ref="alertPlace" />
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
