import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import { finderViewOf, runFinders } from '../../core/findings/finder.ts';
import { notificationsKind } from '../../records/notification-records.ts';
import { senderFindings } from './findings.ts';

function sentencesOf(states: Record<string, NodeStatus['state']>, self = 'a'): string[] {
  const nodes = Object.entries(states).map(([id, state]) => ({ id, name: id, state }) as NodeStatus);
  const record = (kind: unknown, id: string) =>
    (kind === notificationsKind && id.startsWith('sender') ? [] : undefined) as never;
  const view = finderViewOf({ asOf: { node: self, name: self, time: '' }, nodes, record });
  return runFinders([senderFindings], view).map(({ sentence }) => sentence);
}

it('reports a network whose last sender is gone, but not one that has a sender or never had one', () => {
  expect(sentencesOf({ a: 'alive', sender1: 'failed', sender2: 'left' })).toEqual([
    expect.stringMatching(/^the network: nobody is notified, because every sender is gone \(sender1 and sender2\)/),
  ]);
  expect(sentencesOf({ a: 'alive', sender1: 'failed', sender2: 'alive' })).toEqual([]);
  expect(sentencesOf({ a: 'alive', b: 'failed' })).toEqual([]);
});

it('the only sender does not report its own farewell while it stops', () => {
  expect(sentencesOf({ sender1: 'left' }, 'sender1')).toEqual([]);
});
