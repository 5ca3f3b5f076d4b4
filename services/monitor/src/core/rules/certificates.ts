/**
 * Measures how long the certificates of the node and of its gateway last, and says what to do about their end.
 *
 * A renewal of the node certificate does not prolong the authorities above it. So an authority that nothing renews is
 * measured against its own lifetime, and the warning then names that authority instead of the node certificate.
 */
import { X509Certificate } from 'node:crypto';
import { dayMs, formatTimestamp } from '@starling/contract';
import type { MetricDefinition, Now } from '@starling/gossip';
import type { ValidityPeriod } from '@starling/gossip/format';
import { readText, setting } from '@starling/runtime';
import type { Authority } from '@starling/runtime/certificates';
import type { OwnNode, Reading } from '@starling/telemetry/feature/feature';
import type { FileContent } from '../feature/watch-file.js';
import type { Explanation } from '@starling/telemetry/records/conditions';

type OwnCertificate = ReturnType<OwnNode['certificate']>;
type CertificateHolder = Pick<OwnNode, 'certificate' | 'renewalObstacle'>;

/**
 * A node warns when a quarter of its certificate's lifetime is left. For that calculation, the lifetime is capped at
 * this value, so that the warning comes at most 90 days before the expiry.
 */
const maxLifetimeMs = 360 * dayMs;
/** The threshold of the default rule `certificate-expiring`. */
const warningRatio = 0.25;
/**
 * cert-manager renews an authority when a third of its lifetime is left. An authority that has issued a certificate with
 * less than the usual share left is therefore not renewed by a program. SPIRE's authorities live for days at most, and
 * issue until a sixth of their lifetime is left.
 */
const overdueShares = { usual: 0.3, shortLived: 0.15 } as const;
const maxShortLifetimeMs = 7 * dayMs;

export const renewalSettings = {
  renewedBy: setting(
    'RENEWED_BY',
    null,
    readText(/^[\w.-]{1,40}$/, 'the name of a program'),
    'The program that renews the certificates of the nodes, such as `cert-manager`. Failed renewals are then one incident that names this program. The chart sets it.',
  ),
} as const;

export const certificateMetric: MetricDefinition = {
  name: 'starling.certificate.remaining_ratio',
  attributes: {},
  unit: '1',
  type: 'gauge',
  exponent: -3,
};
export const gatewayCertificateMetric: MetricDefinition = {
  ...certificateMetric,
  name: 'starling.gateway.certificate.remaining_ratio',
};

/**
 * Returns the remaining fraction of the lifetime of the node certificate, or of an authority above it, as a metric for the
 * rules. The metric is not published, because other nodes already know the certificate's dates.
 */
export function certificateReading(certificate: OwnCertificate, renewedBy: string | null, now: Now): Reading {
  const periods = [lastingPeriodOf(certificate), ...unrenewedAuthoritiesOf(certificate, renewedBy)];
  return { metric: certificateMetric, value: Math.min(...periods.map((period) => remainingRatioOf(period, now))) };
}

function lastingPeriodOf({ notBeforeMs, notAfterMs, lastsUntilMs = notAfterMs }: OwnCertificate): ValidityPeriod {
  return { notBeforeMs, notAfterMs: lastsUntilMs };
}

/**
 * An authority may have been renewed since it issued the node certificate, and the next renewal of that certificate then
 * brings the new authority. So an authority counts only if it was overdue when it issued the certificate, or if it ends
 * first and no program renews the certificate.
 */
function unrenewedAuthoritiesOf(certificate: OwnCertificate, renewedBy: string | null): Authority[] {
  const chain = lastingPeriodOf(certificate);
  return (certificate.authorities ?? []).filter(({ notBeforeMs, notAfterMs }) => {
    const lifetimeMs = notAfterMs - notBeforeMs;
    const share = lifetimeMs <= maxShortLifetimeMs ? overdueShares.shortLived : overdueShares.usual;
    const wasOverdue = notAfterMs - chain.notBeforeMs < share * lifetimeMs;
    return wasOverdue || (renewedBy === null && notAfterMs <= chain.notAfterMs);
  });
}

/**
 * One invitation issues and renews the certificates of a node and of its gateway, so one warning is enough for both. The
 * gateway's certificate therefore counts as new unless it ends more than a day before the node's certificate.
 */
export function gatewayCertificateReading(gateway: ValidityPeriod, node: ValidityPeriod, now: Now): Reading {
  const endsEarlier = gateway.notAfterMs < node.notAfterMs - dayMs;
  return { metric: gatewayCertificateMetric, value: endsEarlier ? remainingRatioOf(gateway, now) : 1 };
}

function remainingRatioOf({ notBeforeMs, notAfterMs }: ValidityPeriod, { wallMs }: Now): number {
  return (notAfterMs - wallMs) / Math.min(notAfterMs - notBeforeMs, maxLifetimeMs);
}

/** Returns the dates of the first certificate in a file, or the reason why the file has none. */
export function readValidity(content: FileContent): ValidityPeriod | string {
  if (typeof content !== 'string') return content.message;
  try {
    const { validFrom, validTo } = new X509Certificate(content);
    return { notBeforeMs: Date.parse(validFrom), notAfterMs: Date.parse(validTo) };
  } catch {
    return 'the file contains no certificate in PEM form';
  }
}

export function describeValidity({ notAfterMs }: ValidityPeriod): string {
  return `it is valid until ${formatTimestamp(notAfterMs / 1_000)}`;
}

/** What ends the node's chain. The warning publishes these facts, so that nodes with the same culprit are one incident. */
export type ExpiryFacts = {
  /** An authority that ends, such as `the intermediate certificate "CN=issuing"`. */
  readonly authority?: string;
  /** When that authority ends, in ISO 8601. */
  readonly authorityEnd?: string;
  readonly authorityRemedy?: string;
  /** What to do once the node certificate has expired, or why it was not renewed. Absent if only an authority is due. */
  readonly remedy?: string;
  /** The program that should have renewed the node certificate. */
  readonly renewer?: string;
};

export function expiryFactsOf(self: CertificateHolder, renewedBy: string | null, now: Now): ExpiryFacts {
  const chain = lastingPeriodOf(self.certificate());
  const chainRatio = remainingRatioOf(chain, now);
  const endsChain = ({ notAfterMs }: Authority): boolean => notAfterMs <= chain.notAfterMs;
  // If authorities end together, the highest authority is named, because the authorities below cannot outlast it.
  const [authority] = unrenewedAuthoritiesOf(self.certificate(), renewedBy)
    .filter((one) => endsChain(one) || remainingRatioOf(one, now) < Math.max(chainRatio, warningRatio))
    .reverse()
    .sort((a, b) => a.notAfterMs - b.notAfterMs);
  const remedy = describeObstacle(self) ?? 'renew the certificate, or correct the clock';
  const own = renewedBy === null ? { remedy } : { remedy, renewer: renewedBy };
  if (authority === undefined) return own;
  const { isRoot, subject, source, notAfterMs } = authority;
  return {
    authority: `the ${isRoot ? 'root' : 'intermediate'} certificate "${subject}"`,
    authorityEnd: new Date(notAfterMs).toISOString(),
    authorityRemedy: isRoot
      ? `replace the root in ${source} (on hosts with "starling replace-root")`
      : `renew the intermediate in ${source}, and issue the certificates of the nodes again`,
    ...(!endsChain(authority) && chainRatio < warningRatio && own),
  };
}

/** Returns what the warning about the node's certificate adds to its text and to its facts. */
export function explainExpiry(self: CertificateHolder, renewedBy: string | null, now: Now): Explanation {
  const facts = expiryFactsOf(self, renewedBy, now);
  const { authority, authorityEnd = '', authorityRemedy, remedy } = facts;
  const ofNode = [describeObstacle(self) ?? [], describeValidity(lastingPeriodOf(self.certificate()))].flat();
  const parts = remedy === undefined ? [] : ofNode;
  if (authority !== undefined)
    parts.push(`${authority} ends at ${formatTimestamp(Date.parse(authorityEnd) / 1_000)}: ${authorityRemedy}`);
  const text = parts.join('; ');
  return { text, facts: { ...facts, remark: text } };
}

function describeObstacle({ renewalObstacle }: CertificateHolder): string | null {
  const obstacle = renewalObstacle?.() ?? null;
  return obstacle === null ? null : `${obstacle} does not answer the request for a new one`;
}
