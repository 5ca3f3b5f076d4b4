/** Measures how long each finding sends no message for a reason that only waits, and compares that with the reason's limit. */
import { type Finding, quietReasons } from '@starling/monitor/api';

/** A starved node stalls for up to 20 s, and records take some seconds to arrive. */
export const waitToleranceMs = 30_000;

export class Waits {
  readonly errors: string[] = [];
  /** The node whose findings were seen last. Another node has waits of its own. */
  #observer = '';
  /** When each present wait was first seen. */
  #startsMs = new Map<string, number>();
  readonly #reported = new Set<string>();

  /** @param atMs the time since the start of the run */
  observe(observer: string, findings: readonly Finding[], atMs: number): void {
    const before = observer === this.#observer ? this.#startsMs : undefined;
    this.#observer = observer;
    this.#startsMs = new Map();
    for (const { key, causeKey, sentence, isQuiet, quietReasons: names = [] } of findings) {
      if (isQuiet === true && names.length === 0) this.#report(key, atMs, `"${sentence}" was quiet without a reason`);
      for (const name of names) {
        const reason = quietReasons.get(name);
        if (reason?.class !== 'waiting') continue;
        // Each stop of a rolling reboot has its own grace.
        const id = `${key} ${name} ${name === 'planned-stop' ? causeKey : ''}`;
        const startMs = before?.get(id) ?? atMs;
        this.#startsMs.set(id, startMs);
        if (atMs - startMs > reason.maxMs + waitToleranceMs)
          this.#report(id, atMs, `"${sentence}" had been quiet as ${name} for more than ${reason.maxMs / 1_000} s`);
      }
    }
  }

  #report(id: string, atMs: number, text: string): void {
    if (!this.#reported.has(id)) this.errors.push(`at ${Math.round(atMs / 1_000)} s, ${text}`);
    this.#reported.add(id);
  }
}
