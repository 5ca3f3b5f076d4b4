/** The snapshots of a web service with prom-client's default metrics and one histogram: about 1,200 series. */
import {
  encodeTopicChanges,
  encodeTopics,
  missingMetricsOf,
  seededRandom,
  snapshotLimits,
  snapshotTopics,
  topicChangesKind,
  topicsKind,
} from '@starling/gossip';
import { collectDefaultMetrics, Registry } from 'prom-client';
import { systemClock, systemScheduler } from '../../../services/network/src/clock.ts';
import { OwnMetrics } from '../../../services/network/src/library/own-metrics.ts';
import { fitSnapshot } from '../../../services/network/src/snapshots/fitting.ts';
import { snapshotPace } from '../../../services/network/src/snapshots/pace.ts';
import { addRequestHistogram } from '../../../services/network/src/snapshots/registry.fixture.ts';

const routes = 20;
const requests = 200_000;

/** Resolves to a function that returns the bytes of a snapshot, and the records that carry it. */
export async function openServiceSnapshots() {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry });
  addRequestHistogram(registry, routes, seededRandom(1))(requests);
  const own = new OwnMetrics({
    clock: systemClock,
    scheduler: systemScheduler,
    mask: (_, value) => value,
    onError: (error) => {
      throw error;
    },
    onChanged: () => {},
  });
  const remove = own.addRegistry(registry);
  const { metrics } = await own.read();
  remove();
  return (atMs, intervalMs) => {
    const validMs = intervalMs + snapshotPace.overlapMs;
    const header = { readAtMs: atMs, validMs, isLast: false, unread: missingMetricsOf([]) };
    const { bytes } = fitSnapshot(header, metrics, snapshotLimits.bytes, new Set());
    const records = [
      { kind: topicsKind, payload: encodeTopics([{ topic: snapshotTopics[0], version: atMs, value: bytes }]) },
      { kind: topicChangesKind, payload: encodeTopicChanges({ base: atMs, changes: [] }) },
    ];
    return { bytes: bytes.length, records };
  };
}
