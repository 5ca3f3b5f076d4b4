/** Connects the key and the certificates of a member to its transport, and to the checks of other members' records. */
import { equalBytes } from '@starling/gossip';
import type { TlsCertificates } from '@starling/runtime/certificates';
import type { CertificateSource } from './certificates/certificate-source.ts';
import { clusterTagOf, verifyCredential } from './certificates/credential.ts';
import type { RevocationFilter } from './certificates/revoked.ts';
import type { DriverOptions } from './driver/driver.ts';
import { StartError, withListenErrors } from './errors.ts';
import type { Identity } from './identity/identity.ts';
import { createSignatureVerifier } from './identity/verify-signature.ts';
import { claimedFactsOf } from './members/claimed-facts.ts';
import type { NetworkSettings } from './settings.ts';
import { openTransport } from './transport/dual-transport.ts';
import { loadQuicCertificateCheck } from './transport/quic-transport.ts';
import type { TransportOptions } from './transport/transport.ts';

/** The parts of the driver that need the key of the node or its certificates. */
export type SecuredParts = Pick<DriverOptions, 'openTransport' | 'sign' | 'verifySignature' | 'verifyCredential'>;

export interface SecuredBase extends Pick<TransportOptions, 'reclaimMemory' | 'watchesPorts'> {
  readonly settings: NetworkSettings;
  readonly identity: Identity;
  /** What the user must change if the address cannot be used. */
  readonly listenSetting?: string;
}

/** Uses the real sockets, the real key, and real checks of signatures and certificates. */
export function securedParts(
  { settings, identity, reclaimMemory, watchesPorts, listenSetting = 'STARLING_LISTEN' }: SecuredBase,
  certificates: CertificateSource,
  revoked: RevocationFilter,
): SecuredParts {
  const { cluster, listen } = settings;
  const clusterTag = clusterTagOf(cluster);
  return {
    openTransport: (listener) =>
      withListenErrors(listenSetting, listen, () =>
        openTransport(
          {
            ...listen,
            cluster,
            certificates: certificates.current,
            trustedUntilMs: (chain) =>
              revoked.hasLeaf(chain[0]) ? null : certificates.current().roots.trustedUntilMs(chain),
            isRevoked: (leaf) => revoked.hasLeaf(leaf),
            listener,
            reclaimMemory,
            watchesPorts,
          },
          settings.transport,
        ),
      ),
    sign: identity.sign,
    verifySignature: createSignatureVerifier(),
    verifyCredential: (credential, wallMs) => {
      const { roots, isShared, credential: own, notAfterMs } = certificates.current();
      // The own credential names only this node, and never expires for this node (PROTOCOL 5.7).
      const atMs = equalBytes(credential, own) ? Math.min(wallMs, notAfterMs) : wallMs;
      const context = { roots, cluster, clusterTag, acceptsShared: isShared, wallMs: atMs };
      const verdict = verifyCredential(credential, context);
      return verdict.ok ? verdict : { ...verdict, claimed: claimedFactsOf(credential) };
    },
  };
}

/**
 * Returns a function that throws if the QUIC library refuses the certificates. Without that library, the function accepts all.
 * @param onFallback called if gossip will use TCP because the library cannot be loaded
 * @throws StartError if the settings demand QUIC, and the library cannot be loaded
 */
export function loadCertificateCheck(
  transport: NetworkSettings['transport'],
  onFallback: (reason: string) => void,
): Promise<(certificates: TlsCertificates) => void> {
  return loadQuicCertificateCheck().catch((error: Error) => {
    if (transport === 'quic') throw new StartError(error.message);
    if (transport === 'auto') onFallback(error.message);
    return () => undefined;
  });
}
