<script setup lang="ts">
/** The entries of a summary in one list: incidents, changes, machines that came or went, and times without data. */
import { formatLocalPeriod, printable } from '@starling/contract';
import { describeMessageOf, type SummaryEntry, titleOfEntry } from '@starling/monitor/api';
import { useNetwork } from '../../../stores/network.ts';
import SeverityIcon from '../../../components/SeverityIcon.vue';
import IncidentLink from './IncidentLink.vue';

defineProps<{ entries: readonly SummaryEntry[] }>();
const { memberTitle } = useNetwork();
const typeWords = { incident: '', note: 'Note', change: 'Change', gap: 'No data' } as const;
const wordOf = ({ type, incident }: SummaryEntry): string =>
  (type === 'machine' ? memberTitle.value : typeWords[type]) ||
  (incident?.severity === 'critical' ? 'Critical' : 'Warning');
</script>

<template>
  <ol aria-label="What happened, newest first">
    <li
      v-for="(entry, index) in entries"
      :key="entry.incident ? `${entry.incident.id} ${entry.start}` : index"
      :class="`is-${entry.type}`"
      :data-testid="entry.incident ? 'incident-row' : `${entry.type}-row`"
    >
      <span class="when secondary">{{ formatLocalPeriod(entry) }}</span>
      <span class="type secondary">
        <SeverityIcon v-if="entry.incident" :severity="entry.type === 'note' ? 'info' : entry.incident.severity" />
        {{ wordOf(entry) }}
      </span>
      <span class="what">
        <IncidentLink v-if="entry.incident" :incident="entry.incident.id">{{
          printable(titleOfEntry(entry))
        }}</IncidentLink>
        <template v-else>{{ printable(entry.text) }}</template>
      </span>
      <span class="message secondary">{{ describeMessageOf(entry) }}</span>
    </li>
  </ol>
</template>

<style scoped>
ol {
  display: grid;
  grid-template-columns: fit-content(300px) auto minmax(0, 1fr) auto;
  column-gap: 16px;
}
li {
  display: grid;
  grid-column: 1 / -1;
  grid-template-columns: subgrid;
  padding: 6px 8px;
  border-top: 1px solid var(--border);
}
.when {
  font-variant-numeric: tabular-nums;
}
.what {
  overflow-wrap: anywhere;
}
.is-incident .what {
  font-weight: 600;
}
.is-gap {
  background: var(--hover);
}
a:not(:hover) {
  text-decoration: none;
}
@media (max-width: 760px) {
  ol {
    display: block;
  }
  li {
    display: flex;
    flex-wrap: wrap;
    gap: 2px 12px;
  }
  .type {
    order: -1;
  }
  .what {
    flex-basis: 100%;
  }
}
</style>
