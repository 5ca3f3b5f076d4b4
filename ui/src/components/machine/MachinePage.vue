<script setup lang="ts">
/** The page of one machine: what it is, its charts, and then the details. */
import { computed, onMounted, useTemplateRef } from 'vue';
import { useTimeout } from '@vueuse/core';
import { type ChartMarks, noMarks } from '../../domain/chart-content.ts';
import { formatSpan } from '../../domain/format.ts';
import { factsOf } from '../../domain/machine-facts.ts';
import { ageSeconds, type KnownNode, nameOf } from '../../domain/network-view.ts';
import { isDown, stateDescriptions } from '../../domain/node-state.ts';
import { useNetwork } from '../../stores/network.ts';
import { usePage } from '../../stores/page.ts';
import { useProof } from '../../stores/proof.ts';
import StateIcon from '../StateIcon.vue';
import ForgetButton from './ForgetButton.vue';
import MachineBadge from './MachineBadge.vue';
import MachineCharts, { type ChartRow, type DrawnCharts } from './MachineCharts.vue';
import MachineDetails from './MachineDetails.vue';
import ProvenName from './ProvenName.vue';
import UnknownNode from './UnknownNode.vue';

/** The component is created anew for each node. */
const props = defineProps<{
  nodeId: string;
  marks?: ChartMarks;
  /** True if the slot `problems` says more than the state does. */
  hidesState?: boolean;
  /** The title of the section that has the slot `setup`. */
  setupTitle?: string;
}>();
const slots = defineSlots<{
  /** Follows the name and the state. */
  actions?: (member: { known: KnownNode; name: string }) => unknown;
  problems?: (page: { charts: DrawnCharts | null }) => unknown;
  /** Precedes the verdict of the proof. */
  roles?: () => unknown;
  /** Further charts of a running machine, after its CPU and memory. */
  charts?: (row: ChartRow) => unknown;
  /** Follows the charts. */
  sections?: () => unknown;
  /** Precedes the folded details. */
  past?: () => unknown;
  /** Precedes the labels in the folded details, which `open` unfolds. */
  setup?: (section: { open: () => void }) => unknown;
}>();
const network = useNetwork();
const page = usePage();
/** The charts get this head start over the details below them, and over the code that verifies records. */
const detailsDelayMs = 600;
const areDetailsDue = useTimeout(detailsDelayMs);
const proof = useProof(props.nodeId, () => areDetailsDue.value);
const { details } = proof;
const heading = useTemplateRef<HTMLElement>('heading');
const charts = useTemplateRef<DrawnCharts>('charts');

const known = computed(() => network.view.value?.nodes.get(props.nodeId) ?? null);
const name = computed(() => (network.view.value === null ? '' : nameOf(network.view.value, props.nodeId)));
const facts = computed(() => {
  const { value: detail } = details.newest;
  const described = detail === null ? [] : factsOf(detail.node, detail.metrics);
  if (known.value === null || (!isDown(known.value.node.state) && network.outdatedFor.value === null)) return described;
  return [...described, `last record ${formatSpan(ageSeconds(known.value, network.shownMs.value))} ago`];
});

onMounted(() => {
  scrollTo(0, 0);
  heading.value?.focus({ preventScroll: true });
});
</script>

<template>
  <article class="machine" data-testid="node-panel">
    <header class="padded head">
      <div class="title">
        <a :href="page.addressOf(null)" @click.exact.prevent="page.node = null">Overview</a>
        <span class="muted" aria-hidden="true">/</span>
        <h1 ref="heading" tabindex="-1"><ProvenName :name="name" :proof="proof" /></h1>
        <span
          v-if="known !== null && !hidesState"
          :class="known.node.state"
          :title="network.outdatedFor.value === null ? stateDescriptions[known.node.state] : undefined"
          ><StateIcon :state="known.node.state" /> {{ network.stateTextOf(known.node) }}</span
        >
        <slot v-if="known !== null" name="actions" v-bind="{ known, name }" />
      </div>
      <p class="facts secondary" data-testid="machine-facts">{{ facts.join(' · ') }}</p>
      <slot name="problems" :charts="charts" />
      <p v-if="known !== null && isDown(known.node.state) && page.pastMs === null">
        <ForgetButton :node-id="nodeId" :name="name" />
      </p>
      <slot v-if="known !== null" name="roles" />
      <MachineBadge v-if="known !== null" class="badge" :proof="proof" />
    </header>
    <UnknownNode v-if="known === null" :node-id="nodeId" />
    <div v-else class="body">
      <MachineCharts ref="charts" v-slot="row" :known="known" :details="details" :marks="marks ?? noMarks">
        <slot name="charts" v-bind="row" />
      </MachineCharts>
      <slot name="sections" />
      <MachineDetails v-if="areDetailsDue" :known="known" :details="details" :setup-title="setupTitle">
        <template v-if="slots.past" #past><slot name="past" /></template>
        <template #setup="section"><slot name="setup" v-bind="section" /></template>
      </MachineDetails>
    </div>
  </article>
</template>

<style scoped>
.head {
  border-bottom: 1px solid var(--border);
  background: var(--surface);
}
.title {
  display: flex;
  flex-wrap: wrap;
  align-items: baseline;
  gap: 0 8px;
}
.title a:not(:hover) {
  text-decoration: none;
}
h1 {
  margin-right: 4px;
  outline: none;
  font-size: var(--font-size-large);
  line-height: 24px;
}
.facts {
  min-height: 20px;
  margin-top: 2px;
}
.badge {
  margin-top: 8px;
}
.body {
  padding: 4px 16px 32px;
}
</style>
