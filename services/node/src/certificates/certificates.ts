/** What compose.ts needs of certificates/. */
import { CertificateError } from '@starling/runtime/certificates';
import {
  type CertificateSource,
  openFilesSource,
  openRequestSource,
  type RequestSourceOptions,
  type SourceOptions,
  StartError,
} from '@starling/network';
import type { Settings } from '../own-settings.js';

export { certificateFile, submitRequest } from '@starling/network';

/** Opens the source that the settings name. @throws StartError */
export async function openCertificateSource(
  { certificates, trustDir, cluster }: Settings,
  options: Pick<SourceOptions, 'nodeId' | 'checkQuicCertificates'> &
    Pick<RequestSourceOptions, 'random' | 'submit' | 'signal' | 'replaceAnchor' | 'file'>,
): Promise<CertificateSource> {
  const common = { ...options, trustDir, cluster, wallMs: Date.now };
  try {
    return certificates.source === 'files'
      ? await openFilesSource({ ...common, certificateDir: certificates.directory })
      : await openRequestSource({ ...common, request: certificates });
  } catch (error) {
    throw error instanceof CertificateError ? new StartError(error.message) : error;
  }
}
