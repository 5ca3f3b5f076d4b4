import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type Log, TimerScheduler } from '@starling/runtime';
import type { NodeCertificates, RefreshResult } from './certificate-source.ts';
import { startRenewal, type RenewalOptions } from './renewal.ts';

const certificates = { notBeforeMs: 0, notAfterMs: 86_400_000 } as NodeCertificates;
const changed: RefreshResult = { type: 'changed', leafRenewed: true, trustChanged: false };
const logged: string[] = [];
let looks = 0;

beforeEach(() => {
  vi.useFakeTimers({ now: 0 });
  logged.length = 0;
  looks = 0;
});
afterEach(() => vi.useRealTimers());

/** `answers` come one after the other, the last of them for ever. */
function start(answers: readonly (() => RefreshResult)[], over: Partial<RenewalOptions> = {}): () => void {
  const note = (level: string) => (_fields: object, text: string) => void logged.push(`${level}: ${text}`);
  const refresh = async () => (answers[Math.min(looks++, answers.length - 1)] as () => RefreshResult)();
  const log = { info: note('info'), warn: note('warn'), error: note('error') } as unknown as Log;
  return startRenewal({
    source: { current: () => certificates, refresh },
    log,
    scheduler: new TimerScheduler({ now: () => ({ monotonicMs: Date.now(), wallMs: Date.now() }) }, (delayMs, work) => {
      const timer = setTimeout(work, delayMs);
      return { cancel: () => clearTimeout(timer) };
    }),
    onLeafRenewed: () => undefined,
    onTrustChanged: () => undefined,
    ...over,
  });
}

it('logs an error once and continues to refresh', async () => {
  const stop = start([() => ({ type: 'failed', error: new Error(`torn at ${1_000 * looks} ms`) })]);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(looks).toBe(3);
  expect(logged).toEqual(['warn: Certificate refresh failed; the current ones stay in use: torn at 1000 ms']);
  stop();
  await vi.advanceTimersByTimeAsync(30_000);
  expect(looks).toBe(3);
});

it('continues after an exception of a listener or of the source', async () => {
  const renewed: NodeCertificates[] = [];
  const onLeafRenewed = (set: NodeCertificates) => {
    renewed.push(set);
    if (renewed.length === 1) throw new Error('refused');
  };
  const stop = start(
    [
      () => changed,
      () => {
        throw new Error('broken');
      },
      () => changed,
    ],
    { onLeafRenewed },
  );
  await vi.advanceTimersByTimeAsync(30_000);
  expect(renewed).toHaveLength(2);
  expect(logged.filter((line) => line.startsWith('error'))).toHaveLength(2);
  stop();
});

it.each([
  [86_400_000, 2],
  [60_000, 30],
])('an idle node whose certificate lives %i ms refreshes it %i times a minute', async (notAfterMs, expected) => {
  const refresh = vi.fn(async (): Promise<RefreshResult> => changed);
  const stop = start([], { source: { current: () => ({ ...certificates, notAfterMs }), refresh }, isIdle: () => true });
  await vi.advanceTimersByTimeAsync(60_000);
  expect(refresh).toHaveBeenCalledTimes(expected);
  stop();
});
