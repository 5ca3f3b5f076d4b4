/** What the user chose on the page. All but the theme is kept in the URL. */
import { defineStore } from 'pinia';
import { computed, ref, watch } from 'vue';
import { useDebounceFn, useMediaQuery, useEventListener } from '@vueuse/core';
import type { ColourScheme } from '../domain/colour-scale.ts';
import type { SortColumn } from '../domain/node-rows.ts';
import { parseQuery, formatQuery, wholeSeconds, type PageState } from '../domain/page-url.ts';
import type { ChartAddress } from '../domain/series-question.ts';
import { vitalNames } from '../domain/vitals.ts';
import { type AddressFields, usePlugIn } from '../plug-in.ts';

export type Theme = 'auto' | ColourScheme;

const themeKey = 'starling.theme';
const noChart: ChartAddress = {
  metric: null,
  by: null,
  filter: null,
  on: null,
  statistic: null,
  combine: null,
  quantile: null,
  share: null,
};

function storedTheme(): Theme {
  try {
    const stored = localStorage.getItem(themeKey);
    return stored === 'light' || stored === 'dark' ? stored : 'auto';
  } catch {
    // The browser may deny access to the storage.
    return 'auto';
  }
}

export const usePage = defineStore('page', () => {
  const { address: extension } = usePlugIn();
  const { pageFields = [], stepFields = [] } = extension ?? {};
  const queryOf = (page: PageState): string => formatQuery(page, extension);
  const state = ref<PageState>(parseQuery(location.search, extension));
  const field = <Key extends keyof PageState>(key: Key) =>
    computed({
      get: () => state.value[key],
      set: (value: PageState[Key]) => (state.value = { ...state.value, [key]: value }),
    });
  const helpOpen = ref(false);
  const theme = ref<Theme>(storedTheme());

  const isSystemDark = useMediaQuery('(prefers-color-scheme: dark)');
  const colourScheme = computed<ColourScheme>(() =>
    theme.value === 'auto' ? (isSystemDark.value ? 'dark' : 'light') : theme.value,
  );

  const path = () => location.pathname + queryOf(state.value);
  const updateUrl = (isStep: boolean) => {
    const url = path();
    if (url === location.pathname + location.search) return;
    if (isStep) history.pushState(null, '', url);
    else history.replaceState(null, '', url);
  };
  // Browsers limit how often the URL may change, and a drag on the timeline changes the time with each movement.
  const updateUrlSoon = useDebounceFn(() => updateUrl(false), 200);
  watch(state, (now, before) => {
    // The back button returns to the previous node, view or target, not to each letter of a search.
    const isStep =
      (['page', 'node', 'view', 'from'] as const).some((key) => now[key] !== before[key]) ||
      stepFields.some((name) => now.fields[name] !== before.fields[name]);
    if (isStep || (now.page === 'metrics' && now.metric !== before.metric)) updateUrl(true);
    else void updateUrlSoon();
  });
  useEventListener(window, 'popstate', () => (state.value = parseQuery(location.search, extension)));
  watch(colourScheme, (now) => document.documentElement.setAttribute('data-theme', now), { immediate: true });

  function setTheme(next: Theme) {
    theme.value = next;
    try {
      if (next === 'auto') localStorage.removeItem(themeKey);
      else localStorage.setItem(themeKey, next);
    } catch {
      // Without storage, the choice lasts until the page is closed.
    }
  }

  const sort = field('sort');
  function sortBy(column: SortColumn) {
    // Who looks for a number looks for the highest.
    const first = vitalNames.some((name) => name === column) ? 'descending' : 'ascending';
    const second = first === 'ascending' ? 'descending' : 'ascending';
    const isSecond = sort.value.column === column && sort.value.direction === first;
    sort.value = { column, direction: isSecond ? second : first };
  }

  /** Returns the state with one page opened, and with every other page closed. */
  const opening = (page: Partial<PageState>): PageState => ({
    ...state.value,
    page: null,
    node: null,
    zoom: null,
    // The metric of a chart is not the metric that colours the map.
    ...((state.value.page === 'metrics' || page.page === 'metrics') && noChart),
    ...page,
    fields: { ...state.value.fields, ...Object.fromEntries(pageFields.map((name) => [name, null])), ...page.fields },
  });
  /** A chart that is opened from another chart keeps the period. */
  const openingChart = (chart: Partial<ChartAddress>): PageState =>
    opening({ page: 'metrics', search: '', zoom: state.value.zoom, ...chart });

  return {
    node: computed({
      get: () => state.value.node,
      set: (node) => (state.value = opening({ node })),
    }),
    /** The fields of the plug-in. */
    fields: field('fields'),
    name: computed(() => state.value.page),
    isOnSubpage: computed(
      () => (state.value.page ?? state.value.node) !== null || pageFields.some((name) => state.value.fields[name]),
    ),
    showPage: (page: string | null, fields: AddressFields = {}) => (state.value = opening({ page, fields })),
    addressOfPage: (page: string | null, fields: AddressFields = {}) => queryOf(opening({ page, fields })),
    showOverview: () => (state.value = opening({ view: null })),
    addressOfOverview: () => queryOf(opening({ view: null })) || '.',
    /** A search shows its results on the overview. */
    searchFor: (search: string) => (state.value = opening({ search })),
    /** True while the user has stopped the picture of the gossip. */
    isPaused: ref(false),
    /** A pause stops only the graph, so it has no effect on a page without the graph. */
    hasGraph: ref(false),
    metric: field('metric'),
    search: field('search'),
    from: field('from'),
    sort,
    view: field('view'),
    group: field('group'),
    helpOpen,
    /** The time shown, page clock, milliseconds; null: live. */
    pastMs: computed({
      get: () => state.value.pastMs,
      set: (atMs) => (state.value = { ...state.value, pastMs: atMs === null ? null : wholeSeconds(atMs) }),
    }),
    span: field('span'),
    range: field('range'),
    zoom: field('zoom'),
    chart: computed((): ChartAddress => state.value),
    showChart: (chart: Partial<ChartAddress>) => (state.value = openingChart(chart)),
    addressOfChart: (chart: Partial<ChartAddress>) => queryOf(openingChart(chart)),
    /** A link to the page of a node, or to all nodes. */
    addressOf: (node: string | null) => queryOf(opening({ node })) || '.',
    /** A link to what the page shows. */
    address: (changes: Partial<PageState> = {}) =>
      new URL(location.pathname + queryOf({ ...state.value, ...changes }), location.href).href,
    theme,
    colourScheme,
    setTheme,
    sortBy,
  };
});
