<script setup lang="ts">
/** The name and value of a machine in the graph, and its tags. Without room, the name appears when the machine is chosen. */
import { computed, defineAsyncComponent } from 'vue';
import { fitName } from '../../domain/graph-scene.ts';
import type { Spot } from '../../domain/graph-seats.ts';
import { usePage } from '../../stores/page.ts';
import type { MachineLook } from './use-machine-looks.ts';

const AlteredMark = defineAsyncComponent(() => import('../machine/AlteredMark.vue'));

const props = defineProps<{
  id: string;
  look: MachineLook;
  spot: Spot;
  place: string;
  traceNote: string;
  isFolded: boolean;
  isChosen: boolean;
}>();
const emit = defineEmits<{ select: []; point: [isPointed: boolean] }>();
const page = usePage();
const address = computed(() => page.addressOf(props.id));
const isShown = computed(() => props.isChosen || props.spot.labelWidth > 0);
/** The name of a program's metric leaves this many pixels for the value, but keeps at least eight letters. */
const valueWidth = 40;
const note = computed(() => {
  const { ownMetric, note: value } = props.look;
  if (ownMetric === undefined) return value;
  const width = props.isChosen ? Infinity : Math.max(56, props.spot.labelWidth - valueWidth);
  return `${fitName(ownMetric, '', width)}: ${value}`;
});
</script>

<template>
  <div
    class="machine"
    :class="{ above: spot.isLabelAbove, beside: spot.areTagsBeside, chosen: isChosen }"
    :style="{ left: `${spot.x}px`, top: `${spot.y}px`, '--gap': `${spot.radius + 4}px` }"
    :data-machine="look.name"
  >
    <a
      v-if="!isFolded"
      :class="isShown ? 'label' : 'visually-hidden'"
      :href="address"
      @click.exact.prevent="emit('select')"
      @mouseenter="emit('point', true)"
      @mouseleave="emit('point', false)"
      @focus="emit('point', true)"
      @blur="emit('point', false)"
    >
      <strong>{{ isChosen || !isShown ? look.name : fitName(look.name, place, spot.labelWidth) }}</strong>
      <span v-if="isShown" :class="look.style.state === 'alive' ? 'secondary' : look.style.state">{{ note }}</span>
      <AlteredMark v-for="mark in isShown ? look.marks : []" :key="mark" :text="mark" />
    </a>
    <span v-if="traceNote !== '' || look.tags.length > 0" class="tags">
      <span v-for="tag in look.tags" :key="tag" :class="{ warning: tag === 'only way' }">{{ tag }}</span>
      <span v-if="traceNote !== ''" class="trace">{{ traceNote }}</span>
    </span>
  </div>
</template>

<style scoped>
.machine {
  position: absolute;
  font-size: var(--font-size-small);
  line-height: 14px;
  white-space: nowrap;
}
.chosen {
  z-index: 2;
}
.label,
.tags {
  position: absolute;
  transform: translateX(-50%);
}
.label {
  top: var(--gap);
  border-radius: var(--radius);
  color: inherit;
  text-decoration: none;
}
/* A grid would centre the lines too, but takes longer to lay out with each new value. */
.label > :not(.altered) {
  display: block;
  width: fit-content;
  margin: 0 auto;
  padding: 0 2px;
  border-radius: var(--radius);
  background: color-mix(in srgb, var(--background) 80%, transparent);
}
.label > .altered {
  display: block;
  width: fit-content;
  margin: 1px auto 0;
}
strong {
  font-weight: 600;
}
.chosen .label {
  background: var(--background);
  color: var(--accent);
}
.tags {
  bottom: var(--gap);
  z-index: 1;
  display: flex;
  gap: 2px;
  font-size: 10px;
  pointer-events: none;
}
.above .label {
  top: auto;
  bottom: var(--gap);
}
.above .tags {
  top: var(--gap);
  bottom: auto;
}
/* The tags stand on the right of the symbol, and the note of the trace on its left. */
.beside .tags {
  bottom: -7px;
  left: var(--gap);
  height: 14px;
  transform: none;
}
.beside .trace {
  position: absolute;
  right: calc(100% + 2 * var(--gap));
}
.tags > * {
  padding: 0 5px;
  border-radius: 7px;
  background: var(--text-secondary);
  color: var(--surface);
}
.tags > .warning {
  background: var(--suspect);
}
.tags > .trace {
  background: var(--accent);
}
</style>
