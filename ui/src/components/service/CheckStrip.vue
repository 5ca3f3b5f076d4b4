<script setup lang="ts">
/** The last day of a check, as one bar for each slot. */
import { computed } from 'vue';
import type { ChecksResponse } from '@starling/contract';
import { describeStrip, runsOf } from '../../domain/check-rows.js';

const props = defineProps<{ strip: string; isDown: boolean; answer: ChecksResponse }>();
const text = computed(() => describeStrip(props.strip, props.answer, Date.parse(props.answer.asOf.time)));
/** An outage that lasts is red, even if the present slot began with probes that passed. */
const runs = computed(() => runsOf(props.isDown ? `${props.strip.slice(0, -1)}2` : props.strip));
</script>

<template>
  <svg role="img" :aria-label="text" :viewBox="`0 0 ${strip.length} 3`" preserveAspectRatio="none">
    <title>{{ text }}</title>
    <path v-for="{ start, length, result } in runs" :key="start" :class="result" :d="`M${start} 1.5h${length}`" />
  </svg>
</template>

<style scoped>
svg {
  display: block;
  width: 100%;
  height: 18px;
}
path {
  stroke: var(--border);
  stroke-width: 2;
  stroke-dasharray: 0.75 0.25;
}
.passed {
  stroke: color-mix(in srgb, var(--alive) 55%, var(--surface));
}
/* A failure is also higher, so the strip does not rely on colour. */
.mixed,
.failed {
  stroke: var(--suspect);
  stroke-width: 3;
}
.failed {
  stroke: var(--failed);
}
</style>
