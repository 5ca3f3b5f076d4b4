/** What a played web service publishes: prom-client's default metrics and one histogram, which are about 1,200 series. */
import * as gossip from '@starling/gossip';
import { collectDefaultMetrics, Registry } from 'prom-client';
import { closestNode } from '../../../services/monitor/src/core/rules/programs/adoptions.ts';
import { programConditionsKind, programKeyOf } from '../../../services/monitor/src/core/rules/programs/record.ts';
import { systemClock, systemScheduler } from '../../../services/network/src/clock.ts';
import { zlibCompression } from '../../../services/network/src/driver/zlib-compression.ts';
import { OwnMetrics } from '../../../services/network/src/library/own-metrics.ts';
import { snapshotPace } from '../../../services/network/src/snapshots/pace.ts';
import { addRequestHistogram } from '../../../services/network/src/snapshots/registry.fixture.ts';

const routes = 20;
const pastRequests = 200_000;
const replicasOfService = 5;

/** Returns the registry of a web service, and the function that observes further requests. */
export function openServiceRegistry(seed) {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry });
  const observe = addRequestHistogram(registry, routes, gossip.seededRandom(seed));
  observe(pastRequests);
  return { registry, observe };
}

export function labelsOfProgram(index) {
  const service = `service-${Math.floor(index / replicasOfService)}`;
  return { 'starling.mode': 'library', 'starling.replica': 'true', service };
}

/**
 * Resolves to the model of a program, in the form of `modelOf`. `snapshotAt` returns the bytes of a snapshot, and the records
 * that carry it.
 */
export async function modelOfProgram(nodeModel) {
  const own = new OwnMetrics({
    clock: systemClock,
    scheduler: systemScheduler,
    mask: (_, value) => value,
    onError: (error) => {
      throw error;
    },
    onChanged: () => {},
  });
  const remove = own.addRegistry(openServiceRegistry(1).registry);
  const body = gossip.encodeSnapshotMetrics((await own.read()).metrics, zlibCompression);
  const { metrics, values } = own.measure({ ...nodeModel.descriptor, labels: labelsOfProgram(0) });
  remove();
  return {
    descriptor: { ...nodeModel.descriptor, metrics, slowMetrics: [] },
    multiples: values.map((value, i) => gossip.toMultiple(value, metrics[i])),
    slowMultiples: [],
    repeated: nodeModel.repeated.filter(({ kind }) => [gossip.kinds.trust, gossip.kinds.capabilities].includes(kind)),
    history: { periodMs: 1, records: [] },
    snapshotAt: (atMs, intervalMs) => snapshotOf(body, atMs, intervalMs),
  };
}

function snapshotOf(body, atMs, intervalMs) {
  const none = gossip.missingMetricsOf([]);
  const validMs = intervalMs + snapshotPace.overlapMs;
  const value = gossip.encodeSnapshot({ readAtMs: atMs, validMs, isLast: false, omitted: none, unread: none, body });
  const topic = { topic: gossip.snapshotTopics[0], version: atMs, value };
  const records = [
    { kind: gossip.topicsKind, payload: gossip.encodeTopics([topic]) },
    { kind: gossip.topicChangesKind, payload: gossip.encodeTopicChanges({ base: atMs, changes: [] }) },
  ];
  return { bytes: value.length, records };
}

/** Returns the programs that one of the nodes adopts. */
export function adoptedBy(nodeId, nodeIds, programs) {
  return programs.filter((program) => closestNode(program.nodeId, nodeIds) === nodeId);
}

/** Returns the record by which a played node tells the real node that these programs need no other node. */
export function adoptionRecordOf(programs) {
  const entryOf = ({ nodeId }) => ({
    program: programKeyOf(nodeId),
    term: 1,
    conditions: [],
    facts: [],
    withdrawals: [],
  });
  return { kind: programConditionsKind.number, payload: programConditionsKind.encode(programs.map(entryOf)) };
}
