/**
 * These tests check the kubelet disk rules against the fill levels that the kubelet's image garbage collection
 * produces.
 */
import { expect, it } from 'vitest';
import { withoutInhibited } from '../../../../../test/support/findings.ts';
import { ConditionMonitor } from '../../core/rules/condition-monitor.ts';
import { ruleOf } from '../../core/rules/overflow.ts';
import { defaultRules, type Rule } from '../../core/rules/rules.ts';
import { completeFinding } from '../../core/findings/finder.ts';
import { quietImageCache } from './kubelet-disk.ts';

const metric = {
  name: 'starling.kubernetes.disk.utilization',
  attributes: { 'system.filesystem.mountpoint': '/' },
  unit: '1',
  type: 'gauge',
  exponent: -3,
} as const;

/** Returns the names of the rules that fire within two hours. Rules that send no notification are in parentheses. */
function causesOf(shareAt: (minute: number) => number, change: Partial<Rule> = {}): string[] {
  const monitor = new ConditionMonitor({
    'kubelet-disk': { ...defaultRules['kubelet-disk']!, ...change },
    'kubelet-disk-full': defaultRules['kubelet-disk-full']!,
  });
  const findings = [];
  for (let timeMs = 0; timeMs < 7_200_000; timeMs += 15_000) {
    const readings = [{ metric, value: shareAt(timeMs / 60_000) }];
    const changes = monitor.update(readings, true, { monotonicMs: timeMs, wallMs: timeMs });
    for (const { id, severity, text, threshold } of changes?.begun ?? []) {
      const draft = { subject: 'n1', cause: ruleOf({ id }), severity, text, evidence: { threshold } };
      findings.push(completeFinding(draft, { nameOf: (node) => node }));
    }
  }
  return withoutInhibited(quietImageCache(findings)).map(({ cause, isQuiet }) => (isQuiet ? `(${cause})` : cause));
}

it('an image cache that the kubelet trims is shown without a notification, also after a large pull', () => {
  const shareAt = (minute: number): number => {
    if (minute < 60) return 0.849;
    return minute < 65 ? 0.895 : 0.8;
  };
  expect(causesOf(shareAt)).toEqual(['(kubelet-disk)']);
});

it('a disk that the kubelet cannot free sends one notification', () => {
  expect(causesOf((minute) => (minute < 60 ? 0.84 : 0.88))).toEqual(['kubelet-disk-full']);
});

it('a threshold that the user has set sends a notification', () => {
  expect(causesOf(() => 0.78, { above: 0.75 })).toEqual(['kubelet-disk']);
});
