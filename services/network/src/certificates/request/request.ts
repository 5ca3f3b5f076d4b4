/**
 * Requests a leaf for this pod from cert-manager (https://cert-manager.io/docs/usage/certificaterequest/). The key is made
 * here and never leaves this machine.
 */
import { randomInt, type X509Certificate } from 'node:crypto';
import { decodeCertificate, formatSpiffeId, limits, type Result } from '@starling/gossip/format';
import {
  CertificateError,
  type Certificates,
  findChains,
  OpenSslCertificate,
  parseCertificates,
  type TrustedRoots,
  usableChainsOf,
} from '@starling/runtime/certificates';
import { makeSigningRequest } from './signing-request.ts';
import type { SigningFailure, SigningJob, SigningResult } from './submission.ts';

export interface RequestOptions extends Pick<SigningJob, 'namespace' | 'pod' | 'podUid' | 'issuer'> {
  readonly cluster: string;
  /** Set for a program, which requests a program certificate in the namespace of the chart's release. */
  readonly issuerNamespace?: string;
  readonly durationMs: number;
  /** For issuers that sign no empty subject. Nodes ignore it. */
  readonly commonName?: string | null;
  /** Called when the certificate is there, since a root may have been added meanwhile. */
  readonly readRoots: () => Promise<TrustedRoots>;
  readonly submit: (job: SigningJob) => Promise<SigningResult>;
}

export interface IssuedCertificate {
  /** PEM of the leaf, then its intermediates. It has the requested URI; nothing else has been checked. */
  readonly chainPem: string;
  /** PKCS#8 PEM. */
  readonly keyPem: string;
}

const maxPemCharacters = 65_536;

export function requestError({ code, detail }: SigningFailure): CertificateError {
  return new CertificateError(`no certificate (${code}): ${detail}`);
}

/** Every call makes a new key and a new request. @throws CertificateError; a later call may succeed */
export async function requestCertificate(options: RequestOptions): Promise<IssuedCertificate> {
  const { cluster, namespace, issuerNamespace, pod, podUid, issuer, durationMs, submit } = options;
  const isProgram = issuerNamespace !== undefined;
  const uri = formatSpiffeId({ form: isProgram ? 'program' : 'leaf', cluster, name: `${namespace}.${pod}` });
  const { keyPem, signingRequestPem } = await makeSigningRequest(uri, options.commonName ?? null);
  const result = await submit({
    pod,
    podUid,
    namespace: issuerNamespace ?? namespace,
    // Errors quote this name. They are compared without their digits, so a repeated error is reported once.
    name: `${isProgram ? `${namespace}.${pod}` : pod}-${randomInt(1e9, 1e10)}`,
    issuer,
    durationS: Math.floor(durationMs / 1_000),
    signingRequestPem,
  });
  if (!result.ok) throw requestError(result.reason);
  const checked = checkIssuedChain(result.value, uri, await options.readRoots());
  if (!checked.ok) {
    const detail = `${issuer.kind} ${issuer.name} issued a certificate, but ${checked.reason}`;
    throw requestError({ code: 'wrong-answer', detail });
  }
  return { chainPem: checked.value.map((certificate) => certificate.toString()).join(''), keyPem };
}

/**
 * After two thirds of the lifetime of the chain, give or take a tenth of that, so that nodes started together do not renew
 * together.
 */
export function renewAtMs(
  { notBeforeMs, notAfterMs }: Pick<Certificates, 'notBeforeMs' | 'notAfterMs'>,
  random: () => number,
): number {
  const lifetimeMs = notAfterMs - notBeforeMs;
  return notBeforeMs + lifetimeMs * (2 / 3) * (0.9 + 0.2 * random());
}

/**
 * The chain that an issuer returned, in order from the leaf to below a trusted root; as it came if it leads to none. An
 * issuer may change anything, so whether the certificate can be used is checked later, as with files.
 */
export function checkIssuedChain(pem: string, uri: string, roots: TrustedRoots): Result<readonly X509Certificate[]> {
  const reject = (reason: string) => ({ ok: false, reason }) as const;
  if (pem.length > maxPemCharacters) return reject(`it has ${pem.length} characters, more than ${maxPemCharacters}`);
  const [leaf, ...others] = parseCertificates(pem) ?? [];
  if (leaf === undefined) return reject('it is not a PEM certificate');
  if (others.length >= limits.maxCertificates)
    return reject(`the chain has ${others.length + 1} certificates, more than ${limits.maxCertificates}`);
  const uris = decodeCertificate(leaf.raw)?.uris ?? [];
  const found = uris.length === 1 ? uris[0] : null;
  if (found !== uri) return reject(`its URI is ${found ?? 'missing or not the only one'}; expected ${uri}`);
  const parse = ({ raw }: X509Certificate): OpenSslCertificate[] => [OpenSslCertificate.parse(raw) ?? []].flat();
  const [parsedLeaf] = parse(leaf);
  const chains = parsedLeaf && findChains(parsedLeaf, others.flatMap(parse), roots);
  const [shortest] = chains?.ok === true ? usableChainsOf(chains.value, Date.now()) : [];
  return { ok: true, value: shortest?.certificates.map(({ x509 }) => x509) ?? [leaf, ...others] };
}
