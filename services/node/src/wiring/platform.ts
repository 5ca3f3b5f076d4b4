/** The parts of a node that open sockets or read certificates. The virtual fleet (test/fleet) replaces these parts. */
import type { ProbeResult, ProbeType } from '@starling/features/node';
import { type Address, equalBytes } from '@starling/gossip';
import { openMetricsPort } from '@starling/runtime/http';
import {
  createSignatureVerifier,
  type DriverOptions,
  openTransport,
  probe,
  type ProbeOptions,
  type RevocationFilter,
} from '@starling/network';
import { startApi } from '../api/api.js';
import { type CertificateSource, clusterTagOf, verifyCredential } from '../certificates/certificates.js';
import { withListenErrors } from '../errors.js';
import { watchRetirementRequest } from '../retirement.js';
import type { NodeResources } from './resources.js';
import { openCertificates } from './certificates.js';

/** The parts of the driver that need the key of the node or its certificates. */
export type SecuredParts = Pick<DriverOptions, 'openTransport' | 'sign' | 'verifySignature' | 'verifyCredential'>;

export interface Platform {
  readonly openMetricsPort: typeof openMetricsPort;
  readonly openCertificates: typeof openCertificates;
  readonly securedParts: (
    base: NodeResources,
    certificates: CertificateSource,
    revoked: RevocationFilter,
  ) => SecuredParts;
  readonly probePath: (address: Address, type: ProbeType, options: ProbeOptions) => Promise<ProbeResult>;
  readonly startApi: typeof startApi;
  readonly watchRetirementRequest: typeof watchRetirementRequest;
}

export const systemPlatform: Platform = {
  openMetricsPort,
  openCertificates,
  securedParts,
  probePath: probe,
  startApi,
  watchRetirementRequest,
};

function securedParts(
  { settings, identity }: NodeResources,
  certificates: CertificateSource,
  revoked: RevocationFilter,
): SecuredParts {
  const { cluster, listen } = settings;
  const clusterTag = clusterTagOf(cluster);
  return {
    openTransport: (listener) =>
      withListenErrors('STARLING_LISTEN', listen, () =>
        openTransport(
          {
            ...listen,
            cluster,
            certificates: certificates.current,
            trustedUntilMs: (chain) =>
              revoked.hasLeaf(chain[0]) ? null : certificates.current().roots.trustedUntilMs(chain),
            isRevoked: (leaf) => revoked.hasLeaf(leaf),
            listener,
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
      return verifyCredential(credential, { roots, cluster, clusterTag, acceptsShared: isShared, wallMs: atMs });
    },
  };
}
