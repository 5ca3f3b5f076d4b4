import { fromHex } from '@starling/gossip';
import type { Finding } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { Deliveries } from './deliveries.ts';
import type { Notified } from '../../records/notification-records.ts';
import { keyOf } from './told-counts.ts';

const full = findingOf('db', 'filesystem-full');
const busy = findingOf('db', 'cpu-busy');
const recordOf = (finding: Finding, count: number): Notified[] => [
  { key: fromHex(keyOf(finding)) ?? new Uint8Array(), count },
];

it('A finding names the first sender that published its delivery, until the resolved message is sent', () => {
  const deliveries = new Deliveries((sender) => [`slack of ${sender}`]);
  const notified = (): unknown[] =>
    deliveries.annotate([full, busy], { nameOf: (id) => `node ${id}` }).map((finding) => finding.notified);
  deliveries.onRecord('a', recordOf(full, 1));
  deliveries.onRecord('b', recordOf(full, 1));
  expect(notified()).toEqual([{ by: 'node a', revision: 1, receivers: ['slack of a'] }, undefined]);
  deliveries.onRecord('b', recordOf(full, 2));
  expect(notified()).toEqual([undefined, undefined]);
  deliveries.onRecord('b', recordOf(full, 3));
  expect(notified()).toEqual([{ by: 'node b', revision: 2, receivers: ['slack of b'] }, undefined]);
});
