/**
 * Keeps the last day of a machine's main metrics, without a database. The charts remain available after the machine
 * dies.
 *
 * Each node records the last hour at a resolution of 30 seconds and the last day at 5 minutes (recorder.ts). It also
 * records a week of conditions and downtimes (machine-log.ts). From time to time it sends all this to the other nodes as a
 * full snapshot, which the code calls a "recap". In between it sends only the new values, called an "increment"
 * (history-publisher.ts). The history is saved to disk too (history-store.ts). A reinstalled node gets its old history
 * back from the other nodes.
 *
 * For example, if db-1 dies at night, a node that joins in the morning can still draw db-1's last hours.
 */
import { conditionsKind } from '../../records/conditions.ts';
import type { Feature, NoSettings } from '../../feature/feature.ts';
import type { Needs } from '../../feature/needs.ts';
import { type HistoryOptions, openHistory } from './history.ts';

export const historyFile = { name: 'history', maxBytes: 32_768, content: 'history of this machine' } as const;
export const recentHistoryFile = {
  name: 'history-recent',
  maxBytes: 4_096,
  content: 'recent history',
  isOverwritten: true,
} as const;

export const historyFeature: Feature<NoSettings, Needs<'storage'> & Pick<HistoryOptions, 'lastHeardMs'>> = {
  start: async ({ self, network, publish, storage, lastHeardMs, clock, guard }) => {
    const history = await openHistory({
      files: { whole: storage(historyFile), recent: storage(recentHistoryFile) },
      publish,
      // Use the node's id to stagger the times at which nodes publish their histories. Skip the id's first byte,
      // because that byte already staggers other traffic (PROTOCOL 8.8).
      phase: Number.parseInt(self.id.slice(2, 6), 16) / 0x1_0000,
      clock,
      predecessor: () => network.predecessor(),
      lastHeardMs,
      version: self.version,
      nodeCount: () => network.nodeCount(),
    });
    network.onRecord(conditionsKind, (node, conditions) => {
      if (node === self.id) guard(() => history.onConditions(conditions));
    });
    return { onRecorded: history.record, stop: history.close };
  },
};
