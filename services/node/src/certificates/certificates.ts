/** What compose.ts needs of certificates/. */
import { CertificateError } from '@starling/runtime/certificates';
import { type CertificateSource, openFilesSource, type SourceOptions, StartError } from '@starling/network';
import type { Settings } from '../own-settings.js';
import { openRequestSource, type RequestSourceOptions } from './request-source.js';

export { certificateFile } from './saved-certificate.js';
export { submitRequest } from './request/submission.js';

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
