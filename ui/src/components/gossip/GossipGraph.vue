<script setup lang="ts">
/**
 * The live graph: the machines by place, each with one value and its age, and a played trace. Each arrow is a measured
 * delivery, and takes its measured time, slowed down. All texts are HTML, so keyboards and screen readers reach them.
 */
import { computed, onBeforeUnmount, onMounted, ref, shallowRef, useTemplateRef, watch } from 'vue';
import { useElementSize } from '@vueuse/core';
import { largePlaces, layoutGraph } from '../../domain/graph-layout.ts';
import { legendOf } from '../../domain/graph-legend.ts';
import { linesOf, placeFigures } from '../../domain/graph-scene.ts';
import { reseat, type Seating } from '../../domain/graph-seats.ts';
import type { Mesh } from '../../domain/mesh.ts';
import { hingesOf } from '../../domain/mesh-answers.ts';
import { delayText, hopsAt, mainRoute, type Trace } from '../../domain/spread.ts';
import { useGlidingLayout, usePlayedSeconds } from '../../stores/graph-motion.ts';
import { useNetwork } from '../../stores/network.ts';
import { usePage } from '../../stores/page.ts';
import { steadyComputed } from '../../stores/steady.ts';
import { GraphCanvas } from './graph-canvas.ts';
import GraphLegend from './GraphLegend.vue';
import MachineLabel from './MachineLabel.vue';
import { readPalette } from './node-symbol.ts';
import PlaceTitle from './PlaceTitle.vue';
import { useMachineLooks } from './use-machine-looks.ts';

const props = defineProps<{
  mesh: Mesh;
  trace: Trace | null;
  height: number;
  /** Large places are folded if the network has more machines. */
  maxNames: number;
  /** The number of running members that have not told their connections. */
  unaskedCount: number;
  selected: string | null;
  /** True if a click on a member leaves the graph for that member's page. */
  opensPage: boolean;
}>();
const emit = defineEmits<{ select: [id: string] }>();
const network = useNetwork();
const { memberNoun: noun } = network;
const page = usePage();
const container = useTemplateRef<HTMLElement>('container');
const { width } = useElementSize(container);
const canvas = shallowRef<GraphCanvas | null>(null);
const hovered = ref<string | null>(null);
const chosen = computed(() => hovered.value ?? props.selected);

const places = steadyComputed(() => props.mesh.places);
const hinges = steadyComputed(() => (network.view.value === null ? [] : hingesOf(props.mesh, network.view.value)));
const looks = useMachineLooks(() => props.mesh, places, hinges);

/** The graph grows up to this height to name its machines. */
const maxHeight = 2_600;
const openedKey = ref<string | null>(null);
const large = computed(() => largePlaces(places.value, props.maxNames));
const opened = computed(() => large.value.find((key) => key === openedKey.value) ?? null);
const folded = computed(() => new Set(large.value.filter((key) => key !== opened.value)));
const seating = computed<Seating>((before) => reseat(before ?? new Map(), places.value));
const layout = useGlidingLayout(
  computed(() => {
    const room = { width: width.value, height: props.height, maxHeight };
    return layoutGraph(places.value, seating.value, { ...room, folded: folded.value, opened: opened.value });
  }),
  width,
);
const lines = steadyComputed(() => linesOf(props.mesh, folded.value, chosen.value));
const figures = computed(() => placeFigures(lines.value, layout.value));

const playedSeconds = usePlayedSeconds(() => props.trace);
const hops = computed(() => (props.trace === null ? [] : hopsAt(props.trace, playedSeconds.value)));
const routeIds = steadyComputed(() => [
  ...(props.trace ? mainRoute(props.trace, props.mesh.placeKeys, chosen.value) : []),
]);
const route = computed(() => new Set(routeIds.value));
const arrived = steadyComputed(
  () => props.trace?.arrivals.filter(({ delaySeconds }) => delaySeconds <= playedSeconds.value) ?? [],
);
/** The delay of the played record at each machine that has it, in the order of the arrivals. The origin has no delay. */
const delays = computed(() => {
  const notes = new Map(props.trace === null ? [] : [[props.trace.origin, '']]);
  for (const { node, delaySeconds } of arrived.value)
    notes.set(node, `${delaySeconds < 0.001 ? '' : '+'}${delayText(delaySeconds)}`);
  return notes;
});

const groups = computed(() =>
  places.value.map((place) => {
    const isFolded = folded.value.has(place.key);
    const first = [...delays.value].find(([id]) => place.machines.includes(id));
    const labels = place.machines.flatMap((id) => {
      const look = looks.value.get(id);
      const spot = layout.value.spots.get(id);
      const isOrigin = id === props.trace?.origin;
      if (look === undefined || spot === undefined || (isFolded && !isOrigin)) return [];
      return { id, look, spot, isOrigin, delay: route.value.has(id) ? (delays.value.get(id) ?? '') : '' };
    });
    const hinge = hinges.value.find((candidate) => candidate.place === place.name && place.side === 0);
    const arrival = first?.[1] ?? '';
    return { place, labels, hinge: looks.value.get(hinge?.machine ?? '')?.name ?? '', arrival };
  }),
);

const legend = steadyComputed(() => ({
  entries: legendOf({ mesh: props.mesh, lines: lines.value, trace: props.trace, members: [...looks.value.values()] }),
  hasOwnMetrics: looks.value.values().some(({ ownMetric }) => ownMetric !== undefined),
}));

/** Depends on the colour scheme, because the colours are read from the style sheet. */
const palette = computed(() => ({ scheme: page.colourScheme, ...readPalette() }));
const styleList = steadyComputed(() => [...looks.value].map(([id, { style }]) => [id, style] as const));
const scene = computed(() => ({
  layout: layout.value,
  lines: lines.value,
  styles: new Map(styleList.value.map(([id, style]) => [id, { ...style, isReached: delays.value.has(id) }])),
  hops: hops.value,
  route: route.value,
  lostPlaces: places.value.flatMap(({ key, isOutOfReach }) => (isOutOfReach ? key : [])),
  palette: palette.value,
}));
watch([canvas, scene], () => width.value > 0 && canvas.value?.show(scene.value), { flush: 'post' });

onMounted(() => {
  if (container.value === null || document.createElement('canvas').getContext('2d') === null) return;
  canvas.value = new GraphCanvas(container.value, {
    select: (id) => emit('select', id),
    hover: (id) => (hovered.value = id),
  });
});
onBeforeUnmount(() => canvas.value?.destroy());
</script>

<template>
  <div class="graph" :style="{ height: `${width > 0 ? layout.height : height}px` }" data-testid="gossip-graph">
    <div
      ref="container"
      class="canvas"
      :class="{ pointed: hovered !== null }"
      role="img"
      :aria-label="`${looks.size} ${noun}s with ${mesh.links.length} known connections`"
    />
    <template v-if="width > 0">
      <div v-for="{ place, labels, hinge, arrival } in groups" :key="place.key" data-testid="place">
        <PlaceTitle
          :place="place"
          :frame="layout.frames.get(place.key)!"
          :is-only="places.length === 1"
          :can-fold="large.includes(place.key)"
          :hinge="hinge"
          :arrival="arrival"
          @toggle="openedKey = opened === place.key ? null : place.key"
        />
        <MachineLabel
          v-for="label in labels"
          :key="label.id"
          v-bind="label"
          :place="place.name"
          :is-folded="folded.has(place.key)"
          :is-chosen="label.id === chosen"
          @select="emit('select', label.id)"
          @point="(isPointed) => (hovered = isPointed ? label.id : null)"
        />
      </div>
      <p v-for="top in layout.tears" :key="top" class="tear small failed" :style="{ top: `${top}px` }">
        partition: no record crosses
      </p>
      <span
        v-for="{ line, x, y } in figures"
        :key="`${line.from} ${line.to}`"
        class="figure small"
        :class="line.type"
        :style="{ left: `${x}px`, top: `${y}px` }"
        >{{ line.figure }}</span
      >
    </template>
  </div>
  <GraphLegend v-bind="legend" :unasked-count="unaskedCount" :opens-page="opensPage" />
</template>

<style scoped>
.graph {
  position: relative;
  overflow-x: clip;
}
.canvas {
  position: absolute;
  inset: 0;
}
.canvas :deep(.vis-network),
.canvas :deep(canvas) {
  outline: none;
  /* vis-network sets `none`, with which a phone cannot scroll past the graph. */
  touch-action: pan-y !important;
}
.pointed {
  cursor: pointer;
}
.tear {
  position: absolute;
  display: flex;
  align-items: center;
  gap: 8px;
  width: 100%;
  font-weight: 600;
  transform: translateY(-50%);
}
.tear::before,
.tear::after {
  flex: 1;
  border-top: 2px dashed;
  content: '';
}
.figure {
  position: absolute;
  padding: 0 6px;
  border-radius: 8px;
  background: var(--surface);
  color: var(--text-secondary);
  white-space: nowrap;
  pointer-events: none;
  transform: translate(-50%, -50%);
}
.figure.bad {
  border: 1px solid;
  color: var(--suspect);
  font-weight: 600;
}
</style>
