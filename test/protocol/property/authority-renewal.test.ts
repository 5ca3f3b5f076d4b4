/** A pod requests real certificates from an issuer whose intermediate ends, and the monitor's rule reads them. */
import 'reflect-metadata';
import { parseCertificates, TrustedRoots } from '@starling/runtime/certificates';
import { expect, it } from 'vitest';
import { certificateReading, expiryFactsOf } from '../../../services/monitor/src/core/rules/certificates.ts';
import { openRequestSource } from '../../../services/network/src/certificates/request-source.ts';
import { createTestAuthority } from '../../support/authority.ts';

const dayMs = 86_400_000;
const stepMs = dayMs / 2;

/**
 * Follows a pod with certificates of 30 days until the last day of the first intermediate.
 * @param renewBeforeDays how long before its end the intermediate gets a successor; 0 if it gets none
 * @param startDays how long before that end the pod starts
 */
async function follow(lifetimeDays: number, renewBeforeDays: number, startDays: number) {
  const endMs = Math.floor(Date.now() / 1_000) * 1_000 + lifetimeDays * dayMs;
  const root = await createTestAuthority('root');
  const roots = new TrustedRoots(parseCertificates(await root.renewed(new Date(endMs + 3_650 * dayMs))) ?? []);
  const from = (startMs: number, days: number) => ({
    notBefore: new Date(startMs),
    notAfter: new Date(startMs + days * dayMs),
  });
  const renewalMs = endMs - renewBeforeDays * dayMs;
  const first = await root.intermediate('issuing', from(endMs - lifetimeDays * dayMs, lifetimeDays));
  const second = await root.intermediate('issuing', from(renewalMs, lifetimeDays));
  let wallMs = endMs - startDays * dayMs;
  let requests = 0;
  const source = await openRequestSource({
    request: () => ({
      pod: 'starling-0',
      podUid: 'uid',
      namespace: 'demo',
      issuer: { group: 'cert-manager.io', kind: 'Issuer', name: 'company' },
      durationMs: 30 * dayMs,
    }),
    readRoots: () => Promise.resolve(roots),
    cluster: 'starling',
    nodeId: 'ab'.repeat(32),
    wallMs: () => wallMs,
    random: () => 0.99,
    checkQuicCertificates: () => undefined,
    submit: async ({ signingRequestPem }) => {
      requests++;
      const issuer = wallMs < renewalMs ? first : second;
      return { ok: true, value: (await issuer.sign(signingRequestPem, from(wallMs, 30))) + issuer.root };
    },
  });
  const warnings: { readonly daysLeft: number; readonly facts: object }[] = [];
  for (; wallMs < endMs - dayMs; wallMs += stepMs) {
    expect((await source.refresh()).type).not.toBe('failed');
    const now = { monotonicMs: 0, wallMs };
    if ((certificateReading(source.current(), 'cert-manager', now).value ?? 1) >= 0.25) continue;
    const facts = expiryFactsOf({ certificate: () => source.current() }, 'cert-manager', now);
    warnings.push({ daysLeft: (endMs - wallMs) / dayMs, facts });
  }
  return { warnings, requests };
}

/** The pod renews every 22 days, so these starts cover the phases of that period. */
const starts = [34, 40, 46, 52];

it.each([
  [365, 30],
  [90, 15],
])('an authority of %i days that is renewed %i days before its end causes no warning', async (lifetime, before) => {
  for (const start of starts) expect((await follow(lifetime, before, start)).warnings, `day ${start}`).toEqual([]);
});

it('an authority that nothing renews is named from 13 days before its end, without a pause', async () => {
  for (const start of starts.slice(0, 2)) {
    const { warnings, requests } = await follow(365, 0, start);
    expect(warnings).toHaveLength(23);
    expect(warnings[0]?.daysLeft).toBe(12.5);
    for (const { facts } of warnings)
      expect(Object.keys(facts)).toEqual(['authority', 'authorityEnd', 'authorityRemedy']);
    expect(requests).toBeLessThan(30);
  }
});

it('the warning ends within a day after a late renewal', async () => {
  const { warnings } = await follow(365, 10, 40);
  expect(warnings.at(-1)?.daysLeft).toBeGreaterThanOrEqual(9);
});
