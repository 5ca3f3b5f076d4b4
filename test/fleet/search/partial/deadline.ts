/** When harm to some of the browsing visitors must be told. */
import type { Run } from '../scenario.ts';
import { deadPathShare } from './pages.ts';

export const countedLimits = {
  /** No count can prove a fault that has harmed only a few requests, so the time runs from this request on. */
  harmedRequests: 30,
  toldMs: 210_000,
  resolvedMs: 360_000,
} as const;

interface Period {
  readonly service: string;
  readonly fromMs: number;
  readonly toMs: number;
}

/** Returns infinity if too few requests were harmed. */
export function countedDeadlineOf({ fromMs }: Period, harmedAtMs: readonly number[]): number {
  const provenAtMs = harmedAtMs.filter((atMs) => atMs >= fromMs)[countedLimits.harmedRequests - 1];
  return (provenAtMs ?? Infinity) + countedLimits.toldMs;
}

/**
 * Whether docs/monitor/sites.md says that this partial harm sends no message. Debian's access log has no durations, and a
 * site needs four times its usual share of failures.
 */
export function isBeyondStatedLimits({ service, fromMs, toMs }: Period, { system, deeds, harms }: Run): boolean {
  if (deeds.some((deed) => deed.step.act === 'slow-pages' && deed.fromMs < toMs && deed.toMs > fromMs))
    return system.parts.includes('nginx');
  const own = harms.filter((harm) => harm.service === service && harm.fromMs < toMs && harm.toMs > fromMs);
  const share = Math.max(...own.map((harm) => (harm.share < 1 ? harm.share : 0)));
  return system.parts.includes('dead-path') && share + deadPathShare < 4 * deadPathShare;
}
