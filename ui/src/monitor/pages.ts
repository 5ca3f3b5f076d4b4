/** Chooses among the monitor's pages, and among the base pages that the monitor extends. */
import { computed, type ComputedRef, defineAsyncComponent, h, type Ref, type VNode } from 'vue';
import Notice from '../components/Notice.vue';
import type { Network } from '../stores/network.ts';
import { usePage } from '../stores/page.ts';
import Overview from './components/Overview.vue';
import { useMonitorPage } from './stores/page.ts';

const ServicePage = defineAsyncComponent(() => import('./components/service/ServicePage.vue'));
const MachinePage = defineAsyncComponent(() => import('./components/machine/MonitoredMachinePage.vue'));
const IncidentList = defineAsyncComponent(() => import('./components/incident/IncidentList.vue'));
const IncidentPage = defineAsyncComponent(() => import('./components/incident/IncidentPage.vue'));
const MetricsPage = defineAsyncComponent(() => import('./components/metrics/MonitoredMetricsPage.vue'));
const SettingsPage = defineAsyncComponent(() => import('./components/settings/SettingsPage.vue'));

const needsMonitorText = 'Only the monitor keeps incidents, services, stored metrics and the policy.';

export function useShownPage(network: Network, nodeId: Readonly<Ref<string | null>>): ComputedRef<VNode | null> {
  const page = usePage();
  const monitorPage = useMonitorPage();
  const hasData = computed(() => network.newest.value !== null);
  const hasView = computed(() => network.view.value !== null);
  const lacksMonitor = computed(
    () =>
      network.isTelemetryOnly.value &&
      ((monitorPage.incident ?? monitorPage.service) !== null || page.name === 'metrics' || page.name === 'settings'),
  );
  return computed(() => {
    const { incident, service } = monitorPage;
    if (!hasData.value) return null;
    if (lacksMonitor.value) return h(Notice, { title: 'This page needs a full node' }, () => needsMonitorText);
    if (incident !== null)
      return incident === 'all' ? h(IncidentList) : h(IncidentPage, { key: incident, id: incident });
    if (hasView.value && nodeId.value !== null) return h(MachinePage, { key: nodeId.value, nodeId: nodeId.value });
    if (hasView.value && service !== null) return h(ServicePage, { key: service, name: service });
    if (page.name === 'metrics') return h(MetricsPage);
    if (!hasView.value) return null;
    if (page.name === 'settings') return h(SettingsPage);
    return page.name === null ? h(Overview) : null;
  });
}
