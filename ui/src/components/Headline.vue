<script setup lang="ts">
/** Is the network whole? The answer in one sentence, with its age. During alarms, only screen readers get the sentence. */
import { computed } from 'vue';
import { presenceSentenceOf } from '@starling/contract';
import { formatSince, formatSpan, formatTimeOfDay } from '../domain/format.ts';
import { newestAgeSeconds } from '../domain/network-view.ts';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';
import { sampledOn } from '../stores/steady.ts';
import Hint from './Hint.vue';

/** A plug-in's `verdict` replaces the sentence about who reports. With `hasAlarms`, the plug-in shows what is wrong. */
const props = defineProps<{ verdict?: string; hasAlarms?: boolean }>();
const slots = defineSlots<{ default?: () => unknown }>();
const network = useNetwork();
const page = usePage();
const { isTelemetryOnly } = network;

const sentence = computed(() => {
  const { value: view } = network.view;
  if (view === null) return '';
  if (network.isLoading.value && page.pastMs !== null) return `Loading ${formatTimeOfDay(page.pastMs)} ...`;
  if (network.outdatedFor.value !== null) return `The state is unknown since ${formatTimeOfDay(view.readAtMs)}.`;
  const nodes = [...view.nodes.values()].map(({ node }) => node);
  return props.verdict ?? presenceSentenceOf(nodes, (iso) => formatSince(Date.parse(iso), network.shownMs.value));
});
const isShown = computed(() => !props.hasAlarms || network.isLoading.value || network.outdatedFor.value !== null);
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
      bare: !isShown && slots.default === undefined,
      outdated: isTelemetryOnly || network.isLoading.value || network.status.value.detail !== null,
    }"
  >
    <div role="status" :class="isShown ? 'sentence' : 'visually-hidden'">
      <h1 data-testid="headline">{{ sentence }}</h1>
    </div>
    <span v-if="isShown" class="secondary small">{{ age }}</span>
    <slot />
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
