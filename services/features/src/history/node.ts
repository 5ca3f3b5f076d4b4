/**
 * Keeps the last day of a machine's main metrics, so that its charts survive the machine, without a database.
 *
 * Each node records an hour at a resolution of 30 seconds and a day at 5 minutes (recorder.ts), and a week of
 * conditions and downtimes (incident-log.ts). It publishes all this as one signed record, the recap. Between two recaps
 * it publishes only small increments, within a traffic budget (history-publisher.ts). The history is also saved to disk
 * (history-store.ts), and a node without a file continues the recap of the node that it replaces.
 *
 * For example, if db-1 dies at night, a node that joins in the morning can still draw db-1's last hours.
 */
import { conditionsKind } from '../conditions/record.js';
import type { Feature } from '../feature.js';
import { roomForYieldingRecords } from '../record-room.js';
import { openHistory } from './history.js';
import { incrementKind } from './increment.js';

export const historyFile = { name: 'history', maxBytes: 32_768, content: 'history of this machine' } as const;
export const recentHistoryFile = { name: 'history-recent', maxBytes: 4_096, content: 'recent history' } as const;

export const historyFeature: Feature = {
  start: async ({ self, network, publish, storage, clock, nodesWithout, guard }) => {
    const history = await openHistory({
      files: { whole: storage(historyFile), recent: storage(recentHistoryFile) },
      publish,
      // Derive this node's publishing offset from its id. Skip the first byte, which already staggers other traffic
      // (PROTOCOL 8.8).
      phase: Number.parseInt(self.id.slice(2, 6), 16) / 0x1_0000,
      roomBytes: () => roomForYieldingRecords({ network, self }),
      clock,
      predecessor: () => network.predecessor(),
      version: self.version,
      nodeCount: () => network.nodeCount(),
      oldNodes: () => nodesWithout(incrementKind.number),
    });
    network.onRecord(conditionsKind, (node, conditions) => {
      if (node === self.id) guard(() => history.onConditions(conditions));
    });
    return { onReadings: history.record, stop: history.close };
  },
};
