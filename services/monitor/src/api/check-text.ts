/** What the list of services and the pages of checks both say about a check. */
import type { CheckInfo } from './routes/checks.ts';
import type { Finding } from './types.ts';

/** Whether a finding is about this check. */
export function isCheckOf({ name, cause, kubernetesCluster }: CheckInfo, finding: Finding): boolean {
  return cause === undefined
    ? finding.evidence['check'] === name
    : finding.cause === cause && finding.kubernetesCluster === kubernetesCluster;
}

export function durationText(seconds: number): string {
  return seconds < 1 ? `${Math.round(seconds * 1_000)} ms` : `${seconds.toFixed(1)} s`;
}
