/** Waits for a condition with a deadline, on the member's scheduler. */
import type { Scheduler } from '@starling/runtime';

const pollMs = 10;

/** Resolves when the condition holds, or after the timeout. */
export function waitUntil(
  scheduler: Pick<Scheduler, 'after'>,
  timeoutMs: number,
  condition: () => boolean,
): Promise<void> {
  return new Promise((resolve) => {
    let isOver = false;
    const timeout = scheduler.after(timeoutMs, () => (isOver = true));
    const poll = (): void => {
      if (!isOver && !condition()) return void scheduler.after(pollMs, poll);
      timeout.cancel();
      resolve();
    };
    poll();
  });
}
