<script setup lang="ts">
/** Lists what is not watched, with the remedies. The list opens by itself when a gap needs attention. */
import { computed, ref } from 'vue';
import { placeOfGap, printable, timeOf } from '@starling/contract';
import { fetchCoverage } from '../api/expectations.js';
import { isNotFound } from '../api/rest.js';
import { formatCount } from '../domain/format.js';
import { usePage } from '../stores/page.js';
import { usePoll } from '../stores/poll.js';

const page = usePage();
// A node of an earlier release has no such list.
const { answer } = usePoll({
  wanted: () => 'coverage',
  intervalMs: () => 30_000,
  request: () =>
    fetchCoverage(page.from).catch((error: unknown) => (isNotFound(error) ? null : Promise.reject(error as Error))),
});
const showsAll = ref(false);
const count = computed(() => (answer.value?.gaps.length ?? 0) + (answer.value?.omitted ?? 0));
// The panel of messages already says that no receiver is set up.
const shown = computed(() =>
  (answer.value?.gaps ?? []).filter(
    ({ state, reason }) => showsAll.value || (state === 'failing' && reason !== 'no-receiver'),
  ),
);
const stateNotes: Readonly<Record<string, string>> = { failing: 'Needs attention: ', accepted: 'Left out: ' };
</script>

<template>
  <section v-if="answer && count > 0" class="panel" aria-labelledby="gaps-title" data-testid="gaps">
    <header class="panel-head">
      <h2 id="gaps-title">Not watched</h2>
      <span class="panel-actions">
        <button type="button" :aria-expanded="showsAll" @click="showsAll = !showsAll">
          {{ formatCount(count) }} {{ count === 1 ? 'gap' : 'gaps' }}
        </button>
      </span>
    </header>
    <ul v-if="shown.length > 0" class="panel-text gaps">
      <li v-for="gap in shown" :key="`${gap.reason} ${gap.subject}`">
        <p>
          {{ stateNotes[gap.state] }}<strong>{{ printable(gap.subject) }}</strong
          >{{ printable(placeOfGap(gap)) }}{{ gap.since ? `, since ${timeOf(gap.since, answer.asOf.time)}` : '' }}:
          {{ printable(gap.text) }}
        </p>
        <p class="secondary">
          <template v-for="(part, index) in printable(gap.remedy).split('`')" :key="index">
            <code v-if="index % 2 === 1">{{ part }}</code>
            <template v-else>{{ part }}</template>
          </template>
        </p>
      </li>
      <li v-if="showsAll && answer.omitted > 0" class="secondary">and {{ formatCount(answer.omitted) }} more</li>
    </ul>
  </section>
</template>

<style scoped>
.gaps {
  display: grid;
  gap: 8px;
  margin: 0;
  list-style: none;
  overflow-wrap: anywhere;
}
.gaps p {
  margin: 0;
}
</style>
