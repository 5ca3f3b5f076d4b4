<script setup lang="ts">
/** The name and value of a machine in the graph, and its tags. Without room, the name appears when the machine is chosen. */
import { computed, defineAsyncComponent } from 'vue';
import { fitName, fitNote, fitTags } from '../../domain/graph-scene.ts';
import { type Spot, textGap } from '../../domain/graph-seats.ts';
import { usePage } from '../../stores/page.ts';
import GraphTag from './GraphTag.vue';
import type { MachineLook } from './use-machine-looks.ts';

const AlteredMark = defineAsyncComponent(() => import('../machine/AlteredMark.vue'));

const props = defineProps<{
  id: string;
  look: MachineLook;
  spot: Spot;
  place: string;
  /** True if the machine has signed the played record. */
  isOrigin: boolean;
  /** When the played record arrived. It may be empty. */
  delay: string;
  isFolded: boolean;
  isChosen: boolean;
}>();
const emit = defineEmits<{ select: []; point: [isPointed: boolean] }>();
const page = usePage();
const address = computed(() => page.addressOf(props.id));
const isShown = computed(() => props.isChosen || props.spot.labelWidth > 0);
const width = computed(() => (props.isChosen ? Infinity : props.spot.labelWidth));
/** Without room for names, only the origin gets a tag. Rings still mark the other roles. */
const tags = computed(() => {
  const origin = props.isOrigin ? ['starts here'] : [];
  const all = [...origin, ...props.look.tags, ...(props.delay === '' ? [] : [props.delay])];
  return props.spot.labelWidth > 0 ? fitTags(all, width.value) : origin;
});
</script>

<template>
  <div
    class="machine"
    :class="{ above: spot.isLabelAbove, ring: spot.isOnRing, chosen: isChosen }"
    :style="{
      left: `${spot.x}px`,
      top: `${spot.y}px`,
      '--gap': `${spot.radius + textGap}px`,
      '--width': `${spot.labelWidth}px`,
    }"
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
      <strong>{{ isShown ? fitName(look.name, place, width) : look.name }}</strong>
      <span v-if="isShown" :class="look.style.state === 'alive' ? 'secondary' : look.style.state">{{
        fitNote(look.note, look.ownMetric, width)
      }}</span>
      <AlteredMark v-for="mark in isShown ? look.marks : []" :key="mark" :text="mark" />
    </a>
    <span v-if="tags.length > 0 && look.marks.length === 0" class="tags">
      <GraphTag v-for="tag in tags" :key="tag" :text="tag" :is-delay="tag === delay" />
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
  max-width: var(--width);
  padding: 0 1px;
  overflow: hidden;
  text-overflow: ellipsis;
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
.chosen .label > :not(.altered) {
  max-width: none;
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
/* A label is 28 pixels high. */
.ring .tags {
  top: calc(var(--gap) + 28px);
  bottom: auto;
}
.ring.above .tags {
  top: auto;
  bottom: calc(var(--gap) + 28px);
}
</style>
