/** The monitor in the web UI: incidents, services, the settings, and findings on the base pages. */
import type { PlugIn } from '../plug-in.ts';
import { monitorData } from './data.ts';
import { useShownPage } from './pages.ts';

const addMachine = { name: 'settings', fields: { action: 'add-machine' } };

export const monitor: PlugIn = {
  ...monitorData,
  useShownPage,
  navigationWith: (baseLinks) => [
    { text: 'Incidents', fields: { incident: 'all' } },
    ...baseLinks,
    { text: 'Settings', name: 'settings' },
  ],
  shortcutsFor: (noun) => [
    // A network of pods grows by its number of replicas.
    ...(noun === 'pod' ? [] : [{ text: '+ Machine', ...addMachine }]),
    { text: '+ Check', name: 'settings', fields: { action: 'add-check' } },
  ],
  addMemberFor: (noun) => ({ text: `Add a ${noun}`, ...addMachine }),
  describeSearch: (noun) => ({
    label: `Search ${noun}s, services, metrics and incidents`,
    title: `Finds services, metrics and incidents, and ${noun}s by name, id, state, version, label or problem. Put a minus sign in front of a word to exclude ${noun}s.`,
  }),
  arrowText: 'from a client to what it needs',
};
