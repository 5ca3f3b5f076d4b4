<script setup lang="ts">
/** Takes the place of the list of services at a past moment: what used the CPU and the memory in the hour up to then. */
import { computed } from 'vue';
import { refDebounced } from '@vueuse/core';
import { chartRanges } from '../../../domain/series.ts';
import { usePage } from '../../../stores/page.ts';
import UsageCharts from './UsageCharts.vue';

const page = usePage();
/** A drag on the timeline changes the moment with each movement. */
const endMs = refDebounced(
  computed(() => page.pastMs),
  400,
);
</script>

<template>
  <div class="chart-grid" data-testid="past-usage">
    <UsageCharts node="" :time-window="{ spanMs: chartRanges['1h'].ms, endMs }" />
  </div>
</template>
