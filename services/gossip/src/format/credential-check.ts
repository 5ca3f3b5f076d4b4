/**
 * Verifies certificate chains and credentials (PROTOCOL 3.3). Every rule is here. Only signature verification
 * belongs to the platform: synchronous in Node.js, asynchronous in browsers. So these functions are generators: they yield
 * a boolean or a promise of one, and the caller resumes them with the boolean.
 */
import { equalBytes, type NodeId } from './bytes.ts';
import type { DecodedCertificate } from './certificate.ts';
import { chainError, chainErrorUnderRoots, continuesTrustedPath, isSelfSigned } from './certificate-chain.ts';
import {
  type CredentialFacts,
  type CredentialRejection,
  decodeCredential,
  signingInputOfCredential,
} from './credential.ts';
import type { Result } from './result.ts';
import { parseSpiffeId, type SpiffeId } from './spiffe-id.ts';
import { limits } from '../limits.ts';

/** A certificate with the platform's functions for its key. `Answer` is `boolean` or a promise of one. */
export interface Certificate<Answer> {
  readonly der: Uint8Array;
  readonly decoded: DecodedCertificate;
  /** Distinguished name, for messages. */
  readonly subject: string;
  isSignedBy(issuer: Certificate<Answer>): Answer;
  /** Whether the key of this certificate made the leaf signature of a credential (PROTOCOL 3.2). */
  hasSigned(message: Uint8Array, signature: Uint8Array): Answer;
}

/** Both ends included, milliseconds since 1970. */
export interface ValidityPeriod {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** `period`: when every certificate of the chain and its root are valid. */
export interface TrustedChain<Answer> {
  readonly root: Certificate<Answer>;
  /** The trusted certificates above the chain: the trusted intermediates, if any, and then the root. */
  readonly anchors: readonly Certificate<Answer>[];
  readonly period: ValidityPeriod;
}

/** The checks of a credential in their order, by the titles that people read. */
export type CredentialCheck = 'Credential' | 'Certificate chain' | 'Usage' | 'Name' | 'Validity' | 'Leaf signature';

export interface CredentialError {
  readonly check: CredentialCheck;
  readonly code: CredentialRejection;
  /** Completes a sentence that begins with "It" or "The certificate". */
  readonly text: string;
  /** The period outside which the present time lies, if that is the error. */
  readonly period?: ValidityPeriod;
}

export interface CredentialContext<Answer> {
  /** Null for bytes that are not exactly one readable certificate. */
  readonly parse: (der: Uint8Array) => Certificate<Answer> | null;
  readonly roots: readonly Certificate<Answer>[];
  readonly cluster: string;
  readonly clusterTag: Uint8Array;
  /** Whether the verifier's own leaf is `shared`. If it is not, a shared leaf admits nobody (PROTOCOL 3.1). */
  readonly acceptsShared: boolean;
  /** Milliseconds since 1970 UTC. */
  readonly wallMs: number;
}

/** The validity of the credential, limited by the validity of its chain and root. */
export interface TrustedCredential<Answer> extends Pick<
  CredentialFacts,
  'nodeId' | 'cluster' | 'uri' | 'binding' | 'notBeforeMs' | 'notAfterMs'
> {
  readonly leaf: Certificate<Answer>;
  readonly root: Certificate<Answer>;
}

/** `chain` is leaf first, without the root. The reason of a failure completes "leads to no trusted root: ". */
export function* checkChain<Answer>(
  chain: readonly Certificate<Answer>[],
  roots: readonly Certificate<Answer>[],
): Generator<Answer, Result<TrustedChain<Answer>>, boolean> {
  const decoded = chain.map((certificate) => certificate.decoded);
  const last = chain.at(-1);
  // Signatures last: they cost most.
  const candidates = roots.filter((root) => chainError(decoded, root.decoded) === null);
  if (last === undefined || candidates.length === 0) {
    const rootForms = roots.map((root) => root.decoded);
    return { ok: false, reason: chainErrorUnderRoots(decoded, rootForms) ?? 'no root matches its last issuer' };
  }
  // From the root down, so that the chain of a stranger fails at its first signature.
  const signers = yield* signersOf(last, candidates);
  if (signers[0] === undefined) return { ok: false, reason: `none signed ${last.subject}` };
  const trusted = yield* findRoot(decoded, signers, roots);
  if (trusted === null)
    return {
      ok: false,
      reason: `the trusted certificate ${signers[0].subject} is an intermediate, and the other trusted certificates do not lead it to a self-signed root`,
    };
  for (const [i, issuer] of [...chain.entries()].slice(1).reverse()) {
    const certificate = chain[i - 1] as Certificate<Answer>;
    if (!(yield certificate.isSignedBy(issuer)))
      return { ok: false, reason: `${certificate.subject} was not signed by ${issuer.subject}` };
  }
  return { ok: true, value: { ...trusted, period: commonPeriodOf([trusted.period, ...decoded]) } };
}

function* signersOf<Answer>(
  certificate: Certificate<Answer>,
  candidates: readonly Certificate<Answer>[],
): Generator<Answer, Certificate<Answer>[], boolean> {
  const signers: Certificate<Answer>[] = [];
  for (const candidate of candidates) if (yield certificate.isSignedBy(candidate)) signers.push(candidate);
  return signers;
}

/**
 * Follows the trusted certificates to a self-signed root, because TLS accepts no other end of a path. Returns null if there
 * is no such root. The period of the result covers only the trusted certificates.
 * @param signers the trusted certificates that have signed the last certificate of `path`
 */
export function* findRoot<Answer>(
  path: readonly DecodedCertificate[],
  signers: readonly Certificate<Answer>[],
  trusted: readonly Certificate<Answer>[],
): Generator<Answer, TrustedChain<Answer> | null, boolean> {
  const found: TrustedChain<Answer>[] = [];
  // Each trusted certificate is used at one level only, so that authorities that have signed each other make no loop.
  const others = trusted.filter((certificate) => !signers.includes(certificate));
  for (const signer of signers) {
    if (isSelfSigned(signer.decoded)) {
      found.push({ root: signer, anchors: [signer], period: signer.decoded });
      continue;
    }
    const longer = [...path, signer.decoded];
    const candidates = others.filter(({ decoded }) => continuesTrustedPath(longer, decoded));
    const above = yield* findRoot(longer, yield* signersOf(signer, candidates), others);
    if (above !== null)
      found.push({
        root: above.root,
        anchors: [signer, ...above.anchors],
        period: commonPeriodOf([above.period, signer.decoded]),
      });
  }
  // A certificate that was renewed under its name and key counts as one certificate (PROTOCOL 3.6).
  const [latest] = found.sort((a, b) => b.period.notAfterMs - a.period.notAfterMs);
  if (latest === undefined) return null;
  const notBeforeMs = Math.min(...found.map(({ period }) => period.notBeforeMs));
  return { ...latest, period: { notBeforeMs, notAfterMs: latest.period.notAfterMs } };
}

function commonPeriodOf(periods: readonly ValidityPeriod[]): ValidityPeriod {
  return {
    notBeforeMs: Math.max(...periods.map(({ notBeforeMs }) => notBeforeMs)),
    notAfterMs: Math.min(...periods.map(({ notAfterMs }) => notAfterMs)),
  };
}

/** Not-before has a tolerance, since clocks differ; not-after has none. */
export function periodError({ notBeforeMs, notAfterMs }: ValidityPeriod, wallMs: number) {
  if (wallMs > notAfterMs) return 'expired';
  return wallMs < notBeforeMs - limits.certificateToleranceMs ? 'not-yet-valid' : null;
}

export interface LeafHolder {
  readonly cluster: string;
  /** Null for a gateway. */
  readonly nodeId: NodeId | null;
  readonly acceptsShared: boolean;
}

/** Whether usages and URI of a leaf let this holder use it (PROTOCOL 2.1, 3.1). */
export function checkLeaf(
  leaf: DecodedCertificate,
  { cluster, nodeId, acceptsShared }: LeafHolder,
): Result<{ readonly uri: string; readonly form: SpiffeId['form'] }, CredentialError> {
  if (leaf.isCa) return fail('Usage', 'wrong-usage', 'is a CA certificate; a leaf (CA:FALSE) is needed');
  if (leaf.hasServerAndClientAuth !== true)
    return fail('Usage', 'wrong-usage', 'needs both extended key usages, server auth and client auth');
  const [uri = '', ...more] = leaf.uris;
  const id = more.length === 0 ? parseSpiffeId(uri) : null;
  const prefix = `spiffe://${cluster}`;
  const forms =
    nodeId === null
      ? `${prefix}/gateway/<name>`
      : `${prefix}/node/${nodeId}, ${prefix}/leaf/<name> or ${prefix}/shared`;
  if (id === null) return fail('Name', 'wrong-uri', `needs exactly one URI as subject alternative name: ${forms}`);
  if ((id.form === 'gateway') !== (nodeId === null)) {
    const [found, needed] = nodeId === null ? ['node', 'gateway'] : ['gateway', 'node'];
    return fail('Name', 'wrong-uri', `is for a ${found} (${uri}). A ${needed} needs ${forms}`);
  }
  if (id.form === 'shared' && !acceptsShared)
    return fail('Name', 'wrong-uri', 'is a shared certificate, which only nodes with a shared certificate accept');
  if (id.cluster !== cluster)
    return fail('Name', 'wrong-cluster', `is for the cluster "${id.cluster}" (${uri}), not for "${cluster}"`);
  if (id.form === 'node' && id.nodeId !== nodeId)
    return fail('Name', 'wrong-node', `names the node ${id.nodeId}, not ${nodeId}`);
  return { ok: true, value: { uri, form: id.form } };
}

/** The checks of PROTOCOL 3.3, in that order. */
export function* checkCredential<Answer>(
  bytes: Uint8Array,
  { parse, roots, cluster, clusterTag, acceptsShared, wallMs }: CredentialContext<Answer>,
): Generator<Answer, Result<TrustedCredential<Answer>, CredentialError>, boolean> {
  const credential = decodeCredential(bytes);
  if (credential === null) return fail('Credential', 'malformed', 'is malformed');
  if (!equalBytes(credential.clusterTag, clusterTag))
    return fail('Credential', 'wrong-cluster', 'is of another cluster');
  const chain = credential.chain.map(parse).filter((certificate) => certificate !== null);
  const [leaf] = chain;
  if (leaf === undefined || chain.length < credential.chain.length)
    return fail('Credential', 'malformed', 'has a certificate that cannot be read');
  const trusted = yield* checkChain(chain, roots);
  if (!trusted.ok) return fail('Certificate chain', 'untrusted-chain', `leads to no trusted root: ${trusted.reason}`);
  const { root, period: chainPeriod } = trusted.value;
  const chainTimeError = periodError(chainPeriod, wallMs);
  if (chainTimeError !== null)
    return fail('Certificate chain', chainTimeError, 'has a certificate outside its period', chainPeriod);
  const purpose = checkLeaf(leaf.decoded, { cluster, nodeId: credential.nodeId, acceptsShared });
  if (!purpose.ok) return purpose;
  const { uri, form } = purpose.value;
  const period = { notBeforeMs: credential.notBeforeS * 1_000, notAfterMs: credential.notAfterS * 1_000 };
  if (
    period.notBeforeMs > period.notAfterMs ||
    period.notBeforeMs < leaf.decoded.notBeforeMs ||
    period.notAfterMs > leaf.decoded.notAfterMs
  )
    return fail('Validity', 'malformed', 'is not within the period of the certificate');
  const timeError = periodError(period, wallMs);
  if (timeError !== null) return fail('Validity', timeError, 'does not include the present time', period);
  if (!(yield leaf.hasSigned(signingInputOfCredential(bytes), credential.leafSignature)))
    return fail('Leaf signature', 'bad-signature', 'was not made by the key of the certificate');
  return {
    ok: true,
    value: {
      nodeId: credential.nodeId,
      cluster,
      uri,
      binding: form === 'node' ? 'named' : form === 'shared' ? 'shared' : 'first-come',
      notBeforeMs: Math.max(period.notBeforeMs, chainPeriod.notBeforeMs),
      notAfterMs: Math.min(period.notAfterMs, chainPeriod.notAfterMs),
      leaf,
      root,
    },
  };
}

function fail(
  check: CredentialCheck,
  code: CredentialRejection,
  text: string,
  period?: ValidityPeriod,
): { readonly ok: false; readonly reason: CredentialError } {
  return { ok: false, reason: { check, code, text, ...(period && { period }) } };
}
