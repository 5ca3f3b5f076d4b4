<script setup lang="ts">
/** The pages, the search, whose view of the network is shown, and whether that view is current. */
import { computed, useTemplateRef } from 'vue';
import { formatSpan } from '../domain/format.ts';
import { type Link, usePlugIn } from '../plug-in.ts';
import { useNetwork } from '../stores/network.ts';
import { usePage, type Theme } from '../stores/page.ts';
import ChoiceMenu from './ChoiceMenu.vue';
import NodeName from './NodeName.vue';
import PageLink from './PageLink.vue';
import SignIn from './SignIn.vue';

/** The timeline has its own button that returns to the present. */
defineProps<{ hasTimeline: boolean }>();
/** `leave` moves from the search to the matches, and `open` opens the first match. */
const emit = defineEmits<{ leave: []; open: [] }>();
const network = useNetwork();
const page = usePage();
const searchField = useTemplateRef('searchField');

const describeBaseSearch = (noun: string): { label: string; title: string } => ({
  label: `Search ${noun}s and metrics`,
  title: `Finds metrics, and ${noun}s by name, id, state, version or label. Put a minus sign in front of a word to exclude ${noun}s.`,
});
const { navigationWith, shortcutsFor, describeSearch = describeBaseSearch } = usePlugIn();
const search = computed(() => describeSearch(network.memberNoun.value));
const shortcuts = computed(() => shortcutsFor?.(network.memberNoun.value) ?? []);
const links = computed(() => {
  const baseLinks: Link[] = [{ text: 'Metrics', name: 'metrics' }];
  if (!network.isOneHost.value) baseLinks.push({ text: 'Network', name: 'network' });
  return navigationWith?.(baseLinks) ?? baseLinks;
});
const currentLink = computed(() =>
  links.value.find(({ name, fields = {} }) =>
    page.name === null ? Object.keys(fields).some((field) => page.fields[field]) : name === page.name,
  ),
);

function clearOrLeave(): void {
  if (page.search === '') searchField.value?.blur();
  page.search = '';
}

defineExpose({ focusSearch: () => searchField.value?.select() });

const live = computed(() => {
  const { state, detail } = network.status.value;
  const { value: failures } = network.failures;
  const isLive = page.pastMs === null && state === 'live';
  if (isLive && failures !== null) return { state: 'stale', text: 'partly old', title: failures };
  if (isLive && page.isPaused && page.hasGraph)
    return { state: 'stale', text: 'graph paused', title: 'The values in the graph stand still. Press p to resume.' };
  if (page.pastMs === null)
    return { state, text: state.replace('-', ' '), title: detail ?? 'Updates arrive continuously' };
  if (network.isLoading.value) return { state: 'past', text: 'loading', title: 'The past state is being loaded' };
  const ago = formatSpan((network.nowMs.value - network.shownMs.value) / 1_000);
  return { state: 'past', text: `${ago} ago`, title: 'This is a past state' };
});

const choices = computed(() =>
  network.targets.value.map(({ name, state }, i) => {
    // The last view may still have the unreachable node as alive.
    const isUnknown =
      network.outdatedFor.value !== null ||
      (name === network.target.value && network.status.value.state === 'unreachable');
    const note = name === network.fallback.value?.shown ? 'shown now' : i === 0 ? 'default' : null;
    return { value: name, text: name, state: isUnknown ? null : state, ...(note === null ? {} : { note }) };
  }),
);

const themes: Readonly<Record<Theme, { next: Theme; title: string; icon: string }>> = {
  auto: { next: 'light', title: 'Theme: system', icon: 'M8 2.5a5.5 5.5 0 1 0 0 11Zm0 0a5.5 5.5 0 0 1 0 11' },
  light: {
    next: 'dark',
    title: 'Theme: light',
    icon: 'M5 8a3 3 0 1 0 6 0a3 3 0 1 0-6 0M8 1.5v1.3M8 13.2v1.3M1.5 8h1.3M13.2 8h1.3M3.4 3.4l.9.9M11.7 11.7l.9.9M3.4 12.6l.9-.9M11.7 4.3l.9-.9',
  },
  dark: { next: 'auto', title: 'Theme: dark', icon: 'M13.5 9.6A5.8 5.8 0 0 1 6.4 2.5a5.8 5.8 0 1 0 7.1 7.1Z' },
};
const theme = computed(() => themes[page.theme]);
</script>

<template>
  <header class="bar">
    <p class="brand">
      <img src="/favicon.svg" alt="" width="20" height="20" />
      <span class="truncate">{{ network.newest.value?.cluster ?? 'Starling' }}</span>
    </p>
    <template v-if="network.newest.value !== null">
      <nav aria-label="Pages">
        <a
          :href="page.addressOfOverview()"
          :aria-current="page.name === null && currentLink === undefined ? 'page' : undefined"
          @click.exact.prevent="page.showOverview()"
          >Overview</a
        >
        <PageLink
          v-for="link in links"
          :key="link.text"
          :name="link.name"
          :fields="link.fields"
          :aria-current="link === currentLink ? 'page' : undefined"
          >{{ link.text }}</PageLink
        >
      </nav>
      <input
        ref="searchField"
        :value="page.search"
        class="field search"
        type="search"
        placeholder="Search"
        :aria-label="search.label"
        :title="search.title"
        maxlength="200"
        spellcheck="false"
        autocomplete="off"
        @input="page.searchFor(($event.target as HTMLInputElement).value)"
        @keydown.esc.stop.prevent="clearOrLeave"
        @keydown.down.prevent="emit('leave')"
        @keydown.enter.prevent="page.search !== '' && emit('open')"
      />
      <PageLink
        v-for="{ text, name, fields } in shortcuts"
        :key="text"
        class="button shortcut"
        :name="name"
        :fields="fields"
        >{{ text }}</PageLink
      >
    </template>
    <div class="from">
      <ChoiceMenu
        v-if="choices.length > 1"
        :label="`View from another ${network.memberNoun.value}`"
        title="View from"
        :choices="choices"
        :selected="network.target.value"
        @choose="network.showViewOf"
      >
        <span class="secondary wide-only">view of</span>
        <strong class="name" data-testid="view-from"><NodeName :name="network.fromName.value" /></strong>
      </ChoiceMenu>
      <template v-else-if="!network.isOneHost.value && (network.newest.value !== null || network.target.value !== '')">
        <span class="secondary wide-only">view of </span>
        <strong data-testid="view-from">{{ network.fromName.value }}</strong>
      </template>
    </div>
    <div class="end">
      <span
        class="live-state"
        :class="live.state"
        data-testid="live-state"
        :data-state="live.state"
        :title="live.title"
        :role="live.state === 'past' ? undefined : 'status'"
        >{{ live.text }}</span
      >
      <button v-if="page.pastMs !== null && !hasTimeline" type="button" class="button" @click="page.pastMs = null">
        Live
      </button>
      <SignIn />
      <button
        type="button"
        class="button plain square"
        :title="theme.title"
        :aria-label="theme.title"
        @click="page.setTheme(theme.next)"
      >
        <svg
          viewBox="0 0 16 16"
          width="16"
          height="16"
          aria-hidden="true"
          fill="none"
          stroke="currentColor"
          stroke-width="1.3"
          stroke-linecap="round"
        >
          <path :d="theme.icon" />
        </svg>
      </button>
      <button
        type="button"
        class="button plain square"
        title="Shortcuts and symbols (?)"
        aria-label="Shortcuts and symbols"
        @click="page.helpOpen = true"
      >
        ?
      </button>
    </div>
  </header>
</template>

<style scoped>
.bar {
  display: flex;
  align-items: center;
  gap: 0 8px;
  min-height: 48px;
  padding: 0 12px 0 16px;
  border-bottom: 1px solid var(--border);
  background: var(--surface);
  white-space: nowrap;
}
.brand {
  font-weight: 600;
  display: flex;
  align-items: center;
  gap: 8px;
  min-width: 0;
}
.brand img {
  flex: none;
}
nav {
  display: flex;
  align-self: stretch;
  margin-left: 8px;
}
nav a {
  display: flex;
  align-items: center;
  min-height: 40px;
  padding: 0 10px;
  color: var(--text-secondary);
  text-decoration: none;
  outline-offset: -4px;
}
nav a:hover {
  color: var(--text);
}
nav [aria-current] {
  box-shadow: inset 0 -2px 0 var(--accent);
  color: var(--text);
  font-weight: 600;
}
.search {
  flex: 0 1 200px;
  min-width: 80px;
  margin-left: auto;
}
.from {
  flex: 0 1 auto;
  max-width: 300px;
  min-width: 0;
}
.name {
  min-width: 0;
}
.end {
  display: flex;
  align-items: center;
  gap: 4px;
  margin-left: 4px;
}
.bar:not(:has(nav)) .from {
  margin-left: auto;
}
.live-state {
  margin-right: 8px;
}
.live-state::before {
  content: '';
  display: inline-block;
  width: 8px;
  height: 8px;
  margin-right: 6px;
  border-radius: 50%;
  background: currentColor;
}
.live {
  color: var(--alive);
}
.stale,
.reconnecting,
.past {
  color: var(--suspect);
}
.cut-off,
.unreachable {
  color: var(--failed);
}
@media (max-width: 1200px) {
  .wide-only,
  .shortcut {
    display: none;
  }
}
/* A narrow bar has three rows: the state, the pages, and the search. */
@media (max-width: 900px) {
  .bar {
    flex-wrap: wrap;
    gap: 0 4px;
    padding: 4px 4px 0 12px;
  }
  .brand {
    flex: 1 1 90px;
  }
  .from {
    max-width: 28vw;
  }
  .end {
    gap: 0;
  }
  nav,
  .search {
    order: 1;
  }
  nav {
    flex: 1 0 auto;
    margin-left: -7px;
  }
  nav a {
    padding: 0 7px;
  }
  .search {
    flex: 1 1 200px;
    margin: 4px 8px 6px 0;
  }
}
</style>
