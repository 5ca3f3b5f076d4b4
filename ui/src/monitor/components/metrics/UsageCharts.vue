<script setup lang="ts">
/** The CPU and the memory of the largest services, as two charts in the grid of a page. */
import { questionOf, serviceCpu, serviceMemory } from '../../../domain/series-question.ts';
import type { Period } from '../../../domain/view-history.ts';
import type { HistoryWindow } from '../../../stores/machine-history.ts';
import SeriesChart from '../../../components/metrics/SeriesChart.vue';

/** An empty `node` stands for all machines. */
defineProps<{ node: string; timeWindow: HistoryWindow }>();
const emit = defineEmits<{ zoom: [period: Period] }>();
const cursorMs = defineModel<number | null>('cursorMs', { default: null });

const titles = { [serviceCpu]: 'CPU', [serviceMemory]: 'Memory' };
</script>

<template>
  <SeriesChart
    v-for="(title, metric) in titles"
    :key="metric"
    v-model:cursor-ms="cursorMs"
    :title="`${title} of services`"
    :question="questionOf(metric, { node })"
    :time-window="timeWindow"
    is-optional
    @zoom="emit('zoom', $event)"
  />
</template>
