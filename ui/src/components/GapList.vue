<script setup lang="ts">
/** Gaps with their remedies, and the commands for this installation. */
import { type GapInfo, placeOfGap, printable, stepsOfGap, timeOf } from '@starling/contract';
import { usePolicyEditing } from '../stores/policy.js';
import CodeText from './incident/CodeText.vue';
import CommandSteps from './settings/CommandSteps.vue';

defineProps<{ gaps: readonly GapInfo[]; now: string }>();
const { place, isLoaded } = usePolicyEditing();
const stateNotes: Readonly<Record<string, string>> = { failing: 'Needs attention: ', accepted: 'Left out: ' };
</script>

<template>
  <ul class="panel-text gaps">
    <li v-for="gap in gaps" :key="`${gap.reason} ${gap.subject}`">
      <p>
        {{ stateNotes[gap.state] }}<strong>{{ printable(gap.subject) }}</strong
        >{{ printable(placeOfGap(gap)) }}{{ gap.since ? `, since ${timeOf(gap.since, now)}` : '' }}:
        {{ printable(gap.text) }}
      </p>
      <p class="secondary"><CodeText :text="printable(gap.remedy)" /></p>
      <CommandSteps v-if="isLoaded" :steps="stepsOfGap(gap, place)" />
    </li>
  </ul>
</template>

<style scoped>
.gaps {
  display: grid;
  gap: 8px;
  margin: 0;
  list-style: none;
  overflow-wrap: anywhere;
}
.gaps p {
  margin: 0;
}
</style>
