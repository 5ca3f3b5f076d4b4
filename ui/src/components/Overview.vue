<script setup lang="ts">
/** The first screen: who reports, the members with their main values, and how the members talk. */
import { computed, defineAsyncComponent, useTemplateRef } from 'vue';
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
const isSmall = computed(() => (network.view.value?.nodes.size ?? 0) <= maxOverviewNodes);

defineExpose({
  focusList: (): void => layout.value?.focusList(),
  openFirstMatch: (): void => layout.value?.openFirstMatch(),
});
</script>

<template>
  <OverviewLayout ref="layout" @focus-machines="machinesPanel?.focus()">
    <template #status><Headline /></template>
    <template #main>
      <MachinesPanel ref="machinesPanel" :form="page.view ?? (isSmall ? 'list' : 'map')" />
      <MatchingMetrics v-if="page.search !== ''" />
    </template>
    <template #side><LiveGossip v-if="page.search.trim() === ''" /></template>
  </OverviewLayout>
</template>
