<script setup lang="ts">
/** Gaps with their remedies, and the commands for this installation. */
import { groupBy, printable, timeOf } from '@starling/contract';
import { type GapInfo, placeOfGap, stepsOfGap } from '@starling/monitor/api';
import { computed } from 'vue';
import { usePolicyEditing } from '../stores/policy.ts';
import CodeText from './incident/CodeText.vue';
import CommandSteps from '../../components/CommandSteps.vue';

const props = defineProps<{ gaps: readonly GapInfo[]; now: string }>();
const { place, isLoaded } = usePolicyEditing();
const stateNotes: Readonly<Record<string, string>> = { failing: 'Needs attention: ', accepted: 'Left out: ' };
/** Limits with one reason share one entry. Each counted gap keeps its own entry. */
const shown = computed(() =>
  [
    ...groupBy(props.gaps, (gap) =>
      gap.state === 'accepted' ? `${gap.reason} ${gap.text} ${placeOfGap(gap)}` : gap,
    ).values(),
  ].map((alike) => ({ ...alike[0], subject: alike.map(({ subject }) => subject).join(', ') })),
);
</script>

<template>
  <ul class="panel-text gaps">
    <li v-for="gap in shown" :key="`${gap.reason} ${gap.subject}`">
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
}
</style>
