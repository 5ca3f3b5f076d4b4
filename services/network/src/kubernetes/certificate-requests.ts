/** The CertificateRequests of cert-manager in one namespace. Every method rejects with an ApiServerError. */
import type { DatedRequest } from '../certificates/request/abandoned-requests.ts';
import { type KubernetesClient, throwApiServerError } from './client.ts';
import { type CertificateRequestObject, requestStateOf } from './request-state.ts';

const type = { apiVersion: 'cert-manager.io/v1', kind: 'CertificateRequest' };

export function certificateRequests({ objects }: KubernetesClient, namespace: string) {
  const describe = async (label: string): Promise<DatedRequest[]> => {
    const { items } = await objects
      .list(type.apiVersion, type.kind, namespace, undefined, undefined, undefined, undefined, label)
      .catch(throwApiServerError);
    return items.map((item) => {
      const state = requestStateOf(item as CertificateRequestObject);
      const times = [
        item.metadata?.creationTimestamp,
        ...state.conditions.map((condition) => condition.lastTransitionTime),
      ];
      const changedAtMs = Math.max(...times.map((time) => new Date(time ?? 0).getTime()));
      return { ...state, name: item.metadata?.name ?? '', changedAtMs };
    });
  };
  return {
    create: async (manifest: object) => {
      await objects.create(manifest).catch(throwApiServerError);
    },
    get: async (name: string) => {
      const request = await objects.read({ ...type, metadata: { namespace, name } }).catch(throwApiServerError);
      return requestStateOf(request as CertificateRequestObject);
    },
    /** Names of the requests with this label. */
    list: async (label: string) => (await describe(label)).map(({ name }) => name),
    describe,
    delete: async (name: string) => {
      await objects.delete({ ...type, metadata: { namespace, name } }).catch(throwApiServerError);
    },
  };
}
