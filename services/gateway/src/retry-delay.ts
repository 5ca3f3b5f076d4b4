import { gatewayLimits } from './gateway-limits.ts';

/** Exponential back-off after so many failures in a row. Half of the delay is random, so that many gateways do not retry at the same time. */
export function retryDelayMs(failures: number, random: () => number): number {
  const delayMs = Math.min(gatewayLimits.maxRetryMs, gatewayLimits.retryMs * 2 ** Math.min(failures, 10));
  return (delayMs * (1 + random())) / 2;
}
