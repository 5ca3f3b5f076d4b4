<script setup lang="ts">
/** The machines: a list of a small network, and a map or on request a list of a large network. */
import { computed, defineAsyncComponent, useTemplateRef } from 'vue';
import { isExpected, printable } from '@starling/contract';
import { formatCount } from '../domain/format.ts';
import type { ViewName } from '../domain/page-url.ts';
import { maxOverviewNodes } from '../domain/vitals.ts';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';
import ChoiceMenu from './ChoiceMenu.vue';
import MixedVersions from './MixedVersions.vue';
import NodeTable from './NodeTable.vue';

const MetricMenu = defineAsyncComponent(() => import('./MetricMenu.vue'));
const NodeMap = defineAsyncComponent(() => import('./NodeMap.vue'));

defineProps<{ form: ViewName }>();
const network = useNetwork();
const { memberNoun: noun, memberTitle } = network;
const page = usePage();
const list = useTemplateRef<{ focus: () => void }>('list');

const count = computed(() => network.view.value?.nodes.size ?? 0);
const presence = computed(() => {
  if (page.search !== '') return `${formatCount(network.matches.value.size)} of ${formatCount(count.value)} match`;
  const nodes = [...(network.view.value?.nodes.values() ?? [])].map(({ node }) => node).filter(isExpected);
  const share = `${formatCount(nodes.filter(({ state }) => state === 'alive').length)} of ${formatCount(nodes.length)}`;
  const { value: age } = network.outdatedFor;
  return age === null ? `${share} report` : `${share} were up ${age} ago`;
});
const labels = computed(() => network.labels.value.map((label) => ({ value: label, text: printable(label) })));

defineExpose({ focus: () => list.value?.focus() });
</script>

<template>
  <section class="panel machines" aria-labelledby="machines-title">
    <header class="panel-head">
      <h2 id="machines-title">{{ memberTitle }}s</h2>
      <span class="secondary" :role="page.search === '' ? undefined : 'status'">{{ presence }}</span>
      <span class="panel-actions">
        <MixedVersions />
        <ChoiceMenu
          v-if="form === 'map' && network.groupBy.value !== null"
          :label="`Group ${noun}s by`"
          :title="`Group ${noun}s by`"
          :choices="labels"
          :selected="network.groupBy.value"
          @choose="(label) => (page.group = label)"
        >
          <span class="secondary">by</span> <span class="truncate">{{ printable(network.groupBy.value) }}</span>
        </ChoiceMenu>
        <MetricMenu v-if="form === 'map'" :title="`Colour ${noun}s by`" noun="colour" />
        <button
          v-if="form === 'map' || count > maxOverviewNodes"
          type="button"
          class="link"
          @click="page.view = form === 'map' ? 'list' : 'map'"
        >
          {{ form === 'map' ? 'List' : 'Map' }}<span class="visually-hidden"> of the {{ noun }}s</span>
        </button>
      </span>
    </header>
    <p v-if="network.matches.value.size === 0 && page.search !== ''" class="panel-text secondary">
      None of the {{ formatCount(count) }} {{ noun }}s matches “{{ page.search }}”.
      <button type="button" class="link" @click="page.search = ''">Clear search</button>
    </p>
    <div v-else-if="form === 'map'" class="cells"><NodeMap ref="list" /></div>
    <NodeTable v-else ref="list" class="rows" />
  </section>
</template>

<style scoped>
.machines {
  overflow: hidden;
}
.machines .rows {
  height: auto;
  margin-bottom: -1px;
}
@media (min-width: 761px) {
  .cells {
    height: 440px;
  }
}
</style>
