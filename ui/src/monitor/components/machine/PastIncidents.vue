<script setup lang="ts">
/** The last incidents of a machine that have ended. */
import { computed } from 'vue';
import { printable } from '@starling/contract';
import { describeFinding } from '@starling/monitor/api';
import { formatSince, formatSpan } from '../../../domain/format.ts';
import type { DatedIncident } from '../../domain/logged-incidents.ts';
import { useNetwork } from '../../../stores/network.ts';
import IncidentLink from '../incident/IncidentLink.vue';
import SeverityIcon from '../../../components/SeverityIcon.vue';

const props = defineProps<{ incidents: readonly DatedIncident[] }>();
const network = useNetwork();

const maxIncidents = 10;
/** Newest first. Incidents that last are findings. */
const ended = computed(() =>
  props.incidents
    .flatMap(({ untilMs, ...incident }) => (untilMs === null ? [] : { ...incident, ms: untilMs - incident.fromMs }))
    .slice(-maxIncidents)
    .reverse(),
);
</script>

<template>
  <section aria-label="Past incidents">
    <h2>Past incidents</h2>
    <ul>
      <li v-for="{ id, finding, fromMs, ms } in ended" :key="id">
        <SeverityIcon :severity="finding.severity" />
        <span class="muted">&nbsp;{{ formatSince(fromMs, network.nowMs.value) }}&nbsp;</span>
        <IncidentLink :incident="id">{{ printable(describeFinding(finding)) }}</IncidentLink>
        <span v-if="ms > 0" class="secondary">&nbsp;for {{ formatSpan(ms / 1_000) }}</span>
      </li>
    </ul>
  </section>
</template>
