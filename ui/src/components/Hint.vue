<script setup lang="ts">
/** The gateway's warning, or else its hint while nothing is wrong. Text between backticks is a command. */
import { computed } from 'vue';
import { learningSeconds, printable } from '@starling/contract';
import { stateSeconds } from '../domain/network-view.ts';
import { useNetwork } from '../stores/network.ts';

const network = useNetwork();
/** The hint of the demo invites a fault, which a node that has just started could not explain. */
const hasLearned = computed(() => {
  const shown = network.newest.value?.nodes.get(network.newest.value.asOf.node);
  return shown !== undefined && stateSeconds(shown, network.nowMs.value) >= learningSeconds;
});
const parts = computed(() => {
  const isQuiet = !network.hasProblems.value && network.status.value.detail === null;
  const line = network.warning.value ?? (isQuiet && hasLearned.value ? network.hint.value : null);
  return line === null ? [] : printable(line).split('`');
});
</script>

<template>
  <p v-if="parts.length > 0" class="hint secondary" data-testid="hint">
    <component :is="i % 2 === 1 ? 'code' : 'span'" v-for="(part, i) in parts" :key="i">{{ part }}</component>
  </p>
</template>

<style scoped>
.hint {
  flex-basis: 100%;
  margin-top: 4px;
}
code {
  padding: 1px 4px;
  border-radius: var(--radius);
  background: var(--hover);
  color: var(--text);
  font: 12px var(--font-mono);
  user-select: all;
}
</style>
