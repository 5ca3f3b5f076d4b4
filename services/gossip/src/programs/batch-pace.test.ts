/** When a program gets its turns, beside other senders and with late timers (PROTOCOL 7.15). */
import { expect, it } from 'vitest';
import { bundleOf, CoreRig, firstBundleOf, toyKey } from '../../../../test/support/core-rig.ts';
import { modeLabel } from '../format/member-mode.ts';
import { topicChangesKind } from '../format/topics.ts';
import { BatchPace } from './batch-pace.ts';

/** Returns a program that always has events. Each other sender sends one bundle in each of the program's rounds. */
function setUp(otherSenders: number) {
  const rig = new CoreRig({ labels: { [modeLabel]: 'library' } });
  const relay = rig.connect(toyKey(1, 1));
  const others = Array.from({ length: otherSenders }, (_, index) => toyKey(1, 2 + index));
  for (const key of others) rig.push(relay, [firstBundleOf(key)]);
  rig.feed({ type: 'sampled', values: [1] });
  let sequence = 1;
  /** Sends a batch, and returns the time until the next turn. */
  const round = (timerDelayMs: number, valueBytes: number): number => {
    const startMs = rig.nowMs;
    const records = [{ kind: topicChangesKind, payload: Uint8Array.of(0) }];
    sequence += 1;
    for (const key of others) rig.push(relay, [bundleOf(key, { sequence, records })]);
    rig.feed({ type: 'events-submitted', events: [{ topic: 'keys', value: new Uint8Array(valueBytes) }] });
    rig.clear();
    rig.feed({ type: 'turn-wanted' });
    while (rig.all('turn-granted').length === 0) {
      const { atMs, timer } = rig.engine.nextWakeup()!;
      rig.nowMs = Math.max(rig.nowMs, atMs) + (timer === 'turn' ? timerDelayMs : 0);
      rig.feed({ type: 'wake-up' });
    }
    return rig.nowMs - startMs;
  };
  /** Returns the length of the last of 20 rounds. */
  return (timerDelayMs: number, valueBytes = 100): number =>
    Array.from({ length: 20 }, () => round(timerDelayMs, valueBytes)).at(-1)!;
}

it('a sender among 16 waits longer only while its turns come late', () => {
  const settle = setUp(15);
  expect(settle(10)).toBeLessThan(150);
  const lateMs = settle(15);
  expect(lateMs).toBeGreaterThan(350);
  expect(lateMs).toBeLessThanOrEqual(415);
  expect(settle(0)).toBeLessThan(150);
});

it('a sender among 40 pauses no longer than a sender among 16', () => {
  expect(setUp(39)(15)).toBeLessThanOrEqual(415);
});

it('a lone sender whose turns come late pauses for 25 ms', () => {
  expect(setUp(0)(15)).toBeLessThanOrEqual(25 + 15);
});

it('a late sender does not pause after a batch that cannot double', () => {
  expect(setUp(15)(15, 8_192)).toBeLessThan(200);
});

it('a sender keeps most of its pause for a second after its last late turn', () => {
  const pace = new BatchPace();
  pace.onTurnUsed(130, 16);
  for (let turn = 0; turn < 3; turn++) pace.onTimer(15, 0);
  expect([0, 1_000, 5_000].map((nowMs) => Math.round(pace.pauseMs(nowMs)))).toEqual([400, 283, 20]);
});
