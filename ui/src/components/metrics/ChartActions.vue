<script setup lang="ts">
/** Takes a chart elsewhere: as a table for a spreadsheet, or as a link. */
import { csvMediaType, seriesCsv, type SeriesResponse } from '@starling/contract';
import { useClipboard } from '@vueuse/core';
import type { Period } from '../../domain/view-history.ts';
import { usePage } from '../../stores/page.ts';

const props = defineProps<{ response: SeriesResponse; linkPeriod: Period }>();
const page = usePage();
const { copy, copied } = useClipboard({ legacy: true });
const downloadMs = 60_000;

function download(): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([seriesCsv(props.response)], { type: csvMediaType }));
  link.download = `${props.response.metric.name}.csv`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), downloadMs);
}

/** The link names the metric and the period, so that its reader sees the same chart tomorrow. */
function copyLink(): Promise<void> {
  return copy(
    page.address({ metric: page.metric ?? props.response.metric.name, zoom: props.linkPeriod, pastMs: null }),
  );
}
</script>

<template>
  <button type="button" class="button" title="Download these values" @click="download">CSV</button>
  <button type="button" class="button" title="Copy a link to this chart and this period" @click="copyLink">
    {{ copied ? 'Copied' : 'Copy link' }}
  </button>
</template>
