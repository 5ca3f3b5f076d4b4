import { readPolicy, zoneRulesDigestOf } from '@starling/monitor/policy';
import { expect, it } from 'vitest';
import { describeZoneDifferences } from './zone-rules.ts';

it('a sender that still has daylight saving time in a zone that has abolished it is named', async () => {
  const policy = await readPolicy(
    'windows: { nightly: { from: "02:00", to: "04:00", timezone: America/Mexico_City } }',
  );
  if (!policy.ok) throw new Error(policy.reason);
  const fromMs = Date.UTC(2027, 0, 1);
  const statusWithRulesOf = (zone: string) => ({
    applied: policy.value.version,
    zoneRules: { fromMs, digests: [zoneRulesDigestOf(zone, fromMs)] },
  });
  const senders = [
    { name: 'current', status: statusWithRulesOf('America/Mexico_City') },
    { name: 'outdated', status: statusWithRulesOf('America/Chicago') },
    { name: 'earlier-release', status: { applied: policy.value.version } },
  ];
  expect(describeZoneDifferences(policy.value, senders)).toEqual([
    expect.stringMatching(/^The rules for the time zone America\/Mexico_City on outdated differ/),
  ]);
});
