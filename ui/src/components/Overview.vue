<script setup lang="ts">
/** The first screen: who reports, the live graph, and the members with their main values. */
import { computed, defineAsyncComponent, useTemplateRef } from 'vue';
import { leadsFirstScreen } from '../domain/spread.ts';
import { maxOverviewNodes } from '../domain/vitals.ts';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';
import LiveGossip from './gossip/LiveGossip.vue';
import Headline from './Headline.vue';
import MachinesPanel from './MachinesPanel.vue';
import OverviewLayout from './OverviewLayout.vue';

const MatchingMetrics = defineAsyncComponent(() => import('./MatchingMetrics.vue'));

const network = useNetwork();
const page = usePage();
const layout = useTemplateRef('layout');
const machinesPanel = useTemplateRef('machinesPanel');
const count = computed(() => network.view.value?.nodes.size ?? 0);
const form = computed(() => page.view ?? (count.value <= maxOverviewNodes ? 'list' : 'map'));
const isSearching = computed(() => page.search.trim() !== '');
const isGraphWide = computed(() => !isSearching.value && leadsFirstScreen(count.value));

defineExpose({
  focusList: (): void => layout.value?.focusList(),
  openFirstMatch: (): void => layout.value?.openFirstMatch(),
});
</script>

<template>
  <OverviewLayout ref="layout" @focus-machines="machinesPanel?.focus()">
    <template #status><Headline /></template>
    <template #main>
      <LiveGossip v-if="isGraphWide" />
      <MachinesPanel v-else ref="machinesPanel" :form="form" />
      <MatchingMetrics v-if="page.search !== ''" />
    </template>
    <template #side>
      <MachinesPanel v-if="isGraphWide" ref="machinesPanel" :form="form" />
      <LiveGossip v-else-if="!isSearching" />
    </template>
  </OverviewLayout>
</template>
