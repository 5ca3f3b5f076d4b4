<script setup lang="ts">
/** The share of the other machines that a record has reached, over the time since its signature. */
import { computed } from 'vue';
import { delayText, totalSeconds, type Trace } from '../../domain/spread.ts';
import { useNetwork } from '../../stores/network.ts';

const props = defineProps<{ trace: Trace; others: number }>();
const { memberNoun } = useNetwork();
const endSeconds = computed(() => Math.max(0.001, totalSeconds(props.trace)));
const line = computed(() => {
  const steps = props.trace.arrivals.map(
    ({ delaySeconds }, index) =>
      `H${(96 * delaySeconds) / endSeconds.value}V${100 - (100 * (index + 1)) / props.others}`,
  );
  return `M0 100${steps.join('')}H100`;
});
const text = computed(() => {
  const half = props.trace.arrivals[Math.ceil(props.others / 2) - 1];
  return half === undefined
    ? `Fewer than half of the ${memberNoun.value}s have reported.`
    : `Half of the ${memberNoun.value}s have it after ${delayText(half.delaySeconds)}.`;
});
</script>

<template>
  <figure class="small secondary" data-testid="reach-curve">
    <span class="top">100 %</span>
    <svg role="img" :aria-label="text" viewBox="0 0 100 100" preserveAspectRatio="none">
      <path class="area" :d="`${line}V100z`" />
      <path class="line" :d="line" />
    </svg>
    <figcaption>
      <span>0</span> <span>{{ text }}</span> <span>{{ delayText(endSeconds) }}</span>
    </figcaption>
  </figure>
</template>

<style scoped>
figure {
  display: grid;
  grid-template-columns: auto minmax(0, 1fr);
  gap: 4px 8px;
  margin: 8px 16px;
}
svg {
  width: 100%;
  height: 140px;
  overflow: visible;
  border: solid var(--border-strong);
  border-width: 0 0 1px 1px;
}
.area {
  fill: var(--selected);
}
.line {
  fill: none;
  stroke: var(--accent);
  stroke-width: 2;
  vector-effect: non-scaling-stroke;
}
figcaption {
  display: flex;
  grid-column: 2;
  justify-content: space-between;
  gap: 12px;
}
figcaption > :last-child {
  white-space: nowrap;
}
</style>
