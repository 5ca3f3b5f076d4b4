<script setup lang="ts">
/** The last day of a check, as one bar for each slot. */
import { computed } from 'vue';
import type { ChecksResponse } from '@starling/monitor/api';
import { describeStrip } from '../../domain/check-rows.ts';
import ResultStrip from './ResultStrip.vue';

const props = defineProps<{ strip: string; isDown: boolean; answer: ChecksResponse }>();
const text = computed(() => describeStrip(props.strip, props.answer, Date.parse(props.answer.asOf.time)));
/** An outage that lasts is red, even if the present slot began with probes that passed. */
const shown = computed(() => (props.isDown ? `${props.strip.slice(0, -1)}2` : props.strip));
</script>

<template>
  <ResultStrip :strip="shown" :text="text" />
</template>
