/**
 * These tests check that an alert is called "Resolved" only after a good value, and not when its rule or series goes
 * away.
 */
import type { MetricDefinition } from '@starling/gossip';
import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import type { Reading } from '@starling/telemetry/feature';
import { sentenceOf } from '../../alerting/notifications/message.ts';
import { SenderNetwork } from '../../alerting/notifications/notifier.fixture.ts';
import { ConditionMonitor } from './condition-monitor.ts';
import type { Rule } from './rules.ts';
import { hashOfId, RecentWithdrawals, withdrawalsKind } from './withdrawals.ts';

const rule: Rule = { metric: 'system.filesystem.utilization', above: 0.9, text: '{mountpoint} is {value} full' };
const diskAt = (mountpoint: string, value: number): Reading => ({
  metric: { name: rule.metric, attributes: { mountpoint }, unit: '1', type: 'gauge', exponent: -3 } as MetricDefinition,
  value,
  identity: 'pvc-1',
});

/**
 * Starts a fake machine whose volume `pvc-1` is full. `read` runs one minute, and returns how the alerts have changed.
 */
function startFull() {
  const state = { monitor: new ConditionMonitor({ full: rule }), nowMs: 0 };
  const read = (...readings: Reading[]): string[] =>
    Array.from({ length: 6 }, () => {
      state.nowMs += 10_000;
      const changes = state.monitor.update(readings, true, { monotonicMs: state.nowMs, wallMs: state.nowMs });
      const reasonOf = (id: string) => changes?.withdrawn.find((one) => one.id === id)?.reason ?? 'resolved';
      return [...(changes?.begun ?? []).map(() => 'begun'), ...(changes?.ended ?? []).map(({ id }) => reasonOf(id))];
    }).flat();
  expect(read(diskAt('pvc-1', 0.95))).toEqual(['begun']);
  return { state, read };
}

it.each<[string, Record<string, Rule>]>([
  ['removed', {}],
  ['given a higher threshold', { full: { ...rule, above: 0.99 } }],
  ['limited to other series', { full: { ...rule, except: { mountpoint: ['*'] } } }],
])('a condition is not resolved when its rule is %s, whether or not the node restarts', (_name, rules) => {
  for (const restarts of [false, true]) {
    const { state, read } = startFull();
    if (restarts) state.monitor = new ConditionMonitor(rules, { saved: state.monitor.save() });
    else state.monitor.setRules(rules);
    expect(read(diskAt('pvc-1', 0.95))).toEqual(['rule-changed']);
  }
});

it('a condition that outlasts a change of its rule is resolved by a good value', () => {
  const { state, read } = startFull();
  state.monitor.setRules({ full: { ...rule, above: 0.8 } });
  expect(read(diskAt('pvc-1', 0.95))).toEqual([]);
  expect(read(diskAt('pvc-1', 0.1))).toEqual(['resolved']);
});

it('a condition is not resolved when its volume is unmounted', () => {
  expect(startFull().read()).toEqual(['unmeasured']);
});

it('a full volume keeps its condition when it learns the name of its claim, and loses the name at a restart', () => {
  const { state, read } = startFull();
  expect(read(diskAt('shop/data', 0.95))).toEqual([]);
  expect(state.monitor.save().current).toMatchObject([{ id: 'full:pvc-1', text: 'shop/data is 95.0 % full' }]);
  state.monitor = new ConditionMonitor({ full: rule }, { saved: state.monitor.save() });
  expect(read(diskAt('pvc-1', 0.95))).toEqual([]);
  expect(read(diskAt('shop/data', 0.1))).toEqual(['resolved']);
});

it('a node publishes a withdrawal until the condition returns', () => {
  const recent = new RecentWithdrawals();
  const withdrawn = ['a', 'b'].map((id) => ({ id, reason: 'unmeasured' }) as const);
  expect(recent.update(withdrawn, [])).toHaveLength(2);
  expect(recent.update([], [])).toBeNull();
  expect(recent.update([], [{ id: 'a' }])).toMatchObject([{ idHash: hashOfId('b') }]);
});

it('neither the message nor the incident calls a withdrawn condition resolved', async () => {
  const finding = findingOf('a', 'disk', { isCondition: true });
  const network = await SenderNetwork.start(1);
  network.findings = [finding];
  await network.run(10);
  network.findings = [];
  network.publish('a', withdrawalsKind, [{ idHash: hashOfId('disk'), reason: 'rule-changed' }]);
  await network.run(10);
  const [ended] = network.receivers.chat.messages[1]?.items ?? [];
  expect(ended && sentenceOf(ended, new Date())).toMatch(/^No longer reported, because its rule was changed: a: /);
});
