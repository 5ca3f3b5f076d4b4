/** The checks of a credential (spec/PROTOCOL.md 3.3) as a list that a person can read. */
import type { CertificateInfo } from '@starling/contract';
import {
  checkCredential,
  type Credential,
  type CredentialCheck,
  decodeCredential,
  parseSpiffeId,
  toHex,
} from '@starling/gossip/format';
import { runWebCheck, webSha256, WebCertificate } from './certificate.ts';
import { expired, failed, passed, type Check } from './checks.ts';

export interface CredentialCheckInput {
  readonly bytes: Uint8Array;
  readonly nodeId: string;
  readonly cluster: string;
  readonly clusterTag: Uint8Array;
  readonly roots: readonly WebCertificate[];
  readonly nowMs: number;
  /** When the newest record was published, by the clock of the node. */
  readonly publishedMs: number;
}

export interface CredentialCheckResult {
  /** Ends with the first that failed. */
  readonly checks: readonly Check[];
  /** Null if a check failed. */
  readonly certificate: CertificateInfo | null;
}

export async function explainCredential(input: CredentialCheckInput): Promise<CredentialCheckResult> {
  const { bytes, nodeId, nowMs, publishedMs } = input;
  const credential = decodeCredential(bytes);
  if (credential?.nodeId !== nodeId) {
    const text = credential === null ? 'It is malformed.' : 'It vouches for another node.';
    return { checks: [failed('Credential', text)], certificate: null };
  }
  const judgeAt = (wallMs: number) =>
    runWebCheck(checkCredential(bytes, { ...input, parse: WebCertificate.parse, acceptsShared: true, wallMs }));
  const present = await judgeAt(nowMs);
  // A node that has been missing for long could not renew its certificate.
  const hasExpired = !present.ok && present.reason.code === 'expired' && publishedMs < nowMs;
  const result = hasExpired ? await judgeAt(publishedMs) : present;
  const texts = describePassed(credential);
  const failedAt = result.ok ? texts.length : texts.findIndex(([title]) => title === result.reason.check);
  const checks = texts.slice(0, Math.max(0, failedAt)).map(([title, text]) => passed(title, text()));
  if (result.ok) {
    if (hasExpired) checks.push(expired('Expiry', describeExpiry(result.value.notAfterMs, publishedMs)));
    const { uri, binding, notBeforeMs, notAfterMs, leaf, root } = result.value;
    const certificate = {
      uri,
      binding,
      notBefore: date(notBeforeMs),
      notAfter: date(notAfterMs),
      fingerprint: toHex(await webSha256(leaf.der)),
      rootFingerprint: toHex(await webSha256(root.der)),
    };
    return { checks, certificate };
  }
  const { check, text, period } = result.reason;
  const dates = period === undefined ? '' : ` (valid from ${date(period.notBeforeMs)} to ${date(period.notAfterMs)})`;
  return { checks: [...checks, failed(check, `It ${text}${dates}.`)], certificate: null };
}

/** The texts for checks that passed, in their order, without the first. */
function describePassed({ chain, notAfterS }: Credential): readonly (readonly [CredentialCheck, () => string])[] {
  const [leaf, last] = [chain.at(0), chain.at(-1)].map((der) => WebCertificate.parse(der ?? ''));
  const count = chain.length === 1 ? '1 certificate' : `${chain.length} certificates`;
  const uri = leaf?.decoded.uris[0] ?? '';
  return [
    ['Certificate chain', () => `Leads to ${last?.x509.issuer || 'the root'} through ${count}.`],
    ['Usage', () => 'For servers and clients, and not an authority itself.'],
    ['Name', () => `${uri}: ${bindings[parseSpiffeId(uri)?.form ?? 'leaf']}.`],
    ['Validity', () => `Until ${date(notAfterS * 1_000)}.`],
    ['Leaf signature', () => 'The certificate’s key signed this node id.'],
  ];
}

const bindings = {
  node: 'names this node',
  leaf: 'names no node, so it belongs to the first node that used it',
  program: 'for a program, which may publish only its own values',
  shared: 'shared: anyone with its key can admit any node',
  gateway: 'for a gateway',
};

/** The time of a record is signed, but only by the node: it does not tell who used the key later. */
function describeExpiry(notAfterMs: number, publishedMs: number): string {
  return (
    `The certificate expired at ${date(notAfterMs)}. It was valid when the node published this record, which states ` +
    `${date(publishedMs)}. Someone who obtained the key later could have signed the same.`
  );
}

const date = (ms: number) => new Date(ms).toISOString();
