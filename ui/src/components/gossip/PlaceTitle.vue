<script setup lang="ts">
/** The title of a place in the graph. The title of a large place is a button, which folds or opens the place. */
import { computed } from 'vue';
import { printable } from '@starling/contract';
import { formatCount } from '../../domain/format.ts';
import type { Frame } from '../../domain/graph-layout.ts';
import type { MeshPlace } from '../../domain/mesh.ts';
import { useNetwork } from '../../stores/network.ts';

const props = defineProps<{
  place: MeshPlace;
  frame: Frame;
  isOnly: boolean;
  canFold: boolean;
  /** The name of the machine through which the place hangs on the rest. It may be empty. */
  hinge: string;
  /** When the played record first arrived in the place. It may be empty. */
  arrival: string;
}>();
const emit = defineEmits<{ toggle: [] }>();
const network = useNetwork();
const { memberNoun: noun } = network;
const minWidthForLongNotes = 220;

const note = computed(() => {
  const { side, machines, isOutOfReach, isBehindRouter } = props.place;
  const isNarrow = !props.frame.isFolded && props.frame.width < minWidthForLongNotes;
  if (isOutOfReach) return { text: side > 0 ? 'runs, but cut off' : 'out of reach', tone: 'failed' };
  const needy = props.frame.isFolded ? machines.filter((id) => network.problemsByNode.value.has(id)).length : 0;
  if (needy > 0) return { text: `${formatCount(needy)} ${needy === 1 ? 'needs' : 'need'} attention`, tone: 'failed' };
  if (props.hinge !== '') return { text: `${isNarrow ? '' : 'only '}via ${props.hinge}`, tone: 'warning' };
  return { text: !isBehindRouter ? '' : isNarrow ? 'router' : 'behind a router', tone: 'secondary' };
});
const style = computed(() => {
  const { left, top, width, height, isFolded } = props.frame;
  return { left: `${left}px`, top: `${top}px`, width: `${width}px`, height: `${isFolded ? height : 26}px` };
});
</script>

<template>
  <component
    :is="canFold ? 'button' : 'p'"
    class="place small"
    :class="{ disc: frame.isFolded, below: frame.isTitleBelow }"
    :style="style"
    :type="canFold ? 'button' : undefined"
    :aria-expanded="canFold ? !frame.isFolded : undefined"
    @click="canFold && emit('toggle')"
  >
    <span class="title">
      <span class="name">
        <strong :class="canFold ? 'link' : 'secondary'">
          <span v-if="canFold" aria-hidden="true">{{ frame.isFolded ? '▸ ' : '▾ ' }}</span>{{
            printable(place.name) || (isOnly ? `all ${noun}s` : 'no zone')
          }}</strong
        >
        <span v-if="canFold" class="secondary">{{ ` ${formatCount(place.machines.length)}` }}</span>
      </span>
      <span v-if="note.text !== ''" class="note" :class="note.tone">{{ ` ${note.text}` }}</span>
      <span v-else-if="frame.isFolded && arrival !== ''" class="note link">{{ ` ${arrival}` }}</span>
    </span>
  </component>
</template>

<style scoped>
.place {
  position: absolute;
  white-space: nowrap;
}
.title {
  display: flex;
  justify-content: space-between;
  gap: 0 8px;
  padding: 6px 12px 0;
}
.title > * {
  overflow: hidden;
  text-overflow: ellipsis;
}
.name {
  flex: none;
  max-width: 100%;
}
.disc {
  border-radius: 50%;
}
.disc:hover {
  box-shadow: 0 0 0 2px var(--accent);
}
.disc .title {
  position: absolute;
  top: -36px;
  left: 50%;
  display: grid;
  width: max-content;
  max-width: max(100%, 110px);
  padding: 0;
  text-align: center;
  transform: translateX(-50%);
}
.below .title {
  top: calc(100% + 4px);
}
</style>
