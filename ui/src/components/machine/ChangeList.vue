<script setup lang="ts">
/** The changes in the period of the charts, which the charts show as ticks. The change at the cursor is highlighted. */
import { computed, ref } from 'vue';
import type { PlotTick } from '../../domain/chart-content.ts';
import { formatSince } from '../../domain/format.ts';
import type { Period } from '../../domain/view-history.ts';
import { useNetwork } from '../../stores/network.ts';

const props = defineProps<{ changes: readonly PlotTick[]; period: Period; cursorMs: number | null }>();
const network = useNetwork();
const showsAll = ref(false);

const maxFolded = 4;
/** The cursor is at a change if it is within this share of the chart's width. */
const cursorReach = 0.01;

const inPeriod = computed(() =>
  props.changes.filter(({ atMs }) => atMs >= props.period.fromMs && atMs <= props.period.toMs).reverse(),
);
const shown = computed(() => (showsAll.value ? inPeriod.value : inPeriod.value.slice(0, maxFolded)));
const isAtCursor = (atMs: number): boolean =>
  props.cursorMs !== null && Math.abs(atMs - props.cursorMs) <= cursorReach * (props.period.toMs - props.period.fromMs);
</script>

<template>
  <ul v-if="inPeriod.length > 0" class="changes" aria-label="Changes in this period" data-testid="changes">
    <li v-for="({ atMs, text }, i) in shown" :key="i" :class="{ pointed: isAtCursor(atMs) }">
      <span class="tick" aria-hidden="true" /><span class="secondary">{{
        formatSince(atMs, network.nowMs.value)
      }}</span>
      {{ text }}
    </li>
    <li v-if="shown.length < inPeriod.length">
      <button type="button" class="link" @click="showsAll = true">and {{ inPeriod.length - shown.length }} more</button>
    </li>
  </ul>
</template>

<style scoped>
.changes {
  display: flex;
  flex-wrap: wrap;
  gap: 2px 12px;
  padding-bottom: 8px;
}
li {
  padding: 0 4px;
  border-radius: 4px;
  overflow-wrap: anywhere;
}
.pointed {
  background: var(--hover);
}
.tick {
  display: inline-block;
  margin-right: 6px;
  border: 4px solid transparent;
  border-top: 7px solid var(--accent);
  border-bottom: 0;
}
</style>
