<script setup lang="ts">
/** Answers "what happened last night?", for any span of time: a count, and one list with the newest entry first. */
import { computed, ref, watch } from 'vue';
import { printable } from '@starling/contract';
import { describeSummarySpan, summarySentenceOf } from '@starling/monitor/api';
import { formatCount } from '../../../domain/format.ts';
import { hasWords } from '../../../domain/search-words.ts';
import { useNetwork } from '../../../stores/network.ts';
import { useMonitorPage } from '../../stores/page.ts';
import { useSummary } from '../../stores/summary.ts';
import IncidentFrame from './IncidentFrame.vue';
import SummaryRows from './SummaryRows.vue';

const maxRows = 200;
const defaultSpan = 'last 24 hours';
const usualSpans = {
  'last night': 'Last night',
  [defaultSpan]: '24 hours',
  'last week': 'Week',
  'last month': 'Month',
};

const { memberTitle } = useNetwork();
const monitorPage = useMonitorPage();
const words = computed(() => monitorPage.when ?? defaultSpan);
const { summary, error } = useSummary(() => words.value);
const typed = ref(words.value);
watch(words, (now) => (typed.value = now));
const filter = ref('');
const hasOnlyIncidents = ref(true);

/** A gap in the data concerns every namespace. */
const shown = computed(() => {
  const { namespace } = monitorPage;
  if (summary.value === null) return null;
  const entries = summary.value.entries.filter(
    ({ type, namespaces = [] }) => namespace === null || type === 'gap' || namespaces.includes(namespace),
  );
  return { ...summary.value, entries };
});
const matching = computed(() =>
  (shown.value?.entries ?? [])
    // The heading says since when the node has watched.
    .filter(({ isBeforeStart }) => isBeforeStart !== true)
    .filter(({ type }) => !hasOnlyIncidents.value || type === 'incident' || type === 'gap')
    .filter(({ text, incident }) => hasWords(`${text} ${incident?.cause ?? ''}`, filter.value))
    .reverse(),
);
</script>

<template>
  <IncidentFrame
    :title="`What happened${monitorPage.namespace === null ? '' : ` in ${monitorPage.namespace}`}`"
    :error="null"
    :is-loading="false"
  >
    <div class="stack">
      <form class="controls" @submit.prevent="monitorPage.when = typed.trim() || null">
        <div class="segments" role="group" aria-label="Usual spans of time">
          <button
            v-for="(label, span) in usualSpans"
            :key="span"
            type="button"
            :aria-pressed="words === span"
            @click="monitorPage.when = typed = span"
          >
            {{ label }}
          </button>
        </div>
        <span class="typed">
          <input v-model="typed" class="field" aria-label="Span of time" placeholder="friday 22:00 to 6am" />
          <button type="submit" class="button">Show</button>
        </span>
      </form>
      <section class="panel padded">
        <div role="status" data-testid="summary">
          <p v-if="error !== null" class="failed">{{ printable(error) }}</p>
          <p v-else-if="summary === null" class="muted">Loading ...</p>
          <template v-if="shown !== null">
            <h2 class="sentence">{{ summarySentenceOf(shown, false) }}</h2>
            <p class="secondary">{{ describeSummarySpan(shown) }}</p>
          </template>
        </div>
        <p v-if="shown?.entries.length" class="controls filters">
          <input
            v-model="filter"
            type="search"
            class="field"
            aria-label="Filter incidents"
            :placeholder="`${memberTitle} or cause`"
          />
          <label><input v-model="hasOnlyIncidents" type="checkbox" /> Only incidents</label>
        </p>
        <template v-if="shown !== null">
          <SummaryRows v-if="matching.length > 0" :entries="matching.slice(0, maxRows)" />
          <p v-else-if="filter !== ''" class="secondary">No incident matches the filter.</p>
          <p v-if="matching.length > maxRows" class="secondary rest">
            {{ formatCount(matching.length - maxRows) }} earlier entries are not listed. Use the filter to find them.
          </p>
          <p v-for="caveat in shown.caveats" :key="caveat" class="secondary rest">{{ printable(caveat) }}</p>
        </template>
      </section>
    </div>
  </IncidentFrame>
</template>

<style scoped>
.typed,
label {
  display: flex;
  align-items: center;
  gap: 8px;
}
.controls {
  gap: 8px 16px;
}
.typed {
  flex: 0 1 390px;
}
.field {
  width: min(100%, 320px);
}
.sentence {
  margin-bottom: 2px;
  color: var(--text);
  font-size: 18px;
  line-height: 26px;
}
.filters {
  margin: 12px 0 8px;
}
.rest {
  padding-top: 8px;
}
</style>
