<script lang="ts">
import type { Severity } from '../domain/timeline.ts';

/** SVG paths around the origin. Each severity has its own shape, for people who cannot tell the colours apart. */
export const severityShapes: Readonly<Record<Severity, string>> = {
  critical: 'M-3.5-3.5h7v7h-7z',
  warning: 'M0-4 4.2 3.6h-8.4z',
  good: 'M-3.6 0a3.6 3.6 0 1 0 7.2 0a3.6 3.6 0 1 0-7.2 0',
  info: 'M-2.4 0a2.4 2.4 0 1 0 4.8 0a2.4 2.4 0 1 0-4.8 0',
};
</script>

<script setup lang="ts">
defineProps<{ severity: Severity }>();
</script>

<template>
  <svg viewBox="-5 -5 10 10" width="10" height="10" aria-hidden="true">
    <path :d="severityShapes[severity]" class="severity" :class="severity" />
  </svg>
</template>
