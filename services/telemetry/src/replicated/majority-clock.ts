import type { FeatureContext } from '../feature/feature.ts';

/** Gives an entry the time that people meant, even if this machine's clock is wrong. */
export function majorityClockOf(clock: FeatureContext['clock']): FeatureContext['clock'] {
  return {
    ...clock,
    now: () => {
      const { monotonicMs, wallMs } = clock.now();
      return { monotonicMs, wallMs: wallMs - (clock.errorMs?.() ?? 0) };
    },
  };
}
