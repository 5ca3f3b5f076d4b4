<script setup lang="ts">
/** A list of incidents, each with its cause, its victims and its time. */
import { printable } from '@starling/contract';
import { joinIncident, type WholeIncident } from '@starling/monitor/api';
import { formatSince } from '../../../domain/format.ts';
import { describeDuration } from '../../domain/incident-text.ts';
import { useNetwork } from '../../../stores/network.ts';
import SeverityIcon from '../../../components/SeverityIcon.vue';
import IncidentLink from './IncidentLink.vue';

defineProps<{ incidents: readonly WholeIncident[]; pageMsOf: (time: string) => number }>();
const network = useNetwork();
const affectedOf = ({ cause, victims }: WholeIncident): string => joinIncident(cause, victims).affected;
</script>

<template>
  <ol class="entries" aria-label="Incidents, newest first">
    <li v-for="incident in incidents" :key="incident.id" data-testid="incident-row">
      <span class="what">
        <SeverityIcon :severity="incident.isQuiet ? 'info' : incident.severity" />
        <IncidentLink data-match :incident="incident.id"
          ><span class="visually-hidden">{{ incident.severity }}: </span>{{ printable(incident.title) }}</IncidentLink
        >
      </span>
      <span class="secondary"
        >{{ formatSince(pageMsOf(incident.start), network.nowMs.value) }} ·
        <component :is="incident.end === null ? 'strong' : 'span'">{{
          describeDuration(joinIncident(incident.cause, incident.victims))
        }}</component></span
      >
      <span v-if="affectedOf(incident) !== ''" class="affected secondary">{{ printable(affectedOf(incident)) }}</span>
    </li>
  </ol>
</template>

<style scoped>
a {
  margin-left: 8px;
}
a:not(:hover) {
  color: inherit;
  text-decoration: none;
}
.affected {
  flex-basis: 100%;
}
</style>
