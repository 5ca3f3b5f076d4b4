import type { RunningFeature } from './feature.ts';
import { expect, it, vi } from 'vitest';
import { createMonitorView, findingsOfView } from '../../../../../test/support/monitor-view.ts';
import { other, self } from '../../../../../test/support/network-view.ts';
import { MemoryDirectory, VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { featureFailureMs, type IsolatedParts, startIsolated } from '../../../../telemetry/src/feature/isolation.ts';
import { guardedHooksOf } from './guarded-hooks.ts';

async function run(feature: RunningFeature & { offers?: object }, fallbacks?: object) {
  const { now, view, apply } = createMonitorView();
  const error = vi.fn();
  let parts!: IsolatedParts;
  const time = new VirtualTime();
  const { storage, texts } = new MemoryDirectory(time);
  const { scheduler } = time;
  const options = { name: 'reboot', clock: { now: () => now }, scheduler, storage, log: { error }, fallbacks };
  const started = await startIsolated((given) => ((parts = given), feature), options);
  const isolated = { ...started.hooks, ...guardedHooksOf(started, self) };
  const findings = findingsOfView(view);
  findings.add(isolated);
  apply({ type: 'member-changed', origin: other, state: 'failed', previous: null, incarnation: 1 });
  const causes = () => (findings.invalidate(), findings.current().map(({ cause }) => cause));
  return { now, error, isolated, ...parts, time, texts, findings, causes };
}

const fail = () => {
  throw new Error('ENOTDIR');
};

it('a finder that throws costs only its own findings, and is a finding', async () => {
  const { findings, causes } = await run({ findings: fail, review: fail });
  expect(causes()).toEqual(['missing', 'feature-failed']);
  expect(findings.current()[1]?.text).toContain('"reboot" failed, so findings may be missing: ENOTDIR');
});

it('a feature that keeps throwing is logged once, and is a finding until it has run without errors', async () => {
  const { now, error, isolated, causes } = await run({ onReadings: fail });
  for (let i = 0; i < 3; i++) isolated.onReadings?.([], true);
  expect(error).toHaveBeenCalledOnce();
  expect(causes()).toContain('feature-failed');
  now.monotonicMs += featureFailureMs;
  expect(causes()).toEqual(['missing']);
});

it.each([
  ['a timer', fail],
  ['a promise', () => Promise.resolve().then(fail)],
])('an error in %s of a feature is a finding', async (_, work) => {
  const { guard, causes } = await run({});
  guard(work);
  await new Promise((resolve) => setImmediate(resolve));
  expect(causes()).toEqual(['missing', 'feature-failed']);
});

it('an offered function that throws is a finding of its provider, and its caller gets the fallback', async () => {
  const fallback = (name: string) => `no ${name}`;
  const { isolated, causes } = await run(
    { offers: { works: () => undefined, fails: fail } },
    { works: fallback, fails: fallback },
  );
  expect(isolated.offers['works']?.('rule')).toBeUndefined();
  expect(causes()).toEqual(['missing']);
  expect(isolated.offers['fails']?.('rule')).toBe('no rule');
  expect(causes()).toEqual(['missing', 'feature-failed']);
});

it('a finder that reads the findings gets the previous findings, even if these are outdated', async () => {
  const { findings, causes } = await run({});
  causes();
  const seen: string[] = [];
  findings.add({
    findings: () => {
      findings.invalidate();
      seen.push(...findings.results.findings().map(({ cause }) => cause));
      return [];
    },
  });
  findings.current();
  expect(seen).toEqual(['missing']);
});

it('an error in scheduled work of a feature is a finding', async () => {
  const { scheduler, time, causes } = await run({});
  scheduler.after(1_000, fail);
  await time.advance(1_000);
  expect(causes()).toEqual(['missing', 'feature-failed']);
});

it('the stop of a feature cancels its tasks, and saves its state', async () => {
  const { isolated, scheduler, state, time, texts } = await run({});
  let runs = 0;
  scheduler.every(1_000, () => (runs += 1));
  (await state({ name: 'runs.json', maxBytes: 9, content: 'runs', schema: { type: 'integer' } })).track(() => runs);
  await time.advance(2_000);
  await isolated.stop?.();
  await time.advance(2_000);
  expect([runs, texts.get('runs.json')]).toEqual([2, '2\n']);
});
