<script setup lang="ts">
/** Tells the user about a problem with the connection or the page: in place of the network before there is any data, above it later. */
import { computed, watchEffect } from 'vue';
import { describeTelemetryOnly, differenceTexts, disagreementText, fallbackText } from '@starling/contract';
import { alternatives } from '../domain/targets.ts';
import { formatSince, formatTimeOfDay } from '../domain/format.ts';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';
import Notice from './Notice.vue';

/** `hasFailed`: a component threw an error. */
defineProps<{ hasFailed: boolean }>();
const network = useNetwork();
const page = usePage();
const status = network.status;

const isUnknownPast = computed(() => network.view.value === null && network.newest.value !== null);
const pastTime = computed(() => {
  const { pastMs } = page;
  if (pastMs === null) return '';
  const text = formatSince(pastMs, network.nowMs.value);
  return text.includes(' ') ? text : formatTimeOfDay(pastMs);
});
const past = computed(() => {
  if (network.isLoading.value) return { title: `Loading ${pastTime.value} ...`, text: '' };
  const { value: error } = network.pastError;
  if (error !== null) return { title: `Cannot load ${pastTime.value}`, text: error };
  const text =
    'Starling keeps the values of the last day, and has none from before its first start. The timeline also lists earlier events.';
  return { title: `No data for ${pastTime.value}`, text };
});
const timeOf = (iso: string) => formatSince(Date.parse(iso), network.nowMs.value);
const fallback = computed(() => network.fallback.value && fallbackText(network.fallback.value, timeOf));
const disagreement = computed(() => {
  const { value } = network.disagreement;
  if (value === null) return null;
  const text = disagreementText(value, timeOf);
  const other = network.fromName.value === value.other ? value.shown : value.other;
  return { text, differences: differenceTexts(value), other };
});
const others = computed(() => {
  const { state, isGatewaySilent = false } = status.value;
  const isUseful =
    ['unreachable', 'stale', 'cut-off'].includes(state) || (state === 'reconnecting' && !network.view.value);
  return isUseful && !isGatewaySilent ? alternatives(network.targets.value, network.target.value) : [];
});
/** With a single target, the page has no other view to offer. */
const detail = computed(() => {
  const { state, detail: text } = status.value;
  if (text === null || state !== 'unreachable' || others.value.length > 0) return text;
  return `${text} Any other ${network.memberNoun.value} can answer: run "starling status" there, or add it to STARLING_GATEWAY_TARGETS.`;
});

watchEffect(() => {
  const isOutdated = network.outdatedFor.value !== null || network.failures.value !== null;
  document.documentElement.classList.toggle('has-old-data', isOutdated);
});

const titles = {
  connecting: 'Connecting',
  live: '',
  stale: 'No updates',
  'cut-off': 'Cut off',
  reconnecting: 'Reconnecting',
  unreachable: 'Unreachable',
  'signed-out': 'Signed out',
};
</script>

<template>
  <p v-if="hasFailed" class="controls line" role="alert">
    An error occurred on this page. Reload it. If that does not help, run <code>starling status</code> in a terminal.
  </p>
  <p v-if="fallback !== null" class="controls line stale" role="status" data-testid="fallback">{{ fallback }}</p>
  <p v-if="network.isTelemetryOnly.value" class="controls line stale" role="status" data-testid="telemetry-only">
    {{ describeTelemetryOnly(network.fromName.value) }}
  </p>
  <details v-if="disagreement !== null" class="controls line stale" data-testid="disagreement">
    <summary>{{ disagreement.text }}</summary>
    <ul>
      <li v-for="text in disagreement.differences" :key="text">{{ text }}</li>
    </ul>
    <button type="button" class="button" @click="network.showViewOf(disagreement.other)">
      View from {{ disagreement.other }}
    </button>
  </details>
  <Notice v-if="isUnknownPast" :title="past.title">
    {{ past.text }}
    <template #actions>
      <button type="button" class="button" @click="page.pastMs = null">Show the live view</button>
    </template>
  </Notice>
  <Notice v-else-if="network.view.value === null" :title="titles[status.state]">
    {{ detail }}
    <template #actions>
      <button v-for="{ name } in others" :key="name" type="button" class="button" @click="network.showViewOf(name)">
        View from {{ name }}
      </button>
    </template>
  </Notice>
  <p v-else-if="status.detail !== null" class="controls line pinned" :class="status.state" data-testid="outdated">
    <span>{{ detail }}</span>
    <button v-for="{ name } in others" :key="name" type="button" class="button" @click="network.showViewOf(name)">
      View from {{ name }}
    </button>
  </p>
  <p v-else-if="network.failures.value !== null" class="controls line pinned stale" data-testid="outdated">
    {{ network.failures.value }}
  </p>
</template>

<style>
/* Green says that something works now, which old data cannot say. */
.has-old-data main {
  --alive: var(--text-muted);
}
</style>

<style scoped>
.line {
  flex: none;
  gap: 4px 12px;
  min-height: 40px;
  padding: 4px 16px;
  border-bottom: 1px solid var(--border);
  background: var(--surface);
}
/* The reason for old data stays in view for as long as that data does. */
.pinned {
  position: sticky;
  top: 0;
  z-index: 5;
}
details.line {
  padding-block: 10px;
}
details ul {
  margin-block: 4px 8px;
}
.unreachable,
.cut-off,
.reconnecting {
  box-shadow: inset 3px 0 0 var(--failed);
}
.stale {
  box-shadow: inset 3px 0 0 var(--suspect);
}
</style>
