<script setup lang="ts">
/** Is the network whole? The answer in one sentence, with its age. While cards show incidents, only screen readers get the sentence. */
import { groupByIncident, headlineOf } from '@starling/monitor/api';
import { computed } from 'vue';
import { formatCount, formatSince, formatSpan, formatTimeOfDay } from '../domain/format.ts';
import { newestAgeSeconds } from '../domain/network-view.ts';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';
import { sampledOn } from '../stores/steady.ts';
import Hint from './Hint.vue';

/** `workloadCount`: the number of workloads in the chosen namespace; null while that number is unknown. */
const props = defineProps<{ workloadCount: number | null }>();
const network = useNetwork();
const page = usePage();
const { isTelemetryOnly } = network;

const sentence = computed(() => {
  const { value: view } = network.view;
  if (view === null) return '';
  if (network.isLoading.value && page.pastMs !== null) return `Loading ${formatTimeOfDay(page.pastMs)} ...`;
  if (network.outdatedFor.value !== null) return `The state is unknown since ${formatTimeOfDay(view.readAtMs)}.`;
  const nodes = [...view.nodes.values()].map(({ node }) => node);
  if (page.namespace !== null && isWell.value && !isTelemetryOnly.value)
    return props.workloadCount === 0
      ? `No workload is watched in the namespace ${page.namespace}.`
      : `No outage is known in the namespace ${page.namespace}.`;
  const isAlone = nodes.length === 1 && nodes[0]?.state === 'alive';
  if (isAlone && network.chosenFindings.value.length === 0 && !isTelemetryOnly.value)
    return `No fault is known on ${network.fromName.value}.`;
  return headlineOf(nodes, network.chosenFindings.value, (iso) => formatSince(Date.parse(iso), network.shownMs.value));
});
const isWell = computed(() => groupByIncident(network.chosenFindings.value).every(({ isQuiet }) => isQuiet));
/** A fault outside the chosen namespace may still concern its team, so the view counts such incidents. */
const elsewhere = computed(() => {
  const others = groupByIncident(network.findings.value).filter(
    ({ cause, isQuiet }) => !isQuiet && !network.chosenFindings.value.includes(cause),
  );
  return others.length === 0
    ? ''
    : ` (${formatCount(others.length)} more ${others.length === 1 ? 'incident' : 'incidents'})`;
});
const isShown = computed(() => isWell.value || network.isLoading.value || network.outdatedFor.value !== null);
const age = sampledOn([network.nowMs, () => page.pastMs], () => {
  const { value: view } = network.view;
  const seconds = view === null ? null : newestAgeSeconds(view, network.shownMs.value);
  return seconds === null || page.pastMs !== null ? '' : `newest data ${formatSpan(seconds)} old`;
});
</script>

<template>
  <div
    class="headline"
    :class="{
      'panel padded': isShown,
      bare: !isShown && page.namespace === null,
      outdated: isTelemetryOnly || network.isLoading.value || network.status.value.detail !== null,
    }"
  >
    <div role="status" :class="isShown ? 'sentence' : 'visually-hidden'">
      <h1 data-testid="headline">{{ sentence }}</h1>
    </div>
    <span v-if="isShown" class="secondary small">{{ age }}</span>
    <a
      v-if="page.namespace !== null"
      class="small"
      :href="page.addressOfNamespace(null)"
      @click.exact.prevent="page.showNamespace(null)"
      >Show all namespaces{{ elsewhere }}</a
    >
    <Hint />
  </div>
</template>

<style scoped>
.headline {
  position: relative;
  display: flex;
  flex: none;
  flex-wrap: wrap;
  align-content: start;
  align-items: baseline;
  gap: 0 16px;
}
.panel {
  border-left: 3px solid var(--alive);
}
/* Only screen readers get the sentence, so it takes no row of the grid. */
.bare {
  position: absolute;
}
.sentence {
  flex: 1 1 auto;
}
h1 {
  font-size: var(--font-size-large);
  line-height: 26px;
}
/* Another message explains why. */
.outdated {
  border-left-color: var(--border-strong);
  color: var(--text-muted);
}
</style>
