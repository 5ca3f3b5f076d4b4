<script setup lang="ts">
/** Chooses the time that the charts of a page show. */
import { formatPeriod, formatSince } from '../../domain/format.ts';
import { type ChartRange, chartRangeNames, chartRanges } from '../../domain/series.ts';
import { useNetwork } from '../../stores/network.ts';
import { usePage } from '../../stores/page.ts';

defineProps<{ range: ChartRange }>();
const network = useNetwork();
const page = usePage();

function choose(name: ChartRange): void {
  page.zoom = null;
  page.range = name;
}
</script>

<template>
  <div class="controls range-bar">
    <div class="segments" role="group" aria-label="Time range">
      <button
        v-for="name in chartRangeNames"
        :key="name"
        type="button"
        :aria-pressed="page.zoom === null && name === range"
        @click="choose(name)"
      >
        {{ chartRanges[name].text }}
      </button>
    </div>
    <template v-if="page.zoom !== null">
      <button type="button" class="button" @click="page.zoom = null">Reset zoom</button>
      <span>{{ formatPeriod(page.zoom.fromMs, page.zoom.toMs, network.nowMs.value) }}</span>
    </template>
    <template v-if="page.pastMs !== null">
      <button type="button" class="button" @click="page.pastMs = null">Live</button>
      <span v-if="page.zoom === null">Up to {{ formatSince(page.pastMs, network.nowMs.value) }}</span>
    </template>
    <slot />
  </div>
</template>

<style scoped>
.range-bar {
  gap: 4px 12px;
}
@media (max-width: 420px) {
  .segments button {
    padding: 0 8px;
  }
}
</style>
