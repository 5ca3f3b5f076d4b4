/** Gets the certificates of the node, from files or from cert-manager. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { OwnNode } from '@starling/telemetry/feature';
import { type CertificateSource, loadCertificateCheck } from '@starling/network';
import {
  certificateFile,
  openCertificateSource,
  submitRequest,
  sweepAbandonedRequests,
} from '../certificates/certificates.ts';
import type { NodeResources } from './resources.ts';

export interface OpenCertificates extends CertificateSource {
  readonly renewalObstacle: NonNullable<OwnNode['renewalObstacle']>;
}

/** `onWaiting` gets the reason why a request for a certificate waits, and null when it no longer does. */
export async function openCertificates(
  base: NodeResources,
  onWaiting: (reason: string | null) => void,
): Promise<OpenCertificates> {
  const { settings, identity, log, stopping, kubernetesApi, random } = base;
  const checkQuicCertificates = await loadCertificateCheck(settings.transport, (reason) =>
    log.info({ reason }, 'Gossip uses TCP, because QUIC is not available'),
  );
  const { certificates } = settings;
  const hasAnchors = certificates.source === 'request' && certificates.anchors.length > 0;
  const pause = (ms: number): Promise<void> => sleep(ms, undefined, { signal: stopping, ref: false });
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
        sleep: pause,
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
  if (certificates.source === 'request' && kubernetesApi !== null)
    sweepAbandonedRequests({
      requests: kubernetesApi.certificateRequests(certificates.namespace),
      sleep: pause,
      wallMs: () => base.clock.now().wallMs,
      onError: (err) => log.info({ err }, 'The abandoned certificate requests of programs stay for another hour'),
    }).catch(() => undefined);
  return { ...source, renewalObstacle: () => obstacle };
}
