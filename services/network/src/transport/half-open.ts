/** Limits the handshakes of unauthenticated clients, so that no source can keep the others out. */
import { type EvictionCandidate, selectVictim } from '@starling/runtime/connections';
import { transportLimits } from './transport-limits.ts';

export interface HalfOpenConnection extends EvictionCandidate {
  /** The source by which half-open connections are limited. */
  readonly ipPrefix: string;
  /** A completed handshake is authenticated at the end of this turn and must not be evicted. */
  readonly isHandshakeComplete: boolean;
}

/** The handshake that must end before one more of `source` may begin. `halfOpen` is sorted, oldest first. */
export function selectHandshakeVictim<T extends HalfOpenConnection>(
  halfOpen: readonly T[],
  source: string,
): T | undefined {
  const ofSource = halfOpen.filter(({ ipPrefix }) => ipPrefix === source);
  const unfinished = (some: readonly T[]) => some.filter(({ isHandshakeComplete }) => !isHandshakeComplete);
  if (ofSource.length >= transportLimits.maxHalfOpenPerSource) return unfinished(ofSource)[0];
  return halfOpen.length >= transportLimits.maxHalfOpen ? selectVictim(unfinished(halfOpen)) : undefined;
}
