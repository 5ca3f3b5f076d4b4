/** Builds the status that a node had at a past Unix time, without metric values. */
import type { NodeSummary } from '@starling/contract';
import type { Incident } from '../format/recap.ts';
import { seconds } from '../../view/node-record.ts';

type Identity = Pick<NodeSummary, 'id' | 'name' | 'version' | 'labels' | 'incarnation'>;

export function aliveAt(node: Identity, atMs: number, sinceMs: number): NodeSummary {
  const { id, name, version, labels, incarnation } = node;
  const time = new Date(atMs).toISOString();
  return {
    id,
    name,
    version,
    labels: { ...labels },
    incarnation,
    sequence: 0,
    state: 'alive',
    stateSinceSeconds: seconds(atMs - sinceMs),
    ageSeconds: 0,
    hops: 0,
    via: null,
    view: null,
    sampleTime: time,
    slowSampleTime: time,
    values: {},
  };
}

export function absentAt(
  node: Identity,
  atMs: number,
  { type, sinceMs }: Pick<Incident, 'type' | 'sinceMs'>,
  reason?: NodeSummary['stopReason'],
): NodeSummary {
  const since = new Date(sinceMs).toISOString();
  return {
    ...aliveAt(node, atMs, sinceMs),
    ageSeconds: seconds(atMs - sinceMs),
    ...(type === 'stopped'
      ? { state: 'left', stopReason: reason ?? 'shut-down', leftSince: since }
      : { state: 'failed', stopReason: reason ?? 'stopped-answering', missingSince: since }),
  };
}
