<script setup lang="ts">
/** The legend below the graph: its lines, tags and symbols, its values, and whether those values are verified. */
import { computed } from 'vue';
import { printable } from '@starling/contract';
import { describeUnasked, describeVerification, type LegendEntry } from '../../domain/graph-legend.ts';
import { useChosenProof } from '../../stores/chosen-proof.ts';
import { useNetwork } from '../../stores/network.ts';
import MetricLegend from '../MetricLegend.vue';
import SeverityIcon from '../SeverityIcon.vue';
import StateIcon from '../StateIcon.vue';
import GraphTag from './GraphTag.vue';

/** `unaskedCount`: the number of running members that have not told their connections. */
defineProps<{ entries: readonly LegendEntry[]; unaskedCount: number; hasOwnMetrics: boolean; opensPage: boolean }>();
const { memberNoun: noun } = useNetwork();
const proofs = useChosenProof();

const verifiedName = computed(() => {
  const signed = proofs.current()?.signed.value;
  return signed ? printable(signed.node.name) : null;
});
const arrow = 'M1 6h21m-5-3l5 3-5 3';
const paths: Readonly<Record<string, string>> = { arrow, route: arrow, roof: 'M5 9l7-6 7 6' };
</script>

<template>
  <div class="graph-legend small secondary" data-testid="graph-legend">
    <ul aria-label="Legend">
      <li v-for="entry in entries" :key="entry.name">
        <svg v-if="entry.kind === 'line'" viewBox="0 0 24 12" width="24" height="12" aria-hidden="true">
          <path :d="paths[entry.name] ?? 'M0 6h24'" :class="entry.name" />
        </svg>
        <StateIcon v-else-if="entry.kind === 'state'" :state="entry.name" />
        <SeverityIcon v-else-if="entry.kind === 'severity'" :severity="entry.name" />
        <GraphTag v-else :text="entry.name" :is-delay="entry.kind === 'delay'" />
        {{ entry.text }}
      </li>
    </ul>
    <div class="values">
      <MetricLegend />
      <span>Each label has this value, and how long ago it was signed.</span>
      <span v-if="hasOwnMetrics">A program shows its own metric.</span>
    </div>
    <p>
      <span data-testid="graph-verification">{{ describeVerification(verifiedName, noun, opensPage) }}</span>
      {{ describeUnasked(unaskedCount, noun) }}
    </p>
  </div>
</template>

<style scoped>
.graph-legend {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: 4px;
  padding: 8px 4px;
}
ul,
.values {
  display: flex;
  flex-wrap: wrap;
  gap: 2px 14px;
}
li {
  display: flex;
  align-items: center;
  gap: 5px;
}
.values > :first-child {
  flex: 0 1 auto;
  white-space: normal;
}
svg {
  flex: none;
}
path {
  fill: none;
  stroke: var(--edge);
}
.arrow {
  stroke: var(--accent);
  stroke-width: 1.2;
  opacity: 0.6;
}
.route {
  stroke: var(--accent);
  stroke-width: 2.2;
}
.tcp {
  stroke-dasharray: 5 4;
}
.bad {
  stroke: var(--bad-link);
  stroke-width: 6;
}
.band {
  stroke: var(--ring);
  stroke-width: 8;
}
.roof {
  stroke: var(--text-secondary);
  stroke-width: 1.6;
}
</style>
