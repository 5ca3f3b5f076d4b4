<script setup lang="ts">
/** The page of one service: its present incidents, its availability, and the last day from each place. */
import { computed } from 'vue';
import { printable } from '@starling/contract';
import { isCheckOf } from '../../domain/check-rows.js';
import { useChecks } from '../../stores/checks.js';
import { useNetwork } from '../../stores/network.js';
import FindingLink from '../incident/FindingLink.vue';
import IncidentFrame from '../incident/IncidentFrame.vue';
import CheckDetails from './CheckDetails.vue';

const props = defineProps<{ name: string }>();
const network = useNetwork();
const { answer, error } = useChecks();
const check = computed(() => answer.value?.checks.find(({ name }) => name === props.name));
const causes = computed(() => {
  const { value: findings } = network.presentFindings;
  const own = findings.filter((finding) => check.value !== undefined && isCheckOf(check.value, finding));
  const keys = new Set(own.map(({ key, causeKey = key }) => causeKey));
  return findings.filter(({ key }) => keys.has(key));
});
</script>

<template>
  <IncidentFrame :title="printable(name)" :error="answer === null ? error : null" :is-loading="answer === null">
    <template v-if="answer !== null && check !== undefined">
      <p v-for="cause in causes" :key="cause.key" class="cause">
        <template v-if="!isCheckOf(check, cause)">Cause: {{ printable(cause.sentence) }} </template>
        <FindingLink :finding="cause" />
      </p>
      <CheckDetails :check="check" :answer="answer" :error="error" />
    </template>
    <p v-else-if="answer !== null" class="secondary">This node knows no service of this name.</p>
  </IncidentFrame>
</template>

<style scoped>
.cause {
  margin-bottom: 12px;
}
</style>
