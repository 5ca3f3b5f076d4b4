<script setup lang="ts">
/** Says why findings send no message. Shows nothing if one of the findings or of their victims alerts. */
import { explainQuiet, type Finding } from '@starling/monitor/api';
import { computed } from 'vue';
import { useMonitorNetwork } from '../stores/network.ts';

const props = defineProps<{ findings: readonly Finding[] }>();
const network = useMonitorNetwork();

const reasons = computed(() => {
  const ofCauses = explainQuiet(props.findings);
  if (ofCauses.length === 0) return [];
  const keys = new Set(props.findings.map(({ key }) => key));
  const hasAlertingVictim = network.findings.value.some(({ causeKey = '', isQuiet }) => !isQuiet && keys.has(causeKey));
  return hasAlertingVictim ? [] : ofCauses;
});
const explanation = computed(() =>
  reasons.value.map(({ sentence, remedy }) => `${sentence} ${remedy.replaceAll('`', '')}`).join('\n'),
);
</script>

<template>
  <span v-if="reasons.length > 0" class="secondary" :title="explanation" data-testid="quiet-note"
    >no message: {{ reasons.map(({ label }) => label).join(', ') }}</span
  >
</template>
