import { expect, it } from 'vitest';
import { expiryRemedyOf, explainExpiry, gatewayCertificateReading, readValidity } from './certificates.js';
import { conditionsFeature } from './node.js';
import { conditionsKind } from './record.js';
import type { RunningFeature } from '../feature.js';
import { contextOf, settingsOf } from '../context.fixture.js';

const dayMs = 86_400_000;
const notAfterMs = Date.UTC(2036, 11, 23, 14, 30);

/** Returns the alerts that a node publishes when its ten-year certificate has `daysLeft` days left. */
async function conditionsWith(
  daysLeft: number,
  obstacle: 'cert-manager' | 'the API server' | null = null,
): Promise<unknown> {
  let published: unknown = [];
  const feature: RunningFeature = await conditionsFeature.start({
    ...contextOf({
      settings: settingsOf(conditionsFeature),
      self: {
        certificate: () => ({ notBeforeMs: notAfterMs - 3_650 * dayMs, notAfterMs }),
        renewalObstacle: () => obstacle,
      },
      clock: { now: () => ({ monotonicMs: 0, wallMs: notAfterMs - daysLeft * dayMs }) },
      publish: (kind, value) => void (kind.number === conditionsKind.number && (published = value)),
    }),
    policy: () => null,
    storedSeries: () => [],
    explanations: (rule, metric) => [feature.explainCondition?.(rule, metric) ?? []].flat(),
  });
  feature.onReadings?.([], true);
  return published;
}

it('the warning about a certificate begins 90 days before its end, and names the date', async () => {
  expect(await conditionsWith(91)).toEqual([]);
  expect(await conditionsWith(89)).toMatchObject([
    { severity: 'warning', text: expect.stringMatching(/certificate expires soon.*valid until 2036-12-23 14:30 UTC/) },
  ]);
});

it('the warning names cert-manager while the request for a new certificate waits for it', async () => {
  expect(await conditionsWith(89, 'cert-manager')).toMatchObject([
    { text: expect.stringMatching(/; cert-manager does not answer the request for a new one; it is valid until/) },
  ]);
});

it('the warning and the remedy name the root only if the certificate ends with the root', () => {
  const textsOf = (rootNotAfterMs: number): string[] => {
    const self = { certificate: () => ({ notBeforeMs: 0, notAfterMs, rootNotAfterMs }) };
    return [explainExpiry(self), expiryRemedyOf(self)];
  };
  for (const text of textsOf(notAfterMs)) expect(text).toMatch(/the root certificate.*starling replace-root/);
  expect(textsOf(notAfterMs + dayMs).join()).not.toContain('root');
});

it('the certificate of a gateway causes a warning of its own only if it ends before that of the node', () => {
  const gateway = { notBeforeMs: notAfterMs - 30 * dayMs, notAfterMs };
  const now = { monotonicMs: 0, wallMs: notAfterMs - 3 * dayMs };
  expect(gatewayCertificateReading(gateway, gateway, now).value).toBe(1);
  const renewed = { ...gateway, notAfterMs: notAfterMs + 23 * dayMs };
  expect(gatewayCertificateReading(gateway, renewed, now).value).toBeCloseTo(0.1);
  expect(readValidity('')).toContain('no certificate');
});
