/** Gets the certificates of the node, and passes renewed ones to the parts that use them. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { OwnNode } from '@starling/features/node';
import { encodeTrust, type Engine, kinds } from '@starling/gossip';
import { type Driver, loadQuicCertificateCheck } from '@starling/network';
import type { Api } from '../api/api.js';
import {
  certificateFile,
  type CertificateSource,
  type NodeCertificates,
  openCertificateSource,
  startRenewal,
  submitRequest,
} from '../certificates/certificates.js';
import { StartError } from '../errors.js';
import type { NodeResources } from './resources.js';

export interface OpenCertificates extends CertificateSource {
  readonly renewalObstacle: NonNullable<OwnNode['renewalObstacle']>;
}

/** `onWaiting` gets the reason why a request for a certificate waits, and null when it no longer does. */
export async function openCertificates(
  base: NodeResources,
  onWaiting: (reason: string | null) => void,
): Promise<OpenCertificates> {
  const { settings, identity, log, stopping, kubernetesApi, random } = base;
  const checkQuicCertificates = await loadQuicCertificateCheck().catch((error: Error) => {
    if (settings.transport === 'quic') throw new StartError(error.message);
    if (settings.transport === 'auto')
      log.info({ reason: error.message }, 'Gossip uses TCP, because QUIC is not available');
    return () => undefined;
  });
  const { certificates } = settings;
  const hasAnchors = certificates.source === 'request' && certificates.anchors.length > 0;
  let obstacle: ReturnType<OpenCertificates['renewalObstacle']> = null;
  const source = await openCertificateSource(settings, {
    nodeId: identity.nodeId,
    random,
    checkQuicCertificates,
    signal: stopping,
    file: base.storage(certificateFile),
    submit: (job) => {
      if (kubernetesApi === null) throw new Error('certificates are requested without the Kubernetes API');
      return submitRequest(job, {
        requests: kubernetesApi.certificateRequests(job.namespace),
        sleep: (ms) => sleep(ms, undefined, { signal: stopping, ref: false }),
        random,
        onWaiting: (reason, waitsFor) => {
          obstacle = waitsFor ?? null;
          onWaiting(reason);
          if (reason !== null) log.warn(`Certificate request pending: ${reason}`);
        },
      });
    },
    ...(hasAnchors && kubernetesApi !== null && { replaceAnchor: kubernetesApi.anchorReplacer(certificates) }),
  });
  return { ...source, renewalObstacle: () => obstacle };
}

interface RenewalDependencies {
  readonly certificates: CertificateSource;
  readonly engine: Engine;
  readonly driver: Driver;
  readonly api: Api;
}

/** Returns a function that stops the renewal. */
export function startCertificateRenewal(
  { log, scheduler }: NodeResources,
  { certificates, engine, driver, api }: RenewalDependencies,
): () => void {
  return startRenewal({
    source: certificates,
    log,
    scheduler,
    isIdle: () => engine.isIdle(),
    onLeafRenewed: ({ credential }) => {
      driver.feed({ type: 'credential-renewed', credential });
      api.reload();
    },
    onTrustChanged: () => {
      driver.feed({ type: 'trust-changed' });
      publishTrust(driver, certificates.current());
      driver.transport?.recheckTrust();
      api.reload();
    },
  });
}

/** Publishes which roots this node trusts, so that the network shows when a new root has reached every node. */
export function publishTrust(driver: Driver, { roots }: NodeCertificates): void {
  driver.feed({
    type: 'records-submitted',
    records: [{ kind: kinds.trust, payload: encodeTrust(roots.fingerprints) }],
  });
}
