/** Counts the connections that Starling itself opens, such as the probes of checks, which are no dependencies. */
import { canonicalIp } from '@starling/runtime';
import { traceWindowMs } from './flows.ts';

/** A server's report about short connections can be this old. */
const rememberedMs = 10 * 60_000;
const maxAttempts = 4_096;

export class OwnConnections {
  /** The latest attempts, oldest first. */
  #attempts: { readonly address: string; readonly port: number; readonly atMs: number }[] = [];
  #refusals = 0;

  noteAttempt(address: string, port: number, atMs: number): void {
    if (this.#attempts.length >= maxAttempts) this.#attempts = this.#attempts.slice(maxAttempts / 2);
    this.#attempts.push({ address: canonicalIp(address), port, atMs });
  }

  /** Forgets the latest attempt to a server, because a refused attempt leaves no trace. */
  forgetAttempt(address: string, port: number): void {
    const server = canonicalIp(address);
    const index = this.#attempts
      .map((attempt) => attempt.address === server && attempt.port === port)
      .lastIndexOf(true);
    if (index !== -1) this.#attempts.splice(index, 1);
  }

  noteRefusal(): void {
    this.#refusals++;
  }

  /** Returns the number of refusals since the previous call. */
  takeRefusals(): number {
    const refusals = this.#refusals;
    this.#refusals = 0;
    return refusals;
  }

  /**
   * Returns a function that says how many traces of short connections to a server this process can have caused.
   * @param serverOf returns the node that has an address, or else the address
   */
  tracesBy(serverOf: (address: string) => string, nowMs: number): (server: string, port: number) => number {
    this.#attempts = this.#attempts.filter(({ atMs }) => nowMs - atMs < rememberedMs);
    const windows = new Map<string, { readonly times: number[]; peak: number }>();
    for (const { address, port, atMs } of this.#attempts) {
      const key = `${serverOf(address)} ${port}`;
      const window = windows.get(key) ?? { times: [], peak: 0 };
      windows.set(key, window);
      window.times.push(atMs);
      // A trace begins when its connection ends, so slow probes can leave their traces closer together than they began.
      while ((window.times[0] ?? atMs) < atMs - 1.5 * traceWindowMs) window.times.shift();
      window.peak = Math.max(window.peak, window.times.length);
    }
    return (server, port) => windows.get(`${server} ${port}`)?.peak ?? 0;
  }
}
