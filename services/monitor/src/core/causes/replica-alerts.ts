/**
 * Makes one incident of a rule that fires for the replicas of one service on several machines. The replicas of one machine
 * share one condition, so people get one message wherever the pods run. The oldest finding leads, and the others are its
 * victims.
 */
import { groupBy, readFilter, splitMetricId } from '@starling/contract';
import { factsOf, type Finding, startMsOf } from '@starling/monitor/api';
import { togetherMs } from '../findings/began-together.ts';
import { kindOf } from '../findings/finding-kinds.ts';
import type { GroupedFinding } from './other-faults.ts';

/** @param findings the grouped findings */
export function withSharedReplicaAlerts(
  findings: readonly GroupedFinding[],
  isSilenced: (finding: Finding) => boolean,
): readonly GroupedFinding[] {
  const candidates = findings.filter((finding) => finding.role === undefined && isAlertOfReplica(finding));
  const leadsByKey = new Map<string, Finding>();
  for (const alike of groupBy(candidates, ({ id }) => id).values()) {
    const alerting = alike.length < 2 ? [] : alike.filter((finding) => !isSilenced(finding));
    let lead: Finding | undefined;
    for (const finding of alerting.sort((a, b) => startMsOf(a) - startMsOf(b) || a.key.localeCompare(b.key))) {
      // An old alert must not hide a fault that begins much later on another machine.
      if (lead === undefined || startMsOf(finding) - startMsOf(lead) > togetherMs.machines) lead = finding;
      else leadsByKey.set(finding.key, lead);
    }
  }
  if (leadsByKey.size === 0) return findings;
  const leads = new Set(leadsByKey.values());
  return findings.map((finding): GroupedFinding => {
    const lead = leadsByKey.get(finding.key);
    if (lead !== undefined) return { ...finding, role: 'affected', causeKey: lead.key, certainty: 'certain' };
    return leads.has(finding) ? { ...finding, role: 'cause' } : finding;
  });
}

/**
 * A program can be a replica itself. Otherwise only workloads and Compose services have replicas, and their label `service`
 * has two parts, such as `shop/web`.
 */
function isAlertOfReplica(finding: Finding): boolean {
  const { isCondition, isQuiet, since, cause } = finding;
  if (!isCondition || isQuiet === true || since === null || kindOf(cause).rule !== undefined) return false;
  if (factsOf(finding).member === 'replica') return true;
  const labels = readFilter(splitMetricId(String(factsOf(finding).metric ?? '')).filter);
  return labels.ok && labels.value.some(({ label, value }) => label === 'service' && value.includes('/'));
}
