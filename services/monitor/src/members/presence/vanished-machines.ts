/**
 * Forgets the ephemeral machines that vanished a day ago, if nothing needs them. Otherwise each spot instance would keep
 * its row, its finding and its records on every node for good.
 */
import type { NodeId } from '@starling/gossip';
import { type Finding, startMsOf } from '@starling/monitor/api';
import type { Needs } from '../../core/feature/needs.ts';

const keptForMs = 24 * 3_600_000;
const checkIntervalMs = 30 * 60_000;

/** Returns the machines that have been missing for a day, and whose absence neither alerts nor explains another finding. */
export function findForgettableMachines(findings: readonly Finding[], wallMs: number): NodeId[] {
  const causeKeys = new Set(findings.map(({ causeKey }) => causeKey));
  return findings
    .filter(({ cause }) => cause === 'missing' || cause === 'certificate-untrusted')
    .filter(({ quietReasons = [] }) => quietReasons.includes('ephemeral-machine'))
    .filter((finding) => !causeKeys.has(finding.key) && wallMs - startMsOf(finding) >= keptForMs)
    .map(({ node }) => node);
}

export function forgetVanishedMachines(
  context: Needs<'clock' | 'scheduler' | 'random' | 'lastFindings' | 'retire'>,
): void {
  const { clock, scheduler, random, lastFindings, retire } = context;
  const find = (): NodeId[] => findForgettableMachines(lastFindings(), clock.now().wallMs);
  scheduler.every(checkIntervalMs, () => {
    // One node's dismissal holds for the whole network, so a random delay spares the other nodes their records.
    if (find().length > 0) scheduler.after(random() * checkIntervalMs, () => retire(find()));
  });
}
