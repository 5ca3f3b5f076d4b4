<script setup lang="ts">
/** The nodes as a map: one cell for each, grouped by a label, with nodes in trouble first. */
import { computed, ref, useTemplateRef } from 'vue';
import { useElementSize } from '@vueuse/core';
import { formatCount, formatMetric } from '../domain/format.ts';
import { nameOf } from '../domain/network-view.ts';
import { groupNodes } from '../domain/node-groups.ts';
import { useNetwork } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';
import MetricLegend from './MetricLegend.vue';
import NodeCells from './NodeCells.vue';

const network = useNetwork();
const page = usePage();
const body = useTemplateRef<HTMLElement>('body');
const { width, height } = useElementSize(body);
const pointed = ref<string | null>(null);

const maxCell = 40;
const minCell = 10;
const minColumn = 150;
const gap = 24;
const headingHeight = 48;

const groups = computed(() =>
  network.view.value === null
    ? []
    : groupNodes(network.view.value, network.groupBy.value, new Set(network.problemsByNode.value.keys())),
);

/** The largest size at which all groups fit, in pixels. */
const layout = computed(() => {
  const perRow = Math.max(1, Math.min(groups.value.length, Math.floor((width.value + gap) / (minColumn + gap))));
  const column = (width.value - gap * (perRow - 1)) / perRow;
  const rows = Math.ceil(groups.value.length / perRow);
  const largest = Math.max(1, ...groups.value.map(({ nodes }) => nodes.length));
  for (let cell = maxCell; cell > minCell; cell -= 2) {
    const lines = Math.ceil(largest / Math.max(1, Math.floor(column / cell)));
    if (rows * (lines * cell + headingHeight) <= height.value)
      return { perRow, cell, cells: Math.floor(column / cell) };
  }
  return { perRow, cell: minCell, cells: Math.max(1, Math.floor(column / minCell)) };
});

const cells = computed(
  () => new Map(groups.value.flatMap(({ nodes }) => nodes.map((node) => [node.id, node] as const))),
);
/** Tab reaches this cell; the arrow keys move on from there. */
const tabStop = computed(() =>
  page.node !== null && cells.value.has(page.node) ? page.node : (cells.value.keys().next().value ?? null),
);

const description = computed(() => {
  const view = network.view.value;
  const node = pointed.value === null ? undefined : cells.value.get(pointed.value);
  if (view === null || node === undefined) return null;
  const metric = network.metric.value;
  const { number, unit } = formatMetric(network.readings.value.get(node.id), metric?.unit ?? '', metric?.name ?? '');
  const found = network.problemsByNode.value.get(node.id)?.map(({ text }) => text) ?? [];
  return {
    name: nameOf(view, node.id),
    text: [...found, metric === null ? '' : `${metric.title} ${number} ${unit}`].join(' · '),
  };
});

function moveFocus(event: KeyboardEvent) {
  const steps: Readonly<Record<string, number>> = {
    ArrowRight: 1,
    ArrowLeft: -1,
    ArrowDown: layout.value.cells,
    ArrowUp: -layout.value.cells,
    Home: Number.NEGATIVE_INFINITY,
    End: Number.POSITIVE_INFINITY,
  };
  const step = steps[event.key];
  const buttons = [...(body.value?.querySelectorAll<HTMLElement>('button') ?? [])];
  const at = buttons.findIndex((button) => button === document.activeElement);
  if (step === undefined || at < 0) return;
  event.preventDefault();
  buttons[Math.min(buttons.length - 1, Math.max(0, at + step))]?.focus();
}

const idOf = (event: Event) => (event.target as HTMLElement).dataset['id'] ?? null;

defineExpose({ focus: () => body.value?.querySelector<HTMLElement>('button[tabindex="0"]')?.focus() });
</script>

<template>
  <div class="map" data-testid="map">
    <div
      ref="body"
      class="groups"
      :style="{ '--cell': `${layout.cell}px`, '--columns': layout.perRow }"
      @click="page.node = idOf($event) ?? page.node"
      @keydown="moveFocus"
      @pointerover="pointed = idOf($event)"
      @pointerleave="pointed = null"
      @focusin="pointed = idOf($event)"
    >
      <section v-for="group in groups" :key="group.name" :aria-label="group.name || `${network.memberTitle.value}s`">
        <h2 class="truncate">
          {{
            group.name ||
            (network.groupBy.value === null ? `All ${network.memberNoun.value}s` : `no ${network.groupBy.value}`)
          }}
        </h2>
        <p class="secondary" :class="{ failed: group.needy > 0 }">
          {{ group.needy > 0 ? `${formatCount(group.needy)} of ` : '' }}{{ formatCount(group.nodes.length)
          }}{{ group.needy > 0 ? ' need attention' : ' fine' }}
        </p>
        <NodeCells :nodes="group.nodes" :tab-stop="tabStop" />
      </section>
    </div>
    <footer class="foot">
      <MetricLegend />
      <span v-if="description !== null" class="truncate"
        ><strong>{{ description.name }}</strong> <span class="secondary">{{ description.text }}</span></span
      >
    </footer>
  </div>
</template>

<style scoped>
.map {
  display: flex;
  flex-direction: column;
  height: 100%;
  padding: 12px 16px 0;
}
.groups {
  display: grid;
  flex: 1;
  grid-template-columns: repeat(var(--columns), minmax(0, 1fr));
  align-content: start;
  gap: 0 24px;
  min-height: 0;
  overflow: auto;
}
.foot {
  display: flex;
  flex: none;
  align-items: center;
  gap: 24px;
  height: 36px;
}
@media (max-width: 760px) {
  .groups {
    overflow: visible;
  }
  .map {
    height: auto;
    min-height: 320px;
  }
}
</style>
