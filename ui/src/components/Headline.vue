<script setup lang="ts">
/** Is the network whole? The answer in one sentence, with its age. */
import { groupByIncident, headlineOf } from '@starling/contract';
import { computed } from 'vue';
import { formatSince, formatSpan, formatTimeOfDay } from '../domain/format.js';
import { summarizeAges } from '../domain/network-view.js';
import { useNetwork } from '../stores/network.js';
import { usePage } from '../stores/page.js';
import Hint from './Hint.vue';
import MixedVersions from './MixedVersions.vue';
import ScopeLine from './ScopeLine.vue';

const network = useNetwork();
const page = usePage();

const sentence = computed(() => {
  const { value: view } = network.view;
  if (view === null) return '';
  if (network.isLoading.value && page.pastMs !== null) return `Loading ${formatTimeOfDay(page.pastMs)} ...`;
  const nodes = [...view.nodes.values()].map(({ node }) => node);
  return headlineOf(nodes, network.findings.value, (iso) => formatSince(Date.parse(iso), network.shownMs.value));
});
/** The worst cause, and the rest of the sentence. */
const parts = computed(() => sentence.value.split(/((?: \(since |, which |; \d+ other | Note: ).*)/s));
const severity = computed(
  () => groupByIncident(network.findings.value).find(({ isQuiet }) => !isQuiet)?.severity ?? 'good',
);
const age = computed(() => {
  const { value: view } = network.view;
  const ages = view === null ? null : summarizeAges(view, network.shownMs.value);
  return ages === null || page.pastMs !== null ? '' : `newest data ${formatSpan(ages.newestSeconds)} old`;
});
</script>

<template>
  <div class="headline" :class="{ outdated: network.isLoading.value || network.status.value.detail !== null }">
    <div class="sentence" role="status">
      <h1 data-testid="headline" :class="severity">
        {{ parts[0] }}<span class="causes">{{ parts[1] }}</span>
      </h1>
      <ScopeLine v-if="severity === 'good' && page.pastMs === null" />
    </div>
    <MixedVersions />
    <span class="secondary age">{{ age }}</span>
    <Hint />
  </div>
</template>

<style scoped>
.headline {
  display: flex;
  flex: none;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 16px;
  padding: 12px 16px;
  border-bottom: 1px solid var(--border);
  background: var(--surface);
}
.sentence {
  flex: 1 1 320px;
}
h1 {
  font-size: var(--font-size-large);
  line-height: 24px;
  overflow-wrap: anywhere;
}
/* A long red sentence is hard to read. */
.causes {
  color: var(--text);
  font-weight: 400;
}
h1.good {
  color: var(--text);
}
/* Another message explains why. */
.outdated h1,
.outdated .causes {
  color: var(--text-muted);
}
/* On a phone the rest would take many lines, and the list below the headline repeats it. */
@media (max-width: 760px) {
  .headline:has(+ .attention) .causes {
    position: absolute;
    width: 1px;
    height: 1px;
    overflow: hidden;
    clip-path: inset(50%);
  }
}
</style>
