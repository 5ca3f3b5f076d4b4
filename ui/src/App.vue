<script setup lang="ts">
import { computed, defineAsyncComponent, onErrorCaptured, ref, useTemplateRef, watch } from 'vue';
import { useEventListener, useTitle } from '@vueuse/core';
import AttentionList from './components/AttentionList.vue';
import Headline from './components/Headline.vue';
import HelpDialog from './components/HelpDialog.vue';
import NodeMap from './components/NodeMap.vue';
import NodeTable from './components/NodeTable.vue';
import Notice from './components/Notice.vue';
import ServiceChecks from './components/ServiceChecks.vue';
import StateNotice from './components/StateNotice.vue';
import Timeline from './components/Timeline.vue';
import ToolBar from './components/ToolBar.vue';
import TopBar from './components/TopBar.vue';
import { formatCount } from './domain/format.js';
import { nameOf } from './domain/network-view.js';
import { viewNames } from './domain/page-url.js';
import { maxOverviewNodes } from './domain/vitals.js';
import { provideNetwork } from './stores/network.js';
import { usePage } from './stores/page.js';

/** Loaded on demand: vis-network is most of the code of the page. */
const NetworkGraph = defineAsyncComponent(() => import('./components/NetworkGraph.vue'));
const MachinePage = defineAsyncComponent(() => import('./components/machine/MachinePage.vue'));
const IncidentList = defineAsyncComponent(() => import('./components/incident/IncidentList.vue'));
const IncidentPage = defineAsyncComponent(() => import('./components/incident/IncidentPage.vue'));

const maxDrawnNodes = 3_000;

const page = usePage();
const network = provideNetwork();
const toolBar = useTemplateRef('toolBar');
const list = useTemplateRef<{ focus: () => void }>('list');
const graph = useTemplateRef<{ togglePause: () => void }>('graph');
const hasFailed = ref(false);
let isUsingKeys = false;

const canDraw = document.createElement('canvas').getContext('2d') !== null;
const nodeCount = computed(() => network.view.value?.nodes.size ?? 0);
/** Why the graph is not available; null when it is. */
const noGraph = computed(() => {
  if (!canDraw) return 'Not available: this browser has no canvas support';
  return nodeCount.value > maxDrawnNodes ? `Not available for more than ${formatCount(maxDrawnNodes)} nodes` : null;
});
const isSmall = computed(() => nodeCount.value <= maxOverviewNodes);
const preferred = computed(() => page.view ?? (isSmall.value ? 'graph' : 'map'));
const shown = computed(() => (preferred.value === 'graph' && noGraph.value !== null ? 'table' : preferred.value));
const isOverview = computed(() => shown.value === 'graph' && isSmall.value);
const isOnSubpage = computed(() => page.node !== null || page.incident !== null);
const hasMatches = computed(() => network.matches.value.size > 0 || page.search === '');

/** Whether this element uses the keys itself. */
function isTyping(target: EventTarget | null) {
  return (
    target instanceof HTMLElement &&
    (target.matches('input, textarea, select') || target.isContentEditable || target.closest('[role=menu]') !== null)
  );
}

function closeOne() {
  if (page.helpOpen) page.helpOpen = false;
  else if (isOnSubpage.value) page.node = null;
  else page.pastMs = null;
}

useEventListener(window, 'pointerdown', () => (isUsingKeys = false));
useEventListener(window, 'keydown', (event: KeyboardEvent) => {
  isUsingKeys = true;
  if (event.ctrlKey || event.metaKey || event.altKey || isTyping(event.target) || event.defaultPrevented) return;
  const keys: Readonly<Record<string, () => void>> = {
    v: () => {
      if (isOnSubpage.value) return;
      const available = viewNames.filter((name) => name !== 'graph' || noGraph.value === null);
      page.show(available[(available.indexOf(shown.value) + 1) % available.length] ?? 'table');
    },
    '/': () => toolBar.value?.focusSearch(),
    '?': () => (page.helpOpen = !page.helpOpen),
    Escape: closeOne,
    p: () => graph.value?.togglePause(),
    ArrowDown: () => event.target === document.body && list.value?.focus(),
  };
  const act = keys[event.key];
  if (act === undefined) return;
  if (event.key !== 'ArrowDown') event.preventDefault();
  act();
});

useTitle(
  computed(() => {
    // The current state, even while the page shows the past or has no data.
    const { value: view } = network.newest;
    const machine = view === null || page.node === null ? '' : `${nameOf(view, page.node)} – `;
    const cluster = machine + (view?.cluster ?? 'Starling');
    if (network.newest.value === null || network.status.value.detail !== null) return `? – ${cluster}`;
    const needyNow = new Set(network.presentFindings.value.map(({ node }) => node)).size;
    return needyNow === 0
      ? cluster
      : `${formatCount(needyNow)} need${needyNow === 1 ? 's' : ''} attention – ${cluster}`;
  }),
);

// The page of a machine takes the focus. A keyboard user continues in the list afterwards.
watch(
  () => page.node,
  (node) => node === null && isUsingKeys && list.value?.focus(),
  { flush: 'post' },
);

onErrorCaptured(() => {
  hasFailed.value = true;
});
</script>

<template>
  <div class="page" :class="{ bare: network.newest.value === null }">
    <TopBar />
    <main class="main">
      <StateNotice :has-failed="hasFailed" />
      <template v-if="network.newest.value !== null && page.incident !== null">
        <IncidentList v-if="page.incident === 'all'" />
        <IncidentPage v-else :id="page.incident" :key="page.incident" />
      </template>
      <MachinePage
        v-else-if="network.view.value !== null && page.node !== null"
        :key="page.node"
        :node-id="page.node"
      />
      <template v-else-if="network.view.value !== null">
        <Headline />
        <AttentionList />
        <ServiceChecks />
        <ToolBar ref="toolBar" :shown="shown" :no-graph="noGraph" :is-small="isSmall" @leave="list?.focus()" />
        <div v-show="hasMatches" class="stage" :class="{ overview: isOverview }">
          <NodeTable v-if="shown === 'table' || isOverview" ref="list" :is-brief="isOverview" />
          <NodeMap v-else-if="shown === 'map'" ref="list" />
          <div v-if="shown === 'graph'" class="drawn"><NetworkGraph ref="graph" :is-coloured="!isOverview" /></div>
        </div>
        <Notice v-if="!hasMatches" title="No matches">
          None of the {{ formatCount(nodeCount) }} nodes matches “{{ page.search }}”.
          <template #actions
            ><button type="button" class="button" @click="page.search = ''">Clear search</button></template
          >
        </Notice>
      </template>
    </main>
    <Timeline v-if="network.newest.value !== null && !isOnSubpage" class="timeline" />
    <HelpDialog />
  </div>
</template>

<style scoped>
.page {
  display: grid;
  grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr);
  grid-template-areas: 'bar' 'main' 'timeline';
  height: 100%;
}
.page.bare {
  grid-template: auto minmax(0, 1fr) / minmax(0, 1fr);
  grid-template-areas: 'bar' 'main';
}
.page > :first-child {
  grid-area: bar;
}
.main {
  grid-area: main;
  display: flex;
  flex-direction: column;
  min-width: 0;
  min-height: 0;
  /* Only in a window that is too low for the nodes. */
  overflow: auto;
}
.stage {
  flex: 1 0 160px;
  min-height: 0;
}
.overview {
  display: grid;
  grid-template: minmax(0, 1fr) / minmax(0, 11fr) minmax(0, 9fr);
}
.drawn {
  height: 100%;
}
.overview .drawn {
  border-left: 1px solid var(--border);
}
.timeline {
  grid-area: timeline;
}
@media (max-width: 760px) {
  .page {
    display: block;
    height: auto;
    min-height: 100%;
  }
  .main {
    overflow: visible;
  }
  .page.bare .main {
    min-height: 70vh;
  }
  .stage {
    display: block;
    flex: none;
  }
  .drawn {
    height: clamp(440px, 62vh, 560px);
  }
  .overview .drawn {
    border-left: 0;
  }
}
</style>
