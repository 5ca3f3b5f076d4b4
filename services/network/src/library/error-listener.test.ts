import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { isolated } from './error-listener.ts';

async function warningsOf(onError: Parameters<typeof isolated>[0]) {
  const emitWarning = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => emitWarning.mockRestore());
  const report = isolated(onError);
  for (const text of ['first', 'second', 'first']) report(new Error(text));
  await setImmediate();
  return emitWarning.mock.calls.map(([text]) => text);
}

it('each error becomes one warning of the process if the program has no onError', async () => {
  expect(await warningsOf(undefined)).toEqual(['first', 'second']);
});

it('an error that onError takes is no warning', async () => {
  expect(await warningsOf(() => undefined)).toEqual([]);
});

it('an onError that throws loses no error', async () => {
  const broken = (): void => {
    throw new Error('no logger');
  };
  expect(await warningsOf(broken)).toEqual(['first', 'The function onError has failed: no logger', 'second']);
});
