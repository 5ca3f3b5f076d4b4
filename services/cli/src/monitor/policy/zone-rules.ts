/** Finds the senders that would open a maintenance window at another time than this computer expects. */
import { listOf } from '@starling/contract';
import { type Policy, type PolicyStatus, zoneRulesDigestOf } from '@starling/monitor/policy';
import type { MonitorClient } from '../monitor-client.ts';

/** Call it once the nodes have confirmed the policy. An absent sender is not compared. */
export async function compareZoneRules(policy: Policy, api: MonitorClient): Promise<string[]> {
  if (policy.windows.length === 0) return [];
  const answer = await api.ask('listReceivers').catch(() => null);
  const names = [...new Set(answer?.receivers.flatMap(({ senders }) => senders))].sort();
  const senders = await Promise.all(
    names.map(async (name) => {
      const record = await api.ask('getDecodedRecord', {}, name, 'policy-status').catch(() => null);
      return { name, status: (record?.value ?? null) as PolicyStatus | null };
    }),
  );
  return describeZoneDifferences(policy, senders);
}

export function describeZoneDifferences(
  { version, windows }: Pick<Policy, 'version' | 'windows'>,
  senders: readonly { readonly name: string; readonly status: Pick<PolicyStatus, 'applied' | 'zoneRules'> | null }[],
): string[] {
  return [...new Set(windows.map(({ timeZone }) => timeZone))].flatMap((zone) => {
    const differing = senders.flatMap(({ name, status }) => {
      const rules = status?.applied === version ? status.zoneRules : undefined;
      return rules === undefined || rules.digests.includes(zoneRulesDigestOf(zone, rules.fromMs)) ? [] : name;
    });
    return differing.length === 0
      ? []
      : `The rules for the time zone ${zone} on ${listOf(differing)} differ from those of this computer, so a window may open at another time there. Update Starling and its Node.js on both, or use UTC.`;
  });
}
