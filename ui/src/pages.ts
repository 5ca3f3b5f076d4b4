/** Chooses the page that the address names. All pages but the overview are loaded on demand. */
import { computed, type ComputedRef, defineAsyncComponent, h, type Ref, type VNode } from 'vue';
import Overview from './components/Overview.vue';
import type { Network } from './stores/network.ts';
import { usePage } from './stores/page.ts';

const MachinePage = defineAsyncComponent(() => import('./components/machine/MachinePage.vue'));
const MetricsPage = defineAsyncComponent(() => import('./components/metrics/MetricsPage.vue'));
const NetworkPage = defineAsyncComponent(() => import('./components/gossip/NetworkPage.vue'));

export function useShownPage(network: Network, nodeId: Readonly<Ref<string | null>>): ComputedRef<VNode | null> {
  const page = usePage();
  const hasData = computed(() => network.newest.value !== null);
  const hasView = computed(() => network.view.value !== null);
  return computed(() => {
    if (hasView.value && nodeId.value !== null) return h(MachinePage, { key: nodeId.value, nodeId: nodeId.value });
    // A chart needs no view of the chosen time.
    if (hasData.value && page.name === 'metrics') return h(MetricsPage);
    if (!hasView.value) return null;
    return page.name === 'network' ? h(NetworkPage) : h(Overview);
  });
}
