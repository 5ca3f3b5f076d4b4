/** Finds out whether cert-manager keeps another pod from starting. A pod without a certificate cannot say so by gossip. */
import { certificateRequests, type KubernetesClient, toApiServerError } from '@starling/network/kubernetes';

/** The label that a node gives to its CertificateRequests. */
const podLabel = 'starling-pod-uid';

/** @throws ApiServerError */
export async function awaitsCertManager(client: KubernetesClient, namespace: string, podUid: string): Promise<boolean> {
  const requests = certificateRequests(client, namespace);
  const [name] = await requests.list(`${podLabel}=${podUid}`);
  if (name !== undefined) return (await requests.get(name)).certificatePem === null;
  // While cert-manager's webhook is down, the pod cannot even create its request. A dry run meets the same error.
  const metadata = { namespace, name: 'starling-webhook-check' };
  try {
    await client.objects.create(
      { apiVersion: 'cert-manager.io/v1', kind: 'CertificateRequest', metadata },
      undefined,
      'All',
    );
    return false;
  } catch (error) {
    return toApiServerError(error).isOfCertManager;
  }
}
