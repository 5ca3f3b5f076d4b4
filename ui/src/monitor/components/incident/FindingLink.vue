<script setup lang="ts">
/** A link from a finding to the page of its incident, which says what the cause means and what to do. */
import { computed } from 'vue';
import { describeFinding, type Finding } from '@starling/monitor/api';
import { incidentIdOfFinding } from '../../domain/logged-incidents.ts';
import { useNetwork } from '../../../stores/network.ts';
import IncidentLink from './IncidentLink.vue';

const props = defineProps<{ finding: Finding }>();
const network = useNetwork();

const incident = computed(() => incidentIdOfFinding(props.finding, network.view.value));
</script>

<template>
  <IncidentLink :incident="incident" class="link" :aria-label="`Report of ${describeFinding(finding)}`"
    >Report</IncidentLink
  >
</template>
