<script setup lang="ts">
/** How the machines talk: one record after the other spreads among them. The first screen and the page "Network" show it. */
import { computed, defineAsyncComponent, useTemplateRef, watchPostEffect } from 'vue';
import { useElementSize, useWindowSize } from '@vueuse/core';
import type { Mesh } from '../../domain/mesh.ts';
import type { Trace } from '../../domain/spread.ts';
import { usePlugIn } from '../../plug-in.ts';
import { useNetwork } from '../../stores/network.ts';
import { usePage } from '../../stores/page.ts';
import PageLink from '../PageLink.vue';
import ReachCurve from './ReachCurve.vue';

/** The graph is loaded after the rest of the screen, because vis-network is most of the code of the web UI. */
const GossipGraph = defineAsyncComponent(() => import('./GossipGraph.vue'));

const props = defineProps<{
  trace: Trace | null;
  /** The number of machines that the trace could have reached. */
  others: number;
  sentence: string;
  mesh: Mesh | null;
  /** The number of running members that have not told their connections. */
  unaskedCount: number;
  selected?: string | null;
  isFullPage?: boolean;
  /** Set if other panels follow in the graph's column. The graph of a small network then leaves room for those panels. */
  sharesColumn?: boolean;
}>();
const emit = defineEmits<{ select: [id: string] }>();
const network = useNetwork();
const { memberNoun: noun } = network;
const page = usePage();
const { addMemberFor } = usePlugIn();
const addMember = computed(() => addMemberFor?.(noun.value));
const viewport = useWindowSize();
const count = computed(() => network.view.value?.nodes.size ?? 0);
watchPostEffect((onCleanup) => {
  page.hasGraph = count.value > 1;
  onCleanup(() => (page.hasGraph = false));
});

const sentenceSize = useElementSize(useTemplateRef<HTMLElement>('sentenceLine'));
/** The sentence never shrinks, because the graph below it would jump whenever a long name wraps. */
const sentenceHeight = computed<number>((before) => Math.max(before ?? 0, sentenceSize.height.value));

const room = computed(() => {
  // The bars, the sentence and the legend share the window with the graph, and on the first screen the headline does too.
  const spareHeight = viewport.height.value - (props.isFullPage ? 290 : 350);
  const maxHeight = props.sharesColumn ? Math.min(200 + 64 * count.value, 800) : 800;
  const fitting = Math.min(spareHeight, viewport.width.value, maxHeight);
  // The height changes in steps, because the window of a phone changes its height while the user scrolls.
  const height = Math.max(300, 20 * Math.floor(fitting / 20));
  // A phone folds places sooner, so that the way of a record fits on its screen.
  return { height, maxNames: viewport.width.value < 600 ? 24 : 60 };
});
</script>

<template>
  <section class="panel" aria-labelledby="gossip-title" data-testid="gossip">
    <header class="panel-head">
      <h2 id="gossip-title">Gossip</h2>
      <span v-if="count > 1" class="panel-actions">
        <slot />
        <button v-if="page.pastMs === null" type="button" class="link" @click="page.isPaused = !page.isPaused">
          {{ page.isPaused ? 'Resume' : 'Pause' }}<span class="visually-hidden"> the gossip’s picture</span>
        </button>
        <PageLink v-if="!isFullPage" name="network">Enlarge</PageLink>
      </span>
    </header>
    <p v-if="count <= 1" class="panel-text secondary">
      {{ network.fromName.value }} is the only {{ noun }}. With a second one, each tells you when the other fails.
      <PageLink v-if="addMember" :name="addMember.name" :fields="addMember.fields">{{ addMember.text }}</PageLink>
    </p>
    <template v-else>
      <p ref="sentenceLine" class="sentence" :style="{ minHeight: `${sentenceHeight}px` }" data-testid="trace-sentence">
        {{ sentence }}
      </p>
      <div v-if="mesh !== null" class="room" :style="{ minHeight: `${room.height}px` }">
        <GossipGraph
          v-bind="room"
          :mesh="mesh"
          :trace="trace"
          :unasked-count="unaskedCount"
          :selected="selected ?? null"
          :opens-page="!isFullPage"
          @select="(id) => emit('select', id)"
        />
      </div>
      <ReachCurve v-else-if="trace !== null" :trace="trace" :others="others" />
    </template>
  </section>
</template>

<style scoped>
.sentence {
  padding: 0 16px;
  overflow-wrap: anywhere;
}
.room {
  margin: 8px 12px 4px;
}
</style>
