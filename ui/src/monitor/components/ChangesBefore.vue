<script setup lang="ts">
/** What changed before findings of one cause began, and the way back. */
import { computed } from 'vue';
import { type Finding, titleOf } from '@starling/monitor/api';
import { plainRowsOf } from '../domain/plain-words.ts';
import RowLines from './incident/RowLines.vue';

const props = defineProps<{ findings: readonly Finding[] }>();
const rows = computed(() =>
  plainRowsOf(props.findings, { title: props.findings[0] ? titleOf([props.findings[0]]) : '' }).filter(
    ({ type }) => type === 'changed' || type === 'run',
  ),
);
</script>

<template>
  <RowLines :rows="rows" />
</template>
