<script setup lang="ts">
/** One of Starling's own texts, in which backticks mark code. */
import { splitCode } from '../../domain/incident-text.ts';

defineProps<{ text: string }>();
</script>

<template>
  <component
    :is="part.isCode ? 'code' : 'span'"
    v-for="(part, i) in splitCode(text)"
    :key="i"
    :class="{ mono: part.isCode }"
    >{{ part.text }}</component
  >
</template>

<style scoped>
code {
  padding: 1px 4px;
  border-radius: var(--radius);
  background: var(--hover);
}
</style>
