/** The certificates of this node and where they come from. A set is used as a whole or not at all, so that everything in it fits together. */
import { isDeepStrictEqual } from 'node:util';
import {
  CertificateError,
  type CertificatePaths,
  type Certificates,
  checkCertificates,
  type LeafFiles,
  readCertificateFiles,
  stampOfCertificateFiles,
  type TlsCertificates,
  toCertificateError,
  type TrustedRoots,
} from '@starling/runtime/certificates';
import { type NodeId, periodError } from '@starling/gossip/format';
import { clusterTagOf, makeCredential } from './credential.js';

export interface NodeCertificates extends Certificates {
  /** Lets the leaf vouch for this node (docs/PROTOCOL.md 3.2). */
  readonly credential: Uint8Array;
}

export interface CertificateSource {
  /** The last good certificates. */
  readonly current: () => NodeCertificates;
  /** Looks for newer ones. Never rejects; must not be called again before it resolves. */
  readonly refresh: () => Promise<RefreshResult>;
}

export type RefreshResult =
  | { readonly type: 'unchanged' }
  | { readonly type: 'changed'; readonly leafRenewed: boolean; readonly trustChanged: boolean }
  /** The certificates in use stay in use, although they may have expired. */
  | { readonly type: 'failed'; readonly error: Error };

export interface SourceOptions {
  readonly trustDir: string;
  readonly cluster: string;
  readonly nodeId: NodeId;
  /** Milliseconds since 1970 UTC. */
  readonly wallMs: () => number;
  /** Throws if the QUIC library refuses the certificates. */
  readonly checkQuicCertificates: (certificates: TlsCertificates) => void;
}

/** `load` is called at once and by every refresh. It rejects if what it finds cannot be used. */
export async function createCertificateSource(load: () => Promise<NodeCertificates>): Promise<CertificateSource> {
  let current = await load();
  return {
    current: () => current,
    async refresh() {
      try {
        const next = await load();
        const leafRenewed = current.chainPem !== next.chainPem || current.keyPem !== next.keyPem;
        const trustChanged = current.rootsPem !== next.rootsPem;
        if (!leafRenewed && !trustChanged) return { type: 'unchanged' };
        current = next;
        return { type: 'changed', leafRenewed, trustChanged };
      } catch (error) {
        return { type: 'failed', error: error as Error };
      }
    },
  };
}

/** From directories that another program writes. @throws CertificateError */
export function openFilesSource(options: SourceOptions & CertificatePaths): Promise<CertificateSource> {
  let last: { readonly leaf: LeafFiles; readonly certificates: NodeCertificates } | null = null;
  let lastRead: { readonly stamp: string | null; readonly leaf: LeafFiles; readonly roots: TrustedRoots } | undefined;
  return createCertificateSource(async () => {
    const stamp = await stampOfCertificateFiles(options);
    if (stamp === null || stamp !== lastRead?.stamp) lastRead = { stamp, ...(await readCertificateFiles(options)) };
    const { leaf, roots } = lastRead;
    if (last !== null && last.certificates.rootsPem === roots.pem && isDeepStrictEqual(last.leaf, leaf)) {
      try {
        checkPeriod(last.certificates, leaf.leafName, options.wallMs());
        return last.certificates;
      } catch (error) {
        throw toCertificateError(error, leaf.leafName);
      }
    }
    // A node starts with an expired certificate, but an expired certificate never replaces a valid one.
    const mayBeExpired = last === null || last.certificates.notAfterMs < options.wallMs();
    last = { leaf, certificates: checkNodeCertificates(leaf, roots, { ...options, mayBeExpired }) };
    return last.certificates;
  });
}

/** @throws CertificateError */
export function checkNodeCertificates(
  leaf: LeafFiles,
  roots: TrustedRoots,
  {
    cluster,
    nodeId,
    wallMs,
    checkQuicCertificates,
    mayBeExpired = false,
  }: SourceOptions & { readonly mayBeExpired?: boolean },
): NodeCertificates {
  const certificates = checkCertificates(leaf, roots, { cluster, nodeId });
  try {
    checkPeriod(certificates, leaf.leafName, mayBeExpired ? Math.min(wallMs(), certificates.notAfterMs) : wallMs());
    // OpenSSL and BoringSSL each refuse certificates that the other accepts.
    checkQuicCertificates(certificates);
    return {
      ...certificates,
      credential: makeCredential({ ...certificates, clusterTag: clusterTagOf(cluster), nodeId }),
    };
  } catch (error) {
    throw toCertificateError(error, leaf.leafName);
  }
}

function checkPeriod({ notBeforeMs, notAfterMs }: Certificates, leafName: string, wallMs: number): void {
  const error = periodError({ notBeforeMs, notAfterMs }, wallMs);
  const [from, until, now] = [notBeforeMs, notAfterMs, wallMs].map((ms) => new Date(ms).toISOString());
  if (error === 'expired')
    throw new CertificateError(
      `The certificate ${leafName}, or an authority above it, expired at ${until}; this machine's clock says ${now}. Renew it, or set the clock.`,
    );
  if (error === 'not-yet-valid')
    throw new CertificateError(
      `The certificate ${leafName} is valid only from ${from}; this machine's clock says ${now}. The clock is probably wrong: set it (NTP).`,
    );
}
