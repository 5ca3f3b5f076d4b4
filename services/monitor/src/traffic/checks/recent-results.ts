/** Keeps the results of each check for about two hours, for the charts of the web UI. The results are not stored. */
import type { CheckResult } from '@starling/monitor/api';
import type { CheckVerdict } from './verdicts.ts';

const maxResults = 360;
/** A result is kept at this interval, and at once if the share of the failing nodes changes. */
const intervalMs = 20_000;

interface Result {
  readonly atMs: number;
  readonly failingShare: number;
  readonly durationMs: number | undefined;
}

export class RecentResults {
  #results = new Map<string, Result[]>();
  #verdicts: ReadonlySet<CheckVerdict> = new Set();

  update(verdicts: readonly CheckVerdict[], nowMs: number): void {
    const previous = { results: this.#results, verdicts: this.#verdicts };
    this.#results = new Map();
    this.#verdicts = new Set(verdicts);
    for (const verdict of verdicts) {
      const { check, places } = verdict;
      const results = previous.results.get(check.name) ?? [];
      this.#results.set(check.name, results);
      const last = results.at(-1);
      const isRecent = last !== undefined && Math.abs(nowMs - last.atMs) < intervalMs;
      if (isRecent && previous.verdicts.has(verdict)) continue;
      const known = places.filter(({ state }) => state !== 'unknown');
      const failingShare = known.filter(({ state }) => state === 'down').length / known.length;
      if (known.length === 0 || (isRecent && last.failingShare === failingShare)) continue;
      const durationsMs = known
        .flatMap(({ vote, isHostAbsent }) => (isHostAbsent === true ? [] : (vote?.durationMs ?? [])))
        .sort((a, b) => a - b);
      results.push({ atMs: nowMs, failingShare, durationMs: durationsMs[(durationsMs.length - 1) >> 1] });
      if (results.length > maxResults) results.shift();
    }
  }

  of(check: string): CheckResult[] {
    return (this.#results.get(check) ?? []).map(({ atMs, failingShare, durationMs }) => ({
      time: new Date(atMs).toISOString(),
      failingShare,
      durationSeconds: durationMs === undefined ? null : durationMs / 1_000,
    }));
  }
}
