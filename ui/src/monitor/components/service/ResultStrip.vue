<script setup lang="ts">
/** Draws one bar for each digit of a strip. `text` describes the strip for a screen reader. */
import { runsOf } from '../../domain/check-rows.ts';

defineProps<{ strip: string; text: string }>();
</script>

<template>
  <svg role="img" :aria-label="text" :viewBox="`0 0 ${strip.length} 4`" preserveAspectRatio="none">
    <title>{{ text }}</title>
    <path
      v-for="{ start, length, result } in runsOf(strip)"
      :key="start"
      :class="result"
      :d="`M${start} 2h${length}`"
    />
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
  stroke-width: 2.8;
  stroke-dasharray: 0.7 0.3;
}
.passed {
  stroke: color-mix(in srgb, var(--alive) 62%, var(--surface));
}
/* A failure is also higher, so the strip does not rely on colour. */
.mixed,
.failed {
  stroke: var(--suspect);
  stroke-width: 4;
}
.failed {
  stroke: var(--failed);
}
</style>
