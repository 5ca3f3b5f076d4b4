<script setup lang="ts">
/** Charts side by side that share one cursor. */
import type { PlotContent } from '../../domain/chart-content.ts';
import ChartCard from '../../components/machine/ChartCard.vue';

/** `restingMsOf` returns the time whose values a chart shows while the pointer is elsewhere. */
defineProps<{
  contents: readonly PlotContent[];
  noteOf: (content: PlotContent) => string;
  restingMsOf?: (content: PlotContent) => number | null;
}>();
const cursorMs = defineModel<number | null>('cursorMs', { default: null });
</script>

<template>
  <div v-if="contents.length > 0" class="chart-grid">
    <ChartCard
      v-for="content in contents"
      :key="content.chart.key"
      :content="content"
      :note="noteOf(content)"
      :cursor-ms="cursorMs ?? restingMsOf?.(content) ?? null"
      @point="cursorMs = $event"
    />
  </div>
</template>
