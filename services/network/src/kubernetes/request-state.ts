/** Reads a CertificateRequest of cert-manager, whichever client has fetched it. */
import type { RequestCondition, RequestState } from '../certificates/request/submission.ts';

/** The fields that are used. */
export interface CertificateRequestObject {
  readonly status?: {
    readonly conditions?: readonly RequestCondition[];
    /** Base64 of PEM. */
    readonly certificate?: string;
  };
}

export function requestStateOf({
  status: { conditions = [], certificate } = {},
}: CertificateRequestObject): RequestState {
  return {
    conditions,
    certificatePem: certificate === undefined ? null : Buffer.from(certificate, 'base64').toString(),
  };
}
