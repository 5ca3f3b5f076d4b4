import { type NodeStatus, zoneOf } from '@starling/contract';
import { encodeDescriptor, readZone } from '@starling/gossip/format';
import { traitsOf } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { senderViewOf } from './alerting/notifications/sender-view.ts';

const kubernetesLabel = 'topology.kubernetes.io/zone';

it.each<[Record<string, string>, string | null]>([
  [{ zone: 'a' }, 'a'],
  [{ [kubernetesLabel]: 'b' }, 'b'],
  [{ [kubernetesLabel]: 'b', zone: 'a' }, 'b'],
  [{ [kubernetesLabel]: '', zone: 'a' }, 'a'],
  [{ zone: '' }, null],
])('gossip, findings and messages agree on the zone of a node with the labels %o', (labels, zone) => {
  const descriptor = encodeDescriptor({ name: 'web-1', version: '1', labels, metrics: [], slowMetrics: [] });
  const network = { statuses: () => [{ id: 'web-1', labels } as NodeStatus], record: () => undefined };
  expect(zoneOf(labels)).toBe(zone);
  expect(readZone(descriptor)).toBe(zone);
  expect(senderViewOf('self', network, 0).zoneOf('web-1') ?? null).toBe(zone);
});

it('nodes in trouble share a zone whichever label names the zone', () => {
  const labels = [{ zone: 'b' }, { [kubernetesLabel]: 'b' }, { [kubernetesLabel]: 'b' }, { zone: 'a' }];
  const nodes = labels.map((labels, i) => ({ id: String(i), labels, version: '1', state: 'alive' as const }));
  expect(traitsOf(nodes, new Set(['0', '1', '2']))).toEqual(['zone b']);
});
