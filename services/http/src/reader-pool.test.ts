import { PassThrough, Writable } from 'node:stream';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type Place, ReaderPool } from './reader-pool.ts';

const graceMs = 400;
const never = new AbortController().signal;
let pool: ReaderPool;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  pool = new ReaderPool({ places: 2, graceMs });
});
afterEach(() => vi.useRealTimers());

/** Starts an answer whose reader needs `msPerChunk` for each of `chunks` chunks. */
async function startAnswer(msPerChunk: number, chunks: number): Promise<{ answer: PassThrough; place: Place }> {
  const place = (await pool.enter(never)) as Place;
  const answer = new PassThrough({ objectMode: true }).on('error', () => undefined);
  place.watch(answer);
  answer.pipe(new Writable({ highWaterMark: 1, write: (_chunk, _encoding, done) => setTimeout(done, msPerChunk) }));
  for (let count = 0; count < chunks; count++) answer.write('x');
  return { answer, place };
}

it.each([
  ['never reads', 1e9],
  ['reads a little at a time', 50],
])('a full pool ends the reader that %s, and spares an answer that waits for its source', async (_name, msPerChunk) => {
  const quick = await startAnswer(1, 3);
  const slow = await startAnswer(msPerChunk, 1_000);
  await vi.advanceTimersByTimeAsync(10 * graceMs);
  expect(slow.answer.destroyed).toBe(false);
  expect(await pool.enter(never)).not.toBeNull();
  expect([quick.answer.destroyed, slow.answer.destroyed]).toEqual([false, true]);
});

it('a waiting request ends one reader when the grace of that reader is over', async () => {
  const first = await startAnswer(1e9, 2);
  await vi.advanceTimersByTimeAsync(graceMs / 4);
  const second = await startAnswer(1e9, 2);
  const entered = pool.enter(never);
  await vi.advanceTimersByTimeAsync(graceMs / 2);
  expect(first.answer.destroyed).toBe(false);
  await vi.advanceTimersByTimeAsync(2 * graceMs);
  expect(await entered).not.toBeNull();
  expect([first.answer.destroyed, second.answer.destroyed]).toEqual([true, false]);
});

it('a busy pool gives each free place to the newest request that still waits', async () => {
  const { place } = await startAnswer(1, 0);
  await startAnswer(1, 0);
  const impatient = new AbortController();
  const outcomes: string[] = [];
  for (const [name, signal] of Object.entries({ old: never, new: never, impatient: impatient.signal }))
    void pool.enter(signal).then((given) => outcomes.push(`${name} ${given === null ? 'gave up' : 'entered'}`));
  await vi.advanceTimersByTimeAsync(10 * graceMs);
  impatient.abort();
  place.leave();
  place.leave();
  await vi.advanceTimersByTimeAsync(graceMs);
  expect(outcomes).toEqual(['impatient gave up', 'new entered']);
});
