<script setup lang="ts">
/** Takes a chart elsewhere: as a table for a spreadsheet, or as a link. */
import { csvMediaType, seriesCsv, type SeriesResponse } from '@starling/contract';
import { useClipboard } from '@vueuse/core';
import { addressOfQuestion, type SeriesQuestion } from '../../domain/series-question.ts';
import type { Period } from '../../domain/view-history.ts';
import { usePage } from '../../stores/page.ts';

const props = defineProps<{ question: SeriesQuestion; response: SeriesResponse; linkPeriod: Period }>();
const page = usePage();
const { copy, copied } = useClipboard({ legacy: true });
const downloadMs = 60_000;

function download(): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([seriesCsv(props.response)], { type: csvMediaType }));
  const { metric, quantile, share } = props.response;
  link.download = `${metric.name}${quantile === undefined ? '' : '-percentiles'}${share === undefined ? '' : '-share'}.csv`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), downloadMs);
}

/** The link names the metric and the period, so that its reader sees the same chart tomorrow. */
function copyLink(): Promise<void> {
  return copy(page.address({ ...addressOfQuestion(props.question), zoom: props.linkPeriod, pastMs: null }));
}
</script>

<template>
  <button type="button" class="button" title="Download these values" @click="download">CSV</button>
  <button type="button" class="button" title="Copy a link to this chart and this period" @click="copyLink">
    {{ copied ? 'Copied' : 'Copy link' }}
  </button>
</template>
