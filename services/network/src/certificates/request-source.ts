/** A leaf of this pod's own from cert-manager, renewed in time (docs/operate/certificates.md). */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@starling/gossip';
import {
  type Authority,
  parseCertificates,
  RecentRoots,
  renewalLeadMsOf,
  TrustedRoots,
} from '@starling/runtime/certificates';
import type { StoredFile } from '@starling/runtime';
import {
  type CertificateSource,
  checkNodeCertificates,
  createCertificateSource,
  type NodeCertificates,
  type SourceOptions,
} from './certificate-source.ts';
import {
  type IssuedCertificate,
  renewAtMs,
  requestCertificate,
  requestError,
  type RequestOptions,
} from './request/request.ts';
import { readSavedCertificate, saveCertificate } from './saved-certificate.ts';

export interface RequestSourceOptions extends SourceOptions {
  /** Returns what to request now. If the result changes, the next refresh requests a new certificate. */
  readonly request: () => Pick<
    RequestOptions,
    'pod' | 'podUid' | 'namespace' | 'issuerNamespace' | 'issuer' | 'durationMs' | 'commonName'
  >;
  /** Returns the present roots. Every refresh calls this function. */
  readonly readRoots: () => Promise<TrustedRoots>;
  /** Keeps the certificate across restarts. */
  readonly file?: StoredFile;
  readonly submit: RequestOptions['submit'];
  readonly random: Random;
  /** Ends the wait for a new root. */
  readonly signal?: AbortSignal;
  /** How long one refresh waits for a renewal. The next refresh reads the roots again and waits for the same request. */
  readonly renewalMs?: number;
  /** Makes cert-manager update the root for the directory, unless `isCurrent` accepts the present root. */
  readonly replaceAnchor?: (isCurrent: (rootPem: string) => boolean) => Promise<void>;
}

const firstBackoffMs = 5_000;
const maxBackoffMs = 300_000;
/** Kubernetes updates the files in all pods within a minute and a half. Nobody should use a certificate under a new root before. */
const updateMs = 90_000;
const pollMs = 1_000;
/** While an authority is due, the issuer is asked at most this often: every 12 to 18 hours of the last 14 days. */
const questionsPerLead = 28;

/** @throws CertificateError if the first request fails or the roots are missing: Kubernetes then restarts the pod */
export async function openRequestSource(options: RequestSourceOptions): Promise<CertificateSource> {
  const { request, readRoots, cluster, wallMs, random, submit, signal, replaceAnchor, renewalMs = 20_000 } = options;
  const { file } = options;
  const recentRoots = new RecentRoots(wallMs);
  const check = ({ chainPem: leafPem, keyPem }: IssuedCertificate, roots: TrustedRoots, mayBeExpired = false) =>
    checkNodeCertificates({ leafPem, keyPem, ...namesOf(request()) }, roots, { ...options, mayBeExpired });
  const checkAnswer: typeof check = (answer, roots) => {
    try {
      return check(answer, roots);
    } catch (error) {
      throw requestError({ code: 'wrong-answer', detail: (error as Error).message });
    }
  };
  let issued: IssuedCertificate | null = null;
  /** Identifies what the latest request has asked for. */
  let requestKey = keyOf(request());
  let nextRequestMs = 0;
  let failures = 0;
  let isRootReplaced = false;
  /** True if the last request gave no certificate under the roots in the directory. */
  let hasRequestFailed = false;
  const afterUpdateMs = () => wallMs() + updateMs * (1 + random());

  /** The issuer may have a new root that is not in the directory. The first certificate waits for it; a renewal comes later. */
  const awaitRoot = async (answer: IssuedCertificate): Promise<void> => {
    const isCurrent = (roots: TrustedRoots) => roots.verifyChain(chainOf(answer)).ok;
    if (replaceAnchor === undefined || isCurrent(await readRoots())) return;
    await replaceAnchor((rootPem) => isCurrent(new TrustedRoots(parseCertificates(rootPem) ?? [])));
    if (issued !== null) throw new RootReplacedError();
    const deadlineMs = performance.now() + 2 * updateMs;
    while (!isCurrent(await readRoots()) && performance.now() < deadlineMs)
      await sleep(pollMs, undefined, signal && { signal });
  };

  let pending: Promise<IssuedCertificate> | null = null;
  /** The answer to the request that waits, or to a new one. Resolves to the certificate in use while a renewal waits. */
  const receive = async (readTrusted: () => Promise<TrustedRoots>): Promise<IssuedCertificate> => {
    if (pending === null) {
      requestKey = keyOf(request());
      pending = requestCertificate({ ...request(), cluster, readRoots: readTrusted, submit });
    }
    // The request may fail between two refreshes; the next refresh reports the failure.
    pending.catch(() => undefined);
    try {
      const answer = await (issued === null
        ? pending
        : Promise.race([pending, sleep(renewalMs, issued, { ref: false })]));
      if (answer !== issued) pending = null;
      return answer;
    } catch (error) {
      pending = null;
      throw error;
    }
  };

  let saved = file === undefined ? null : await readSavedCertificate(file);
  /** Null if there is none, or it is no longer trusted. */
  const restore = async (): Promise<NodeCertificates | null> => {
    const candidate = saved;
    saved = null;
    if (candidate === null) return null;
    try {
      const certificates = check(candidate, await readRoots(), true);
      issued = candidate;
      const questionMs = askIssuerAtMs(certificates.authorities, certificates.notBeforeMs, random);
      nextRequestMs = candidate.request === requestKey ? Math.min(questionMs, renewAtMs(certificates, random)) : 0;
      return certificates;
    } catch {
      return null;
    }
  };

  const renewIfDue = async (): Promise<NodeCertificates> => {
    const chain = issued === null ? [] : chainOf(issued);
    const present = await readRoots();
    const trusted = recentRoots.extend(present, chain);
    if (issued !== null && !isRootReplaced && !present.verifyChain(chain).ok) {
      isRootReplaced = true;
      nextRequestMs = Math.min(nextRequestMs, afterUpdateMs());
    }
    if (keyOf(request()) !== requestKey) nextRequestMs = 0;
    if (issued !== null && wallMs() < nextRequestMs) return check(issued, trusted);
    try {
      const readTrusted = async () => recentRoots.extend(await readRoots(), chain);
      const next = await receive(readTrusted);
      if (next === issued) return check(next, trusted);
      await awaitRoot(next);
      const certificates = checkAnswer(next, await readTrusted());
      // If the certificate of the issuer expires soon, so does each new one. Wait for a third of the remaining time.
      const earliestMs = wallMs() + (certificates.notAfterMs - wallMs()) / 3;
      const questionMs = askIssuerAtMs(certificates.authorities, wallMs(), random);
      nextRequestMs = Math.min(questionMs, Math.max(earliestMs, renewAtMs(certificates, random)));
      [issued, failures, isRootReplaced] = [next, 0, false];
      hasRequestFailed = !present.verifyChain(chainOf(next)).ok;
      if (file !== undefined) await saveCertificate(file, { ...next, request: requestKey });
      return certificates;
    } catch (error) {
      const backoffMs = Math.min(maxBackoffMs, firstBackoffMs * 2 ** failures);
      failures += 1;
      hasRequestFailed = !(error instanceof RootReplacedError);
      nextRequestMs =
        error instanceof RootReplacedError ? afterUpdateMs() : wallMs() + backoffMs * (0.75 + 0.5 * random());
      throw error;
    }
  };

  const load = async (): Promise<NodeCertificates> => {
    const restored = await restore();
    if (restored === null) return renewIfDue();
    // If the issuer gives no new certificate in time, the node starts with the expired one, and watches alone.
    return restored.notAfterMs < wallMs() ? renewIfDue().catch(() => restored) : restored;
  };
  // A start needs the roots, and either the saved certificate or a new one. It does not know the roots that were removed.
  return createCertificateSource(load, async (loadError) => {
    if (loadError === null && !hasRequestFailed) return;
    const present = await readRoots();
    if (hasRequestFailed && issued !== null) check(issued, present, true);
  });
}

type RequestedLeaf = ReturnType<RequestSourceOptions['request']>;

function keyOf({ podUid, issuer, durationMs, commonName }: RequestedLeaf): string {
  return JSON.stringify([podUid, issuer, durationMs, commonName]);
}

/** Returns what error messages call the parts of a requested certificate. */
function namesOf({ issuer, namespace, pod }: RequestedLeaf): Record<'leafName' | 'chainName' | 'keyName', string> {
  const chainName = `${issuer.kind} ${issuer.name}`;
  return { leafName: `${namespace}.${pod} of ${chainName}`, chainName, keyName: 'The key made for the request' };
}

/**
 * Only a new certificate shows whether an authority has been renewed. Returns when to request a certificate for that
 * reason, which is before the monitor warns of the authority's end.
 */
function askIssuerAtMs(authorities: readonly Authority[], issuedAtMs: number, random: Random): number {
  const timesMs = authorities.map((authority) => {
    const leadMs = renewalLeadMsOf(authority);
    const pauseMs = leadMs / questionsPerLead;
    return Math.max(authority.notAfterMs - leadMs, issuedAtMs + pauseMs) + (random() * pauseMs) / 2;
  });
  return Math.min(...timesMs);
}

class RootReplacedError extends Error {
  constructor() {
    super('the issuer has a new root. This node requests a certificate under it as soon as all nodes know the root');
  }
}

function chainOf({ chainPem }: IssuedCertificate): readonly Uint8Array[] {
  return (parseCertificates(chainPem) ?? []).map(({ raw }) => raw);
}
