/** The time by which an authority must have been renewed. The pod then asks its issuer, and the monitor reads the answer. */
import type { ValidityPeriod } from '@starling/gossip/format';

const maxLeadMs = 14 * 86_400_000;
/** SPIRE's authorities live for days at most, and issue until a sixth of their lifetime is left. */
const maxLeadShare = 0.15;

/** Returns how long before its end an authority must have a successor: 14 days, or less for a short-lived authority. */
export function renewalLeadMsOf({ notBeforeMs, notAfterMs }: ValidityPeriod): number {
  return Math.min(maxLeadMs, maxLeadShare * (notAfterMs - notBeforeMs));
}
