import { describe, expect, it } from 'vitest';
import { certificateReading, expiryFactsOf, gatewayCertificateReading, readValidity } from './certificates.ts';
import { conditionsFeature } from './node.ts';
import { conditionsKind } from '@starling/telemetry/records';
import type { RunningFeature } from '../feature/feature.ts';
import { contextOf } from '../feature/context.fixture.ts';
import { settingsOf } from '../../../../telemetry/src/feature/context.fixture.ts';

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
    nodesWithout: () => [],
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

describe('an authority', () => {
  const now = { monotonicMs: 0, wallMs: 0 };
  /** The first and the last day of a certificate, counted from now. */
  type Days = readonly [from: number, until: number];
  const periodOf = ([from, until]: Days) => ({ notBeforeMs: from * dayMs, notAfterMs: until * dayMs });
  const judge = (leaf: Days, intermediate: Days, renewedBy: string | null, root: Days = [-100, 3_550]) => {
    const certificate = {
      ...periodOf([leaf[0], Math.min(leaf[1], intermediate[1], root[1])]),
      authorities: [
        { ...periodOf(intermediate), subject: 'CN=issuing', isRoot: false, source: 'tls.crt' },
        { ...periodOf(root), subject: 'CN=root', isRoot: true, source: 'ca.crt' },
      ],
    };
    const isDue = (certificateReading(certificate, renewedBy, now).value ?? 1) < 0.25;
    return isDue ? expiryFactsOf({ certificate: () => certificate }, renewedBy, now) : null;
  };

  it.each([null, 'cert-manager'])('of ten years is named 13 days before its end, if %s renews', (renewedBy) => {
    expect(judge([-1, 9], [-3_636, 14], renewedBy)).toBeNull();
    for (const daysLeft of [12.9, 3])
      expect(judge([-1, 9], [daysLeft - 3_650, daysLeft], renewedBy)).toEqual({
        authority: 'the intermediate certificate "CN=issuing"',
        authorityEnd: new Date(daysLeft * dayMs).toISOString(),
        authorityRemedy: expect.stringContaining('in tls.crt'),
      });
  });

  it('of ten years is named 90 days before its end, if nothing renews the node certificate', () => {
    expect(judge([-1, 300], [-3_559, 91], null)).toBeNull();
    expect(judge([-1, 300], [-3_561, 89], null)).toHaveProperty('authority');
  });

  it('is silent while it may still be renewed in time', () => {
    expect(judge([-1, 29], [-334, 31], 'cert-manager')).toBeNull();
    expect(judge([-1, 29], [-74, 16], 'cert-manager')).toBeNull();
  });

  it('that ends before a certificate that nothing renews is named with a quarter of its own lifetime left', () => {
    expect(judge([-20, 300], [-74, 26], null)).toBeNull();
    expect(judge([-20, 300], [-76, 24], null)).toHaveProperty('authority');
  });

  it('is silent while a certificate from before its ordinary renewal is in use', () => {
    expect(judge([-19, 11], [-79, 11.5], 'cert-manager')).toBeNull();
    expect(judge([-5.5, 24.5], [-25.5, 4.5], 'cert-manager')).toBeNull();
    expect(judge([-19, 11], [-78, 12], null)).toBeNull();
  });

  it('of one day is silent while it issues into its last sixth, as in SPIRE, and is named if it issues later', () => {
    expect(judge([-0.02, 0.02], [-0.85, 0.15], null)).toBeNull();
    expect(judge([-0.02, 0.02], [-0.88, 0.12], null)).toHaveProperty('authority');
  });

  it('is not blamed for a node certificate that is overdue, and does not hide that certificate', () => {
    expect(judge([-25, 5], [-100, 3_000], 'cert-manager')).not.toHaveProperty('authority');
    expect(judge([-4, 1], [-3_642, 8], 'cert-manager')).toMatchObject({
      authority: expect.stringContaining('CN=issuing'),
      renewer: 'cert-manager',
    });
  });

  it('is named as soon as a node certificate is overdue whose successor would outlast it, which Vault refuses', () => {
    for (const daysLeft of [8, 20, 29]) {
      const intermediate = [daysLeft - 365, daysLeft] as const;
      expect(judge([-22, 8], [intermediate[0], daysLeft + 0.5], 'cert-manager')).toBeNull();
      expect(judge([-23, 7], intermediate, 'cert-manager')).toMatchObject({
        authority: expect.stringContaining('CN=issuing'),
        authorityEnd: new Date(daysLeft * dayMs).toISOString(),
      });
    }
    expect(judge([-23, 7], [-334, 31], 'cert-manager')).not.toHaveProperty('authority');
  });

  it('yields to the root if both end together', () => {
    expect(judge([-1, 300], [-3_600, 50], null, [-3_600, 50])).toMatchObject({
      authority: 'the root certificate "CN=root"',
      authorityRemedy: expect.stringMatching(/ca\.crt.*starling replace-root/),
    });
  });
});

it('the certificate of a gateway causes a warning of its own only if it ends before that of the node', () => {
  const gateway = { notBeforeMs: notAfterMs - 30 * dayMs, notAfterMs };
  const now = { monotonicMs: 0, wallMs: notAfterMs - 3 * dayMs };
  expect(gatewayCertificateReading(gateway, gateway, now).value).toBe(1);
  const renewed = { ...gateway, notAfterMs: notAfterMs + 23 * dayMs };
  expect(gatewayCertificateReading(gateway, renewed, now).value).toBeCloseTo(0.1);
  expect(readValidity('')).toContain('no certificate');
});
