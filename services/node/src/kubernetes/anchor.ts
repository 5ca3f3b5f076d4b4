/** The Secrets that tell pods the root of the private authority. cert-manager does not replace them when the root changes. */
import type { V1Secret } from '@kubernetes/client-node';
import { StartError } from '@starling/network';
import { ApiServerError, type KubernetesClient, throwApiServerError } from '@starling/network/kubernetes';

/**
 * Returns a function that deletes the Secrets if their root is out of date: cert-manager then issues them again at once. The first
 * one has the root as `ca.crt`; the others have certificates that the root signed.
 */
export function anchorReplacer(
  { objects }: KubernetesClient,
  { namespace, anchors }: { readonly namespace: string; readonly anchors: readonly string[] },
) {
  const specOf = (name: string) => ({ apiVersion: 'v1', kind: 'Secret', metadata: { namespace, name } });
  const remove = (name: string, preconditions: { readonly resourceVersion?: string } = {}) =>
    objects
      .delete(specOf(name), undefined, undefined, undefined, undefined, undefined, { preconditions })
      .catch(throwApiServerError);
  const [anchor = '', ...others] = anchors;
  /** `isCurrent` tells whether this root signed what the issuer signs now. */
  return async (isCurrent: (rootPem: string) => boolean): Promise<void> => {
    try {
      const { metadata, data }: V1Secret = await objects.read(specOf(anchor)).catch(throwApiServerError);
      const resourceVersion = metadata?.resourceVersion;
      if (isCurrent(Buffer.from(data?.['ca.crt'] ?? '', 'base64').toString())) return;
      // Another node may have been faster.
      await remove(anchor, resourceVersion === undefined ? {} : { resourceVersion }).catch(unless(404, 409));
      for (const secret of others) await remove(secret).catch(unless(404));
    } catch (error) {
      throw new StartError(
        `The issuer has a new root, but this node cannot replace the Secrets under the old one: ${(error as Error).message}. Replace them: kubectl --namespace ${namespace} delete secret ${anchors.join(' ')}`,
      );
    }
  };
}

function unless(...statuses: readonly number[]): (error: unknown) => void {
  return (error) => {
    if (!(error instanceof ApiServerError && statuses.includes(error.status))) throw error;
  };
}
