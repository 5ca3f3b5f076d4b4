/** The CertificateRequests of cert-manager in one namespace. Every method rejects with an ApiServerError. */
import type { KubernetesObject, V1Condition } from '@kubernetes/client-node';
import { type KubernetesClient, throwApiServerError } from './client.ts';

/** The fields that are used. */
interface CertificateRequest extends KubernetesObject {
  readonly status?: {
    readonly conditions?: readonly V1Condition[];
    readonly certificate?: string;
  };
}

const type = { apiVersion: 'cert-manager.io/v1', kind: 'CertificateRequest' };

export function certificateRequests({ objects }: KubernetesClient, namespace: string) {
  return {
    create: async (manifest: object) => {
      await objects.create(manifest).catch(throwApiServerError);
    },
    get: async (name: string) => {
      const request = await objects.read({ ...type, metadata: { namespace, name } }).catch(throwApiServerError);
      const { conditions = [], certificate } = (request as CertificateRequest).status ?? {};
      return {
        conditions,
        certificatePem: certificate === undefined ? null : Buffer.from(certificate, 'base64').toString(),
      };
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
