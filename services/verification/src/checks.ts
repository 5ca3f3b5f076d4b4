/** The result of checking a record, as a list that a person can read. */
import type { MetricDefinition } from '@starling/gossip/format';
import type { Recap } from '@starling/telemetry/kinds';

export interface Check {
  /** What was checked, in a few words. */
  readonly title: string;
  readonly outcome: 'passed' | 'expired' | 'failed' | 'skipped';
  /** What was found. */
  readonly text: string;
}

export interface Verification {
  /**
   * `refused` if any check failed; `unavailable` if one was skipped; `expired` if the certificate was valid when the record
   * was published, but has since expired.
   */
  readonly verdict: 'verified' | 'expired' | 'refused' | 'unavailable';
  readonly checks: readonly Check[];
  /** The root that the credential leads to: SHA-256, hexadecimal. */
  readonly rootFingerprint: string | null;
  /** The newest bundle that the node signed; null if there is none. */
  readonly newest: BundleNumber | null;
  /** The signed history of the node. Absent if it published none, or if a check failed. */
  readonly history?: SignedHistory;
}

export interface SignedHistory {
  readonly recap: Recap;
  /** The definitions of the metrics in it, as far as the node signed them. */
  readonly metrics: readonly MetricDefinition[];
}

export interface BundleNumber {
  readonly incarnation: number;
  readonly sequence: number;
}

export function bundleNumberOf({ incarnation, sequence }: BundleNumber): string {
  return `${incarnation}:${sequence}`;
}

export const passed = (title: string, text: string): Check => ({ title, outcome: 'passed', text });
export const expired = (title: string, text: string): Check => ({ title, outcome: 'expired', text });
export const failed = (title: string, text: string): Check => ({ title, outcome: 'failed', text });
export const skipped = (title: string, text: string): Check => ({ title, outcome: 'skipped', text });

export function verificationOf(
  checks: readonly Check[],
  rootFingerprint: string | null,
  newest: BundleNumber | null,
  history: SignedHistory | null = null,
): Verification {
  const has = (searched: Check['outcome']) => checks.some(({ outcome }) => outcome === searched);
  const verdict = has('failed') ? 'refused' : has('skipped') ? 'unavailable' : has('expired') ? 'expired' : 'verified';
  return { verdict, checks, rootFingerprint, newest, ...(history !== null && verdict !== 'refused' && { history }) };
}
