<script setup lang="ts">
/** Says that findings are silenced, and offers to undo that. Shows nothing if none of them is. */
import { describeSilence, type Finding } from '@starling/monitor/api';
import { computed, defineAsyncComponent } from 'vue';
import { formatCount, formatDateTime } from '../../domain/format.ts';
import { usePage } from '../../stores/page.ts';

const SilenceUndo = defineAsyncComponent(() => import('./SilenceUndo.vue'));

const props = defineProps<{
  findings: readonly Finding[];
  /** True if the page lists the silences, each with its own button. */
  hasSilenceList?: boolean;
}>();
const page = usePage();

const text = computed(() => {
  const silences = props.findings.flatMap(({ silence }) => silence ?? []);
  const [first] = silences;
  if (first === undefined) return '';
  const share =
    silences.length < props.findings.length
      ? `${formatCount(silences.length)} of ${formatCount(props.findings.length)} `
      : '';
  if (silences.some(({ id }) => id !== first.id)) return `${share}silenced`;
  return `${share}${describeSilence(first, formatDateTime)}${first.reason === '' ? '' : `: ${first.reason}`}`;
});
</script>

<template>
  <span v-if="text !== ''" class="note secondary" data-testid="silence-note">{{ text }}</span>
  <SilenceUndo v-if="text !== '' && page.pastMs === null" :findings="findings" :is-only-for-mutes="hasSilenceList" />
</template>

<style scoped>
.note {
  margin-left: 8px;
  padding: 0 6px;
  border: 1px solid var(--border);
  border-radius: var(--radius);
}
</style>
