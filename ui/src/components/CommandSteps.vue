<script setup lang="ts">
/** Commands or lines of YAML that a person must use, each with a button that copies it. */
import type { EditInstructions } from '@starling/contract';
import { useClipboard } from '@vueuse/core';

defineProps<{ steps: readonly EditInstructions[] }>();
const { copy, copied, text: copiedText } = useClipboard({ legacy: true });
</script>

<template>
  <div v-for="{ lead, text } in steps" :key="lead" class="step">
    <p class="secondary">{{ lead }}</p>
    <code class="command" data-testid="command">{{ text }}</code>
    <button type="button" class="button" @click="copy(text)">
      {{ copied && copiedText === text ? 'Copied' : 'Copy' }}
    </button>
  </div>
</template>

<style scoped>
.step {
  display: grid;
  grid-template-columns: minmax(0, 1fr) auto;
  align-items: start;
  gap: 4px 8px;
}
p {
  grid-column: 1 / -1;
}
.command {
  white-space: pre-wrap;
}
</style>
