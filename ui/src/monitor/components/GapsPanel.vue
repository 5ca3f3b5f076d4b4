<script setup lang="ts">
/** Lists what is not watched, with the remedies. The list opens by itself when a gap needs attention. */
import { computed, defineAsyncComponent, ref } from 'vue';
import { printable } from '@starling/contract';
import { countGaps, describeGapCount } from '@starling/monitor/api';
import { fetchCoverage } from '../api/expectations.ts';
import { isNotFound } from '../../api/rest.ts';
import { formatCount } from '../../domain/format.ts';
import { usePage } from '../../stores/page.ts';
import { usePoll } from '../../stores/poll.ts';

const GapList = defineAsyncComponent(() => import('./GapList.vue'));

const page = usePage();
// A node with telemetry only has no such list.
const { answer } = usePoll({
  wanted: () => 'coverage',
  intervalMs: () => 30_000,
  request: () =>
    fetchCoverage(page.from).catch((error: unknown) => (isNotFound(error) ? null : Promise.reject(error as Error))),
});
const showsGaps = ref(false);
const showsLimits = ref(false);
const count = computed(() => (answer.value === null ? 0 : countGaps(answer.value)));
// The panel of messages already says that no receiver is set up.
const shown = computed(() =>
  (answer.value?.gaps ?? []).filter(({ state, reason }) =>
    state === 'accepted' ? showsLimits.value : showsGaps.value || (state === 'failing' && reason !== 'no-receiver'),
  ),
);
</script>

<template>
  <section v-if="answer" class="panel" aria-labelledby="gaps-title" data-testid="gaps">
    <header class="panel-head">
      <h2 id="gaps-title">{{ count === 0 ? describeGapCount(0, answer.isStarting) : 'Not watched' }}</h2>
      <span class="panel-actions">
        <button v-if="count > 0" type="button" :aria-expanded="showsGaps" @click="showsGaps = !showsGaps">
          {{ describeGapCount(count) }}
        </button>
        <button type="button" :aria-expanded="showsLimits" @click="showsLimits = !showsLimits">Limits</button>
      </span>
    </header>
    <p v-if="showsLimits" class="panel-text" data-testid="scope">Watched: {{ printable(answer.watched.join(', ')) }}</p>
    <GapList v-if="shown.length > 0" :gaps="shown" :now="answer.asOf.time" />
    <p v-if="showsGaps && answer.omitted > 0" class="panel-text secondary">
      and {{ formatCount(answer.omitted) }} more
    </p>
  </section>
</template>
