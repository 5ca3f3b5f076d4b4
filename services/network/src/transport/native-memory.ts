/**
 * Frees the memory of connections that have ended. The QUIC library frees it when V8 collects the connection's object, but
 * V8 does not know how large that memory is and may run no major collection for hours.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** After a collection, the next one waits for this many times its duration. */
const pausePerDuration = 4;

/**
 * Returns a function that calls `collect` soon. Calls are merged, so that collections take at most a fifth of the time:
 * strangers who abandon handshakes cause them.
 */
export function limitCollections(collect: () => void, minPauseMs: number = 0): () => void {
  let state: 'idle' | 'requested' | 'pausing' = 'idle';
  const run = () => {
    state = 'pausing';
    const startMs = performance.now();
    collect();
    const pauseMs = Math.max(minPauseMs, pausePerDuration * (performance.now() - startMs));
    setTimeout(() => {
      if (state === 'requested') run();
      else state = 'idle';
    }, pauseMs).unref();
  };
  return () => {
    if (state === 'idle') setImmediate(run);
    state = 'requested';
  };
}

let collectGarbage: (() => void) | undefined;

/** Requests a major collection, which blocks the process for some 20 ms. */
export const requestCollection = limitCollections(() => {
  // Most nodes never get here, and so save the memory of a second V8 context.
  if (collectGarbage === undefined) {
    setFlagsFromString('--expose-gc');
    collectGarbage = runInNewContext('gc') as () => void;
  }
  collectGarbage();
});

/** V8 begins a major collection when the memory outside its heap has grown by 64 MiB. */
const externalPressureBytes = 72 * 2 ** 20;
const minIncrementalPauseMs = 1_000;

/**
 * Makes V8 begin an incremental major collection, in a process whose flags belong to another program. The buffer is never
 * written, so it takes no physical memory.
 */
export const requestIncrementalCollection = limitCollections(
  () => Buffer.allocUnsafeSlow(externalPressureBytes),
  minIncrementalPauseMs,
);

/** Resident size of this process, bytes; 0 on a Linux without /proc, where it is unknown. */
export function residentBytes(): number {
  try {
    return process.memoryUsage.rss();
  } catch {
    return 0;
  }
}

/** Above this resident size the process closes the connection that keeps the most memory, bytes. */
export function residentLimitBytes(defaultBytes: number): number {
  const containerBytes = process.constrainedMemory();
  return containerBytes > 0 ? Math.min(defaultBytes, 0.8 * containerBytes) : defaultBytes;
}
