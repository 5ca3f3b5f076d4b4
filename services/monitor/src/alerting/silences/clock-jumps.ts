/**
 * When all clocks jump ahead at once, as after a pause of virtual machines, a node takes its own clock for wrong until its
 * peers have published again (PROTOCOL 4.15). A silence of that moment is dated by the peers' old clocks, and could end at
 * once. So the signer watches the time of the majority for a while, and dates the silence again if that time jumps ahead.
 */
import type { FeatureContext } from '../../core/feature/feature.ts';

const checkIntervalMs = 1_000;
const minJumpMs = 30_000;
/** Each running peer publishes within this time, also in idle mode. */
const watchedMs = 3 * 60_000;

/**
 * Calls `onJump` if the time of the majority soon jumps ahead, unless the silence has ended before.
 * @param context has the clock of the majority
 */
export function watchForClockJump(
  { clock, scheduler, log }: Pick<FeatureContext, 'clock' | 'scheduler' | 'log'>,
  hasEnded: () => boolean,
  onJump: (jumpMs: number) => unknown,
): void {
  if ((clock.errorMs?.() ?? 0) <= 0) return;
  const start = clock.now();
  const task = scheduler.every(checkIntervalMs, () => {
    const { wallMs, monotonicMs } = clock.now();
    const elapsedMs = monotonicMs - start.monotonicMs;
    const jumpMs = Math.round(wallMs - start.wallMs - elapsedMs);
    if (jumpMs >= minJumpMs || hasEnded() || elapsedMs > watchedMs) task.cancel();
    try {
      if (jumpMs >= minJumpMs) onJump(jumpMs);
    } catch (error) {
      log.warn({ err: error }, 'A silence could not follow the clocks');
    }
  });
}
