<script setup lang="ts">
/** What needs what, as boxes and arrows. An incident marks its cause and the paths to its victims. */
import { computed, useTemplateRef } from 'vue';
import { useElementSize } from '@vueuse/core';
import { layoutDependencies, type Point } from '../../domain/dependency-layout.js';
import type { Box, DependencyMap } from '../../domain/dependency-map.js';
import { formatCount } from '../../domain/format.js';
import { useNetwork } from '../../stores/network.js';
import { usePage } from '../../stores/page.js';
import { steadyComputed } from '../../stores/steady.js';
import NodeName from '../NodeName.vue';
import SeverityIcon from '../SeverityIcon.vue';
import StateIcon from '../StateIcon.vue';

const props = defineProps<{ map: DependencyMap }>();
const network = useNetwork();
const page = usePage();
/** A longer name needs a box of the full size. */
const maxBareName = 10;
const { width, height } = useElementSize(useTemplateRef<HTMLElement>('frame'));

const structure = steadyComputed(() => ({
  boxes: props.map.boxes.map(({ key, isTransient, nodes, name, details, checks }) => ({
    key,
    isTransient,
    isBare: nodes.length === 1 && name.length <= maxBareName && details.size + checks.size === 0,
  })),
  arrows: props.map.arrows.map(({ from, to, isTransient }) => ({ from, to, isTransient })),
}));
const layout = computed(() => layoutDependencies(structure.value, width.value, height.value));
const styleAt = ({ x, y }: Point): Record<string, string> => ({ left: `${x}px`, top: `${y}px` });
const nameOfBox = (key: string): string => props.map.boxes.find((box) => box.key === key)?.name ?? '';

const arrows = computed(() =>
  props.map.arrows.map((arrow, i) => {
    const route = layout.value.routes[i] ?? [];
    const [a = { x: 0, y: 0 }, b = a] = route.slice(Math.floor(route.length / 2) - 1);
    return {
      ...arrow,
      text: `${nameOfBox(arrow.from)} needs ${nameOfBox(arrow.to)}`,
      points: route.map(({ x, y }) => `${x},${y}`).join(' '),
      middle: styleAt({ x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 }),
    };
  }),
);

const boxes = computed(() =>
  props.map.boxes.map((box) => {
    const states = box.nodes.map((id) => network.view.value?.nodes.get(id)?.node.state ?? 'left');
    const needy = box.nodes.filter((id) => network.findingsByNode.value.has(id)).length;
    const count = `${needy > 0 ? `${formatCount(needy)} of ` : ''}${formatCount(states.length)} machines`;
    const isWellGroup = needy === 0 && states.includes('alive');
    const place = layout.value.places.get(box.key) ?? { x: 0, y: 0, width: 0, height: 0 };
    return {
      ...box,
      state: states.length === 1 ? states[0] : isWellGroup ? ('alive' as const) : undefined,
      lines: [states.length > 1 ? count : '', ...servicesOf(box)].filter(Boolean).slice(0, 2),
      isExposed:
        box.mark !== 'affected' &&
        box.mark !== 'cause' &&
        props.map.arrows.some(({ from, mark }) => from === box.key && mark !== null),
      isDimmed: page.search !== '' && !box.nodes.some((id) => network.matches.value.has(id)),
      style: { ...styleAt(place), width: `${place.width}px`, height: `${place.height}px` },
    };
  }),
);

/** Returns the line of the ports and the line of the checks. A lone check names a lone port whose program is unknown. */
function servicesOf({ details, checks }: Box): string[] {
  const ports = [...details].sort().join(', ');
  const names = [...checks].sort().join(', ');
  if (checks.size === 1 && /^:\d+$/.test(ports)) return [`${names} ${ports}`];
  return [ports, checks.size === 0 ? '' : `checked: ${names}`];
}

const legend = computed(() =>
  [
    'An arrow leads from a client to what it needs.',
    props.map.arrows.some(({ mark }) => mark === 'affected') ? 'Red arrows lead to the cause.' : '',
    boxes.value.some(({ isExposed }) => isExposed)
      ? 'A dashed box needs the cause, but nothing in it is known to fail.'
      : '',
    props.map.omitted > 0 ? `${formatCount(props.map.omitted)} more arrows are not drawn.` : '',
  ].join(' '),
);

function open({ nodes: [first, ...others], name }: Box): void {
  if (first === undefined) return;
  if (others.length === 0) page.node = first;
  else {
    page.search = name;
    page.show('table');
  }
}
</script>

<template>
  <div class="layer" data-testid="dependencies">
    <div ref="frame" class="frame" tabindex="0" role="group" aria-label="What needs what">
      <template v-if="width > 0">
        <svg :width="width" :height="layout.height" role="img" :aria-label="arrows.map(({ text }) => text).join('. ')">
          <marker
            v-for="tone in ['plain', 'marked']"
            :id="`arrow-${tone}`"
            :key="tone"
            :class="tone"
            viewBox="0 0 10 10"
            refX="8"
            refY="5"
            markerWidth="11"
            markerHeight="11"
            markerUnits="userSpaceOnUse"
            orient="auto"
          >
            <path d="M0 1l10 4-10 4z" />
          </marker>
          <polyline
            v-for="{ from, to, text, points, mark, isIdle } in arrows"
            :key="`${from} ${to}`"
            :points="points"
            :class="{ marked: mark !== null, dashed: isIdle || mark === 'cause' }"
            :marker-end="`url(#arrow-${mark === null ? 'plain' : 'marked'})`"
            :data-arrow="text"
            :data-mark="mark"
          />
        </svg>
        <template v-for="{ from, to, mark, middle } in arrows" :key="`${from} ${to}`">
          <strong v-if="mark === 'cause'" class="blocked small" :style="middle">cause: blocked</strong>
        </template>
        <component
          :is="box.nodes.length > 0 ? 'button' : 'div'"
          v-for="box in boxes"
          :key="box.key"
          class="box"
          :class="{ dimmed: box.isDimmed, exposed: box.isExposed }"
          :style="box.style"
          :title="[box.name, ...box.lines].join('\n')"
          :data-box="box.name"
          :data-mark="box.mark"
          @click="open(box)"
        >
          <span class="name">
            <NodeName :name="box.name" />
            <strong v-if="box.mark === 'cause'" class="role small">cause</strong>
            <StateIcon v-else-if="box.state && (box.state !== 'alive' || box.mark === null)" :state="box.state" />
            <SeverityIcon v-else-if="box.mark !== null" :severity="box.mark === 'warning' ? 'warning' : 'critical'" />
            <span v-if="box.mark !== null && box.mark !== 'cause'" class="visually-hidden">{{ box.mark }}</span>
          </span>
          <span v-for="line in box.lines" :key="line" class="line small truncate">{{ line }}</span>
        </component>
      </template>
    </div>
    <p class="legend small secondary">{{ legend }}</p>
  </div>
</template>

<style scoped>
.layer {
  display: flex;
  flex-direction: column;
  height: 100%;
}
.frame {
  position: relative;
  flex: 1;
  min-height: 0;
  overflow: hidden auto;
  outline-offset: -2px;
}
.frame > * {
  position: absolute;
}
polyline {
  fill: none;
  stroke: var(--edge);
  stroke-width: 1.3;
  stroke-linejoin: round;
}
polyline.marked {
  stroke: var(--failed);
  stroke-width: 2;
}
.dashed {
  stroke-dasharray: 5 4;
}
marker {
  fill: var(--edge);
}
marker.marked {
  fill: var(--failed);
}
.box {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  align-content: center;
  padding: 0 10px;
  border: 1px solid var(--border-strong);
  border-radius: 8px;
  background: var(--surface);
  text-align: left;
  transform: translate(-50%, -50%);
}
button.box:hover {
  border-color: var(--accent);
}
.name {
  display: flex;
  align-items: center;
  justify-content: space-between;
  gap: 4px;
  font-weight: 600;
}
.name > :first-child {
  min-width: 0;
}
.line {
  color: var(--text-secondary);
}
.dimmed {
  border-style: dotted;
  color: var(--text-muted);
}
.box[data-mark='affected'] {
  border-color: var(--failed);
}
.box[data-mark='warning'] {
  border-color: var(--suspect);
}
.box.exposed {
  border: 1px dashed var(--failed);
}
.box[data-mark='cause'],
.blocked {
  border-color: var(--failed);
  background: var(--failed);
  box-shadow: 0 0 0 5px color-mix(in srgb, var(--failed) 20%, transparent);
  color: var(--surface);
}
[data-mark='cause'] .line {
  color: inherit;
}
.role {
  padding: 0 5px;
  border-radius: var(--radius);
  background: var(--surface);
  color: var(--failed);
}
.blocked {
  z-index: 1;
  padding: 1px 6px;
  border-radius: var(--radius);
  transform: translate(-50%, -50%);
}
/* The height is fixed, so that a longer legend moves no box. */
.legend {
  height: 36px;
  padding: 4px 16px 0;
  line-height: 15px;
}
@media (max-width: 760px) {
  .legend {
    height: 64px;
  }
}
</style>
