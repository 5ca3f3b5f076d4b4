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
      // The first byte of the id sets the time of republishing (PROTOCOL 8.8).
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
