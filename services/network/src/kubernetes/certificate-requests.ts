/** The CertificateRequests of cert-manager in one namespace. Every method rejects with an ApiServerError. */
import { type KubernetesClient, throwApiServerError } from './client.ts';
import { type CertificateRequestObject, requestStateOf } from './request-state.ts';

const type = { apiVersion: 'cert-manager.io/v1', kind: 'CertificateRequest' };

export function certificateRequests({ objects }: KubernetesClient, namespace: string) {
  return {
    create: async (manifest: object) => {
      await objects.create(manifest).catch(throwApiServerError);
    },
    get: async (name: string) => {
      const request = await objects.read({ ...type, metadata: { namespace, name } }).catch(throwApiServerError);
      return requestStateOf(request as CertificateRequestObject);
    },
    /** Names of the requests with this label. */
    list: async (label: string) => {
      const { items } = await objects
        .list(type.apiVersion, type.kind, namespace, undefined, undefined, undefined, undefined, label)
        .catch(throwApiServerError);
      return items.flatMap(({ metadata }) => metadata?.name ?? []);
    },
    delete: async (name: string) => {
      await objects.delete({ ...type, metadata: { namespace, name } }).catch(throwApiServerError);
    },
  };
}
