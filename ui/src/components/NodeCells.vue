<script setup lang="ts">
/** The cells of one group of the map. */
import { colourAt, positionIn } from '../domain/colour-scale.ts';
import { nameOf, type ShownNode } from '../domain/network-view.ts';
import { isDown } from '../domain/node-state.ts';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';

/** `tabStop`: the id of the cell that Tab reaches. */
defineProps<{ nodes: readonly ShownNode[]; tabStop: string | null }>();
const network = useNetwork();
const page = usePage();

/** Steps of the colour scale. A cell is drawn again only when it changes by one. */
const colourSteps = 24;

function styleOf(node: ShownNode) {
  const value = network.readings.value.get(node.id) ?? null;
  if (value === null || isDown(node.state)) return undefined;
  const step = Math.round(positionIn(network.scale.value, value) * colourSteps) / colourSteps;
  return colourAt(step, page.colourScheme);
}

function nameIn(node: ShownNode) {
  return network.view.value === null ? node.name : nameOf(network.view.value, node.id);
}

/** What a cell shows beside its colour, so that nothing depends on colours alone. */
function markOf(node: ShownNode) {
  if (node.state === 'failed') return '✕';
  const [worst] = network.problemsByNode.value.get(node.id) ?? [];
  return worst === undefined ? '' : worst.severity === 'critical' ? '■' : '▲';
}
</script>

<template>
  <div class="cells">
    <button
      v-for="node in nodes"
      :key="node.id"
      v-memo="[
        node.state,
        node.name,
        styleOf(node),
        markOf(node),
        node.id === page.node,
        node.id === tabStop,
        network.matches.value.has(node.id),
      ]"
      type="button"
      class="cell"
      :class="[node.state, { needy: markOf(node) !== '', dimmed: !network.matches.value.has(node.id) }]"
      :style="{ background: styleOf(node) }"
      :data-id="node.id"
      :data-node-name="node.name"
      :data-state="node.state"
      :aria-pressed="node.id === page.node"
      :aria-label="`${nameIn(node)}, ${network.stateTextOf(node)}${markOf(node) === '' || node.state !== 'alive' ? '' : ', needs attention'}`"
      :tabindex="node.id === tabStop ? 0 : -1"
      v-text="markOf(node)"
    />
  </div>
</template>

<style scoped>
.cells {
  display: grid;
  grid-template-columns: repeat(auto-fill, var(--cell));
  padding: 4px 0 8px;
}
.cell {
  height: var(--cell);
  border: 1px solid var(--background);
  background: var(--border);
  /* Readable on every colour of the scale. */
  color: white;
  text-shadow: 0 0 2px black;
  font-size: calc(var(--cell) * 0.55);
  font-weight: 700;
  line-height: 1;
}
.cell.needy {
  border: 2px solid var(--suspect);
}
.cell.suspect {
  border: 2px dashed var(--suspect);
}
.cell.failed {
  border: 0;
  outline: 1px solid var(--background);
  outline-offset: -1px;
  background: var(--failed);
  text-shadow: none;
}
.cell.left {
  opacity: 0.4;
}
.cell.dimmed {
  opacity: 0.15;
}
.cell[aria-pressed='true'],
.cell:focus-visible {
  outline: 2px solid var(--text);
  outline-offset: 0;
  z-index: 1;
}
</style>
