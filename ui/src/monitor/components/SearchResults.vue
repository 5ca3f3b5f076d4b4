<script setup lang="ts">
/** The metrics and the incidents that match the search. The lists of services and machines show their own matches. */
import { computed, ref } from 'vue';
import { formatCount } from '../../domain/format.ts';
import { wordsOfIncident } from '../domain/incident-text.ts';
import { hasWords } from '../../domain/search-words.ts';
import { useIncidentList } from '../stores/incidents.ts';
import { usePage } from '../../stores/page.ts';
import IncidentRows from './incident/IncidentRows.vue';
import MatchingMetrics from '../../components/MatchingMetrics.vue';

const firstIncidents = 5;
const moreIncidents = 50;
const page = usePage();
const incidentLimit = ref(firstIncidents);
const { answer, error } = useIncidentList();

const incidents = computed(() =>
  (answer.value?.incidents ?? []).filter((incident) => hasWords(wordsOfIncident(incident), page.search)),
);
</script>

<template>
  <section v-if="answer !== null && incidents.length > 0" class="panel padded" data-testid="search-results">
    <h2>Matching incidents</h2>
    <IncidentRows :incidents="incidents.slice(0, incidentLimit)" :page-ms-of="answer.pageMsOf" />
    <p v-if="incidents.length > incidentLimit" class="secondary">
      {{ formatCount(incidents.length - incidentLimit) }} more match.
      <button type="button" class="link" @click="incidentLimit += moreIncidents">Show more</button>
    </p>
  </section>
  <p v-else-if="error !== null" class="panel padded failed" role="alert">
    The incidents could not be searched. {{ error }}
  </p>
  <MatchingMetrics />
</template>
