/** Divides long work into slices, between which the event loop runs: peers give up on a node that is silent for seconds. */
import { setImmediate } from 'node:timers/promises';

const sliceMs = 10;

/** Calls `act` for each item in turn, and awaits a returned promise. The first slice begins before this function returns. */
export async function forEachInSlices<Item>(items: Iterable<Item>, act: (item: Item) => unknown): Promise<void> {
  let untilMs = performance.now() + sliceMs;
  for (const item of items) {
    const result = act(item);
    if (result instanceof Promise) await result;
    if (performance.now() < untilMs) continue;
    await setImmediate();
    untilMs = performance.now() + sliceMs;
  }
}

export async function flatMapInSlices<Item, Result>(
  items: Iterable<Item>,
  map: (item: Item) => readonly Result[],
): Promise<Result[]> {
  const results: Result[] = [];
  await forEachInSlices(items, (item) => results.push(...map(item)));
  return results;
}

/** Returns a function whose calls resolve in their order, each in a later turn of the event loop than the call before. */
export function separateTurns(): () => Promise<void> {
  let last = Promise.resolve();
  return () => (last = last.then(() => setImmediate()));
}

/**
 * Joins pieces of text to chunks of about this length, and lets the event loop run after each. Otherwise a fast reader would
 * block it until the last piece. A producer that works without output yields empty pieces.
 */
export async function* chunksInSlices(pieces: Iterable<string>, length: number): AsyncGenerator<string> {
  let chunk = '';
  let untilMs = performance.now() + sliceMs;
  for (const piece of pieces) {
    chunk += piece;
    if (chunk.length < length && performance.now() < untilMs) continue;
    if (chunk !== '') yield chunk;
    chunk = '';
    await setImmediate();
    untilMs = performance.now() + sliceMs;
  }
  if (chunk !== '') yield chunk;
}
