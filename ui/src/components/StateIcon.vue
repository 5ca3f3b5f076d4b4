<script setup lang="ts">
/** The symbol of a state, with the same shape as in the graph. */
import type { NodeState } from '../domain/node-state.ts';

defineProps<{ state: NodeState }>();
</script>

<template>
  <svg
    class="state-icon"
    :class="state"
    viewBox="0 0 12 12"
    width="12"
    height="12"
    fill="none"
    stroke="currentColor"
    stroke-width="1.5"
    aria-hidden="true"
  >
    <circle v-if="state === 'alive'" cx="6" cy="6" r="3.1" fill="currentColor" />
    <template v-else-if="state === 'suspect'">
      <circle cx="6" cy="6" r="4.6" stroke-dasharray="2.6 2.2" />
      <circle cx="6" cy="6" r="1.6" fill="currentColor" stroke="none" />
    </template>
    <path v-else-if="state === 'failed'" d="M1.4 1.4h9.2v9.2H1.4ZM3.8 3.8l4.4 4.4M8.2 3.8 3.8 8.2" />
    <circle v-else cx="6" cy="6" r="4.5" />
  </svg>
</template>
