/** The parts of a node that open sockets or read certificates. The virtual fleet (test/fleet) replaces these parts. */
import {
  type CertificateSource,
  type RevocationFilter,
  type SecuredParts,
  securedParts,
  watchRetirementRequest,
} from '@starling/network';
import { openMetricsPort } from '@starling/http';
import { startApi } from '../api/api.ts';
import type { NodeResources } from './resources.ts';
import { openCertificates } from './certificates.ts';

export interface Platform {
  readonly openMetricsPort: typeof openMetricsPort;
  readonly openCertificates: typeof openCertificates;
  readonly securedParts: (
    base: NodeResources,
    certificates: CertificateSource,
    revoked: RevocationFilter,
  ) => SecuredParts;
  readonly startApi: typeof startApi;
  readonly watchRetirementRequest: typeof watchRetirementRequest;
}

export const systemPlatform: Platform = {
  openMetricsPort,
  openCertificates,
  securedParts,
  startApi,
  watchRetirementRequest,
};
