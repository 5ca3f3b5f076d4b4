<script setup lang="ts">
/** The incidents of the last month, newest first. */
import { computed, ref } from 'vue';
import { joinIncidents, printable } from '@starling/contract';
import { formatCount, formatDateTime } from '../../domain/format.js';
import { describeDuration } from '../../domain/incident-text.js';
import { useIncidentList } from '../../stores/incidents.js';
import SeverityIcon from '../SeverityIcon.vue';
import IncidentFrame from './IncidentFrame.vue';
import IncidentLink from './IncidentLink.vue';

const maxRows = 200;

const { answer, error } = useIncidentList();
const filter = ref('');

const matching = computed(() => {
  const words = filter.value.toLowerCase().split(/\s+/);
  return joinIncidents(answer.value?.incidents ?? []).filter(({ finding, affected }) =>
    words.every((word) => `${finding.sentence} ${finding.cause} ${affected}`.toLowerCase().includes(word)),
  );
});
const startOf = (start: string): string => formatDateTime(new Date(answer.value?.pageMsOf(start) ?? 0).toISOString());
</script>

<template>
  <IncidentFrame title="Incidents of the last month" :error="error" :is-loading="answer === null">
    <p v-if="answer?.incidents.length === 0" class="secondary">This node knows of no incident in the last month.</p>
    <template v-else-if="answer !== null">
      <input
        v-model="filter"
        type="search"
        class="filter"
        aria-label="Filter incidents"
        placeholder="Machine or cause"
      />
      <ol aria-label="Incidents, newest first">
        <li v-for="incident in matching.slice(0, maxRows)" :key="incident.id" data-testid="incident-row">
          <SeverityIcon :severity="incident.end === null ? incident.finding.severity : 'info'" />
          <IncidentLink :incident="incident.id" class="what"
            ><span class="visually-hidden">{{ incident.finding.severity }}: </span
            >{{ printable(incident.finding.sentence) }}</IncidentLink
          >
          <span class="when secondary"
            >{{ startOf(incident.start) }} ·
            <component :is="incident.end === null ? 'strong' : 'span'">{{
              describeDuration(incident)
            }}</component></span
          >
          <span v-if="incident.affected !== ''" class="affected secondary">{{ printable(incident.affected) }}</span>
        </li>
      </ol>
      <p v-if="matching.length === 0" class="secondary rest">No incident matches the filter.</p>
      <p v-if="matching.length > maxRows" class="secondary rest">
        {{ formatCount(matching.length - maxRows) }} earlier incidents are not listed. Use the filter to find them.
      </p>
    </template>
  </IncidentFrame>
</template>

<style scoped>
.filter {
  width: min(100%, 320px);
  margin-bottom: 8px;
  padding: 4px 8px;
  border: 1px solid var(--border-strong);
  border-radius: 6px;
  background: var(--surface);
}
li {
  display: grid;
  grid-template-columns: 12px minmax(0, 1fr) auto;
  align-items: baseline;
  gap: 0 8px;
  padding: 6px 0;
  border-bottom: 1px solid var(--border);
}
.what {
  overflow-wrap: anywhere;
}
.affected {
  grid-column: 2 / -1;
}
.what:not(:hover) {
  color: inherit;
  text-decoration: none;
}
.rest {
  padding-top: 8px;
}
@media (max-width: 760px) {
  .what,
  .when {
    grid-column: 2 / -1;
  }
}
</style>
