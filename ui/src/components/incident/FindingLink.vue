<script setup lang="ts">
/** A link from a finding to the page of its incident, which says what the cause means and what to do. */
import { computed } from 'vue';
import { type Finding, incidentIdOf } from '@starling/contract';
import { useNetwork } from '../../stores/network.js';
import IncidentLink from './IncidentLink.vue';

const props = defineProps<{ finding: Finding }>();
const network = useNetwork();

/** A node finds an incident by any time at which the incident was open. */
const incident = computed(() =>
  incidentIdOf(props.finding.key, Date.parse(props.finding.since ?? network.view.value?.asOf.time ?? '')),
);
</script>

<template>
  <IncidentLink :incident="incident" class="link" :aria-label="`Advice for ${finding.sentence}`">Advice</IncidentLink>
</template>
