/**
 * Measures how long the certificates of the node and of its gateway last, and says what to do about their end.
 *
 * A renewal of the node certificate does not prolong the authorities above it, so they are measured too, and the warning then
 * names the authority. If no program renews the node certificate, an authority is measured against its own lifetime.
 * Otherwise the authority may have a successor that this node has not seen. A pod therefore requests a certificate 14 days
 * before the authority ends (request-source.ts), and the warning comes a day later if the answer still has that authority.
 */
import { X509Certificate } from 'node:crypto';
import { dayMs, formatTimestamp } from '@starling/contract';
import type { MetricDefinition, Now } from '@starling/gossip';
import type { ValidityPeriod } from '@starling/gossip/format';
import { readText, setting } from '@starling/runtime';
import { type Authority, renewalLeadMsOf } from '@starling/runtime/certificates';
import type { OwnNode, Reading } from '@starling/telemetry/feature';
import { settingNames } from '../../manifest.ts';
import type { FileContent } from '../feature/watch-file.ts';
import type { Explanation } from '@starling/telemetry/records';

type OwnCertificate = ReturnType<OwnNode['certificate']>;
type CertificateHolder = Pick<OwnNode, 'certificate' | 'renewalObstacle'>;

interface RatedAuthority extends Authority {
  /** True if the node certificate outlasts the authority, or ends together with it. */
  readonly endsChain: boolean;
  /** The value for the rule, which is 0 at the end of the authority. */
  readonly ratio: number;
}

/**
 * A node warns when a quarter of its certificate's lifetime is left. For that calculation, the lifetime is capped at
 * this value, so that the warning comes at most 90 days before the expiry.
 */
const maxLifetimeMs = 360 * dayMs;
/** The threshold of the default rule `certificate-expiring`. */
const warningRatio = 0.25;
/** A pod has a fourteenth of `renewalLeadMsOf`, which is usually one day, to get the answer of its issuer. */
const warnedShareOfLead = 13 / 14;

export const renewalSettings = {
  renewedBy: setting(
    settingNames.renewedBy,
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
  const ratios = threateningAuthoritiesOf(certificate, renewedBy, now).map(({ ratio }) => ratio);
  return { metric: certificateMetric, value: Math.min(remainingRatioOf(lastingPeriodOf(certificate), now), ...ratios) };
}

function lastingPeriodOf({ notBeforeMs, notAfterMs, lastsUntilMs = notAfterMs }: OwnCertificate): ValidityPeriod {
  return { notBeforeMs, notAfterMs: lastsUntilMs };
}

/**
 * Returns the authorities whose end threatens the node. An authority that outlasts the node certificate may have been renewed
 * unseen, so it counts only if it has issued that certificate after its successor was due. It also counts if the node
 * certificate is overdue and a new certificate would outlast the authority, since an issuer such as Vault then refuses.
 */
function threateningAuthoritiesOf(certificate: OwnCertificate, renewedBy: string | null, now: Now): RatedAuthority[] {
  const chain = lastingPeriodOf(certificate);
  const chainRatio = remainingRatioOf(chain, now);
  const renewedUntilMs = now.wallMs + chain.notAfterMs - chain.notBeforeMs;
  return (certificate.authorities ?? []).flatMap((authority): RatedAuthority | [] => {
    const endsChain = authority.notAfterMs <= chain.notAfterMs;
    if (endsChain && renewedBy === null) return { ...authority, endsChain, ratio: remainingRatioOf(authority, now) };
    if (!endsChain && chainRatio < warningRatio && authority.notAfterMs < renewedUntilMs)
      return { ...authority, endsChain, ratio: chainRatio };
    const leadMs = renewalLeadMsOf(authority);
    if (!endsChain && chain.notBeforeMs < authority.notAfterMs - leadMs) return [];
    const ratio = (warningRatio * (authority.notAfterMs - now.wallMs)) / (warnedShareOfLead * leadMs);
    return { ...authority, endsChain, ratio };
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
  // If authorities end together, the highest authority is named, because the authorities below cannot outlast it.
  const [authority] = threateningAuthoritiesOf(self.certificate(), renewedBy, now)
    .filter(({ endsChain, ratio }) => (endsChain && renewedBy === null) || ratio < Math.max(chainRatio, warningRatio))
    .reverse()
    .sort((a, b) => a.notAfterMs - b.notAfterMs);
  const obstacle = describeObstacle(self);
  const remedy = obstacle ?? 'renew the certificate, or correct the clock';
  const own = renewedBy === null ? { remedy } : { remedy, renewer: renewedBy };
  if (authority === undefined) return own;
  const { isRoot, subject, source, notAfterMs, endsChain } = authority;
  return {
    authority: `the ${isRoot ? 'root' : 'intermediate'} certificate "${subject}"`,
    authorityEnd: new Date(notAfterMs).toISOString(),
    authorityRemedy: isRoot
      ? `replace the root in ${source} (on hosts with "starling replace-root")`
      : `renew the intermediate in ${source}, and issue the certificates of the nodes again`,
    // While the issuer does not answer, nobody knows whether the authority has a successor.
    ...((obstacle !== null || (!endsChain && chainRatio < warningRatio)) && own),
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
