<script setup lang="ts">
/** The page "Metrics" with the monitor: the changes as ticks, the metrics of services, and the form of a new rule. */
import { computed, defineAsyncComponent, ref, shallowRef, useTemplateRef, watch } from 'vue';
import { isAgeOfTimestamp, type SeriesResponse } from '@starling/contract';
import type { AlertPreview } from '../../domain/alert-preview.ts';
import { changesOfChart, siteOfChart, ticksOf } from '../../domain/chart-changes.ts';
import type { PlotTick } from '../../../domain/chart-content.ts';
import type { AlertDraft } from '../../domain/rule-form.ts';
import { checkDuration, type SeriesQuestion, serviceCpu, serviceMemory } from '../../../domain/series-question.ts';
import { useRecentChanges } from '../../stores/changes.ts';
import { useChartWindow } from '../../../stores/chart-window.ts';
import { useNetwork } from '../../../stores/network.ts';
import { useServicePast } from '../../stores/service-past.ts';
import MetricsPage from '../../../components/metrics/MetricsPage.vue';

const AlertMe = defineAsyncComponent(() => import('./AlertMe.vue'));

const shortcutTitles = {
  [serviceCpu]: 'CPU of services',
  [serviceMemory]: 'Memory of services',
  [checkDuration]: 'Response time',
};

const metricsPage = useTemplateRef<{ question: SeriesQuestion | null }>('metricsPage');
const question = computed(() => metricsPage.value?.question ?? null);
const { timeWindow } = useChartWindow('1h');
const changes = useRecentChanges(() => timeWindow.value);
const network = useNetwork();
const alertPlace = useTemplateRef('alertPlace');
const wantsAlert = ref(false);
const alertDraft = shallowRef<AlertDraft | null>(null);
const preview = shallowRef<AlertPreview | null>(null);
const addedRule = ref('');
watch([wantsAlert, () => JSON.stringify(question.value)], () => (addedRule.value = ''));

/** A rule on the age of a Unix time needs the field `measure`, which the form cannot write. */
const isAge = computed(() => isAgeOfTimestamp(question.value?.metric ?? ''));

const site = (): string | null => question.value && siteOfChart(question.value);
const pastOfSite = useServicePast(site, () => timeWindow.value).answer;

function ticksOfChart(response: SeriesResponse): PlotTick[] {
  if (question.value === null) return [];
  const marked = site() === null ? changesOfChart(changes.value, question.value, response) : pastOfSite.value?.changes;
  return ticksOf(marked ?? [], network.isOneHost.value);
}
</script>

<template>
  <MetricsPage
    ref="metricsPage"
    :shortcut-titles="shortcutTitles"
    :ticks-of="ticksOfChart"
    :threshold="preview?.threshold"
    :spans="preview?.spans"
  >
    <template #actions="{ question: asked, response, period }">
      <button v-if="!isAge" type="button" class="button" :aria-expanded="wantsAlert" @click="wantsAlert = !wantsAlert">
        Alert me…
      </button>
      <Teleport v-if="wantsAlert && alertPlace && !isAge" :to="alertPlace">
        <AlertMe
          v-model:draft="alertDraft"
          v-model:added-name="addedRule"
          :question="asked"
          :response="response"
          :period="period"
          :is-live="timeWindow.endMs === null"
          @preview="preview = $event"
          @close="wantsAlert = false"
        />
      </Teleport>
    </template>
    <template #below><div v-show="wantsAlert" ref="alertPlace" /></template>
  </MetricsPage>
</template>
