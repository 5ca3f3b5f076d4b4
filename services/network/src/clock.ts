/** The clocks, the timer and the random numbers that the process injects into the node. */
import { randomFillSync } from 'node:crypto';
import { uptime } from 'node:os';
import { createHistogram } from 'node:perf_hooks';
import { type StartTimer, TimerScheduler } from '@starling/runtime';
import type { Now, Random } from '@starling/gossip';

export interface Clock {
  now(): Now;
}

/** The clocks of the system, milliseconds. */
interface SystemTimes {
  /** Stops on Linux while the machine sleeps. */
  readonly running: () => number;
  readonly wall: () => number;
  readonly sinceBoot: () => number;
}

/** Shorter sleeps are not counted. */
const minSleepMs = 5_000;

/**
 * `monotonicMs` includes the time that the machine slept. Otherwise the history would have no gap, old records would look new,
 * and dead connections would seem active.
 */
export function createClock({ running, wall, sinceBoot }: SystemTimes): Clock {
  const bootedMs = sinceBoot() - running();
  let offsetMs = wall() - running();
  let sleptMs = 0;
  return {
    now: () => {
      const runningMs = running();
      const wallMs = wall();
      // The machine slept, or its wall clock was set.
      if (Math.abs(wallMs - runningMs - offsetMs) >= minSleepMs) {
        offsetMs = wallMs - runningMs;
        const totalMs = sinceBoot() - runningMs - bootedMs;
        if (totalMs - sleptMs >= minSleepMs) sleptMs = totalMs;
      }
      return { monotonicMs: runningMs + sleptMs, wallMs };
    },
  };
}

export const systemClock = createClock({
  running: () => performance.now(),
  wall: () => Date.now(),
  sinceBoot: () => {
    try {
      return 1_000 * uptime();
    } catch {
      // On Linux, `uptime` needs /proc.
      return performance.now();
    }
  },
});

/** The longest delay of `setTimeout`. The scheduler starts another timer if no work is due at the expiry. */
const maxTimerMs = 2 ** 31 - 1;

/**
 * The wall clock has whole milliseconds, so the tasks of one tick are due at slightly different times. A long timer expires
 * this much later, and then finds all of these tasks due.
 */
const tickSpreadMs = 2;
const minLongTimerMs = 50;

/** How late the timers of `systemScheduler` have expired, in nanoseconds. This measurement needs no timer of its own. */
export const timerDelays = createHistogram({ lowest: 1_000, highest: 3_600e9, figures: 2 });

/** Starts a timer that does not keep the process alive. */
export const startSystemTimer: StartTimer = (delayMs, onExpiry) => {
  const timerMs = Math.min(Math.ceil(delayMs) + (delayMs < minLongTimerMs ? 0 : tickSpreadMs), maxTimerMs);
  const dueAtMs = performance.now() + timerMs;
  let hasExpired = false;
  const timer = setTimeout(() => {
    hasExpired = true;
    timerDelays.record(Math.max(1, Math.round(1e6 * (performance.now() - dueAtMs))));
    onExpiry();
  }, timerMs).unref();
  // Node.js keeps the list of a cleared timer, and wakes up for that list, unless the timer is referenced.
  return { cancel: () => (hasExpired ? undefined : clearTimeout(timer.ref())) };
};

/** The transport, the engine and the features share this scheduler, and therefore their wake-ups. */
export const systemScheduler = new TimerScheduler(systemClock, startSystemTimer);

const bytesPerNumber = 8;

/** Uniform in [0, 1), with 53 bits of cryptographic randomness, since handshake nonces are made of it. */
export function createRandom(): Random {
  const pool = new DataView(new ArrayBuffer(512 * bytesPerNumber));
  let used = pool.byteLength;
  return () => {
    if (used === pool.byteLength) {
      randomFillSync(pool);
      used = 0;
    }
    const high = pool.getUint32(used) >>> 5;
    const low = pool.getUint32(used + 4) >>> 6;
    used += bytesPerNumber;
    return (high * 2 ** 26 + low) / 2 ** 53;
  };
}
