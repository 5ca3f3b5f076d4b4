<script setup lang="ts">
import { computed, defineAsyncComponent, onErrorCaptured, ref, useTemplateRef, watch } from 'vue';
import { useEventListener, useTitle } from '@vueuse/core';
import StateNotice from './components/StateNotice.vue';
import Timeline from './components/Timeline.vue';
import TopBar from './components/TopBar.vue';
import { formatCount } from './domain/format.ts';
import { nameOf } from './domain/network-view.ts';
import { useShownPage } from './pages.ts';
import { usePlugIn } from './plug-in.ts';
import { provideNetwork } from './stores/network.ts';
import { usePage } from './stores/page.ts';

const HelpDialog = defineAsyncComponent(() => import('./components/HelpDialog.vue'));

const page = usePage();
const network = provideNetwork();
/** Only the overview exposes these functions. */
const overview = useTemplateRef<{ focusList?: () => void; openFirstMatch?: () => void }>('shown');
const topBar = useTemplateRef('topBar');
const hasFailed = ref(false);
/** The help stays mounted after its first use, because only a dialog that closes gives the focus back. */
const hasOpenedHelp = computed<boolean>((previous) => previous === true || page.helpOpen);
let isUsingKeys = false;

/** People write the name of a node into the address, and the web UI writes its id. */
const nodeId = computed(() => {
  const nodes = network.newest.value?.nodes;
  if (page.node === null || nodes === undefined || nodes.has(page.node)) return page.node;
  return [...nodes.values()].find(({ node }) => node.name === page.node)?.node.id ?? page.node;
});

const plugInPage = usePlugIn().useShownPage?.(network, nodeId);
const basePage = useShownPage(network, nodeId);

/** Whether this element uses the keys itself. */
function isTyping(target: EventTarget | null) {
  return (
    target instanceof HTMLElement &&
    (target.matches('input, textarea, select') ||
      target.isContentEditable ||
      target.closest('[role=menu], form') !== null)
  );
}

function closeOne() {
  if (page.helpOpen) page.helpOpen = false;
  else if (page.isOnSubpage) page.node = null;
  else page.pastMs = null;
}

useEventListener(window, 'pointerdown', () => (isUsingKeys = false));
useEventListener(window, 'keydown', (event: KeyboardEvent) => {
  isUsingKeys = true;
  if (event.ctrlKey || event.metaKey || event.altKey || isTyping(event.target) || event.defaultPrevented) return;
  // The focus can fall out of a dialog, whose keys must still not act on the page behind it.
  if (!page.helpOpen && document.querySelector('dialog[open]') !== null) return;
  const keys: Readonly<Record<string, () => void>> = {
    v: () => (page.view = page.view === 'list' ? null : 'list'),
    '/': () => topBar.value?.focusSearch(),
    '?': () => (page.helpOpen = !page.helpOpen),
    Escape: closeOne,
    p: () => (page.isPaused = !page.isPaused),
    ArrowDown: () => event.target === document.body && overview.value?.focusList?.(),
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
    const machine = view === null || nodeId.value === null ? '' : `${nameOf(view, nodeId.value)} – `;
    const cluster = machine + (view?.cluster ?? 'Starling');
    if (network.newest.value === null || network.status.value.detail !== null) return `? – ${cluster}`;
    const { value: needyNow } = network.alarmCount;
    return needyNow === 0
      ? cluster
      : `${formatCount(needyNow)} need${needyNow === 1 ? 's' : ''} attention – ${cluster}`;
  }),
);

// The page of a machine takes the focus. A keyboard user continues in the list afterwards, unless the
// user has left that page by typing into the search.
watch(
  () => page.node,
  (node) => node === null && isUsingKeys && !isTyping(document.activeElement) && overview.value?.focusList?.(),
  { flush: 'post' },
);

onErrorCaptured(() => {
  hasFailed.value = true;
});
</script>

<template>
  <div class="page" :class="{ bare: network.newest.value === null }">
    <TopBar
      ref="topBar"
      :has-timeline="!page.isOnSubpage"
      @leave="overview?.focusList?.()"
      @open="overview?.openFirstMatch?.()"
    />
    <main class="main">
      <StateNotice :has-failed="hasFailed" />
      <component :is="plugInPage ?? basePage" ref="shown" />
    </main>
    <Timeline v-if="network.newest.value !== null && !page.isOnSubpage" class="timeline" />
    <HelpDialog v-if="hasOpenedHelp" />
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
  position: relative;
  overflow: auto;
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
}
</style>
