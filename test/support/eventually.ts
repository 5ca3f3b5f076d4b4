/** Polls for a condition, with a deadline and a message. */
const maxPauseMs = 500;

type Awaitable<T> = T | Promise<T>;

/** Resolves with the first value of `probe` that is not null, undefined or false; rejects with `what` after the deadline. */
export async function eventually<T>(
  what: string | (() => string),
  probe: () => Awaitable<T | null | undefined | false>,
  // The default is below the transport's idle timeout, so that a timeout cannot pass for an expected close.
  deadlineMs = 10_000,
  minPauseMs = 10,
): Promise<T> {
  const start = performance.now();
  for (;;) {
    const value = await probe();
    if (value !== null && value !== undefined && value !== false) return value;
    const waitedMs = performance.now() - start;
    if (waitedMs > deadlineMs)
      throw new Error(`Not within ${deadlineMs} ms: ${typeof what === 'string' ? what : what()}`);
    // A probe is often a request with a TLS handshake: one every 10 ms would keep a processor busy.
    await new Promise((resolve) => setTimeout(resolve, Math.max(minPauseMs, Math.min(maxPauseMs, waitedMs / 10))));
  }
}
