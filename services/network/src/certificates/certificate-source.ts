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
import { clusterTagOf, makeCredential } from './credential.ts';

export interface NodeCertificates extends Certificates {
  /** Lets the leaf vouch for this node (spec/PROTOCOL.md 3.2). */
  readonly credential: Uint8Array;
}

export interface CertificateSource {
  /** The last good certificates. */
  readonly current: () => NodeCertificates;
  /** Looks for newer ones. Never rejects; must not be called again before it resolves. */
  readonly refresh: () => Promise<RefreshResult>;
  /** Returns why a restarted node would not start, or would be rejected, as of the last refresh. Otherwise returns null. */
  readonly startError: () => string | null;
  /** Sets a listener that is called when a refresh may find something new, and should not wait for its interval. */
  readonly onOutdated?: (listener: () => void) => void;
}

export type RefreshResult =
  | { readonly type: 'unchanged' }
  | { readonly type: 'changed'; readonly leafRenewed: boolean; readonly trustChanged: boolean }
  /** The certificates in use stay in use, although they may have expired. */
  | { readonly type: 'failed'; readonly error: Error };

export interface SourceOptions {
  readonly cluster: string;
  readonly nodeId: NodeId;
  /** Milliseconds since 1970 UTC. */
  readonly wallMs: () => number;
  /** Throws if the QUIC library refuses the certificates. */
  readonly checkQuicCertificates: (certificates: TlsCertificates) => void;
}

/**
 * @param load is called at once and by every refresh. It rejects if what it finds cannot be used.
 * @param testStart is called after every refresh, with the error of `load` or null. It throws if a restart would fail.
 */
export async function createCertificateSource(
  load: () => Promise<NodeCertificates>,
  testStart: (loadError: Error | null) => Promise<void> | void,
): Promise<CertificateSource> {
  let current = await load();
  let startError: string | null = null;
  const reload = async (): Promise<RefreshResult> => {
    try {
      const next = await load();
      const leafRenewed = current.chainPem !== next.chainPem || current.keyPem !== next.keyPem;
      const trustChanged = current.rootsPem !== next.rootsPem || current.roots.pem !== next.roots.pem;
      if (leafRenewed || trustChanged) {
        current = next;
        return { type: 'changed', leafRenewed, trustChanged };
      }
      // The files may have gained a chain for later. The published credential stays, since its chain is the same.
      if (!isDeepStrictEqual(current.authorities, next.authorities))
        current = { ...next, credential: current.credential };
      return { type: 'unchanged' };
    } catch (error) {
      return { type: 'failed', error: error as Error };
    }
  };
  return {
    current: () => current,
    startError: () => startError,
    async refresh() {
      const result = await reload();
      try {
        await testStart(result.type === 'failed' ? result.error : null);
        startError = null;
      } catch (error) {
        startError = (error as Error).message;
      }
      return result;
    },
  };
}

/** From directories that another program writes. @throws CertificateError */
export function openFilesSource(options: SourceOptions & CertificatePaths): Promise<CertificateSource> {
  let last: { readonly leaf: LeafFiles; readonly certificates: NodeCertificates } | null = null;
  let lastRead: { readonly stamp: string | null; readonly leaf: LeafFiles; readonly roots: TrustedRoots } | undefined;
  let areFilesInUse = true;
  const load = async (): Promise<NodeCertificates> => {
    areFilesInUse = false;
    const stamp = await stampOfCertificateFiles(options);
    if (stamp === null || stamp !== lastRead?.stamp) lastRead = { stamp, ...(await readCertificateFiles(options)) };
    const { leaf, roots } = lastRead;
    try {
      const wallMs = options.wallMs();
      const isSame = last?.certificates.roots.pem === roots.pem && isDeepStrictEqual(last.leaf, leaf);
      if (last !== null && isSame && wallMs <= last.certificates.rebuildAtMs) {
        areFilesInUse = true;
        checkPeriod(last.certificates, leaf.leafName, wallMs);
        return last.certificates;
      }
      // A node starts with an expired certificate, but an expired certificate never replaces a valid one.
      const mayBeExpired = last === null || last.certificates.notAfterMs < wallMs;
      last = { leaf, certificates: checkNodeCertificates(leaf, roots, { ...options, mayBeExpired }) };
      return last.certificates;
    } catch (error) {
      throw toCertificateError(error, leaf.leafName);
    }
  };
  return createCertificateSource(load, (loadError) => {
    // The expiry of the certificate in use has findings of its own.
    if (loadError !== null && !areFilesInUse) throw loadError;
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
  const certificates = checkCertificates(leaf, roots, { cluster, nodeId }, wallMs());
  try {
    checkPeriod(certificates, leaf.leafName, wallMs(), mayBeExpired);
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

function checkPeriod(certificates: Certificates, leafName: string, wallMs: number, mayBeExpired = false): void {
  const { notBeforeMs, notAfterMs, authorities } = certificates;
  const error = periodError(certificates, wallMs);
  const [from, until, now] = [notBeforeMs, notAfterMs, wallMs].map((ms) => new Date(ms).toISOString());
  // An expired authority can still issue certificates. Such a chain was never valid, so a node cannot even work alone.
  const wasValid = periodError(certificates, notAfterMs) === null;
  if (error === 'expired' && !(mayBeExpired && wasValid)) {
    const authority = authorities.find((one) => one.notAfterMs === notAfterMs);
    const expired = authority ? `authority "${authority.subject}" in ${authority.source}` : `certificate ${leafName}`;
    throw new CertificateError(
      `The ${expired} expired at ${until}; this machine's clock says ${now}. Renew it, or set the clock.`,
    );
  }
  if (error === 'not-yet-valid')
    throw new CertificateError(
      `The certificate ${leafName} is valid only from ${from}; this machine's clock says ${now}. The clock is probably wrong: set it (NTP).`,
    );
}
