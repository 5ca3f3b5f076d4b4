/** What the user chose on the monitor's pages. All of it is kept in the URL. */
import { defineStore } from 'pinia';
import { computed, type WritableComputedRef } from 'vue';
import { usePage } from '../../stores/page.ts';

export const useMonitorPage = defineStore('monitor-page', () => {
  const page = usePage();
  const field = (name: string): WritableComputedRef<string | null> =>
    computed({
      get: () => page.fields[name] ?? null,
      set: (value) => (page.fields = { ...page.fields, [name]: value }),
    });
  return {
    /** The id of the incident that is shown, or `all` for the list of incidents. It takes precedence over a node. */
    incident: field('incident'),
    showIncident: (incident: string) => page.showPage(null, { incident }),
    addressOfIncident: (incident: string) => page.addressOfPage(null, { incident }),
    /** The span of time of the list of incidents, as the user has typed it; null: the default span. */
    when: field('when'),
    /** The action that the page of an incident, or the page of settings, offers at once. */
    action: field('action'),
    /** The service whose page is shown: the name of a check, or the id of a subject of the graph. */
    service: field('service'),
    showService: (service: string) => page.showPage(null, { service }),
    addressOfService: (service: string) => page.addressOfPage(null, { service }),
    /** The Kubernetes namespace to which the overview and the list of incidents are narrowed; null: all. */
    namespace: field('namespace'),
    showNamespace: (namespace: string | null) => page.showPage(null, { namespace }),
    addressOfNamespace: (namespace: string | null) => page.addressOfPage(null, { namespace }) || '.',
  };
});
