/** What compose.ts needs of certificates/. */
import { isProgramCertificate } from '@starling/gossip';
import { CertificateError, readRoots } from '@starling/runtime/certificates';
import {
  type CertificateSource,
  openFilesSource,
  openRequestSource,
  type RequestSourceOptions,
  type SourceOptions,
  StartError,
} from '@starling/network';
import type { Settings } from '../own-settings.ts';

export { certificateFile, submitRequest, sweepAbandonedRequests } from '@starling/network';

/** Opens the source that the settings name. @throws StartError */
export async function openCertificateSource(
  { certificates, trustDir, cluster }: Settings,
  options: Pick<SourceOptions, 'nodeId' | 'checkQuicCertificates'> &
    Pick<RequestSourceOptions, 'random' | 'submit' | 'signal' | 'replaceAnchor' | 'file'>,
): Promise<CertificateSource> {
  const common = { ...options, trustDir, cluster, wallMs: Date.now };
  try {
    const source =
      certificates.source === 'files'
        ? await openFilesSource({ ...common, certificateDir: certificates.directory })
        : await openRequestSource({ ...common, request: () => certificates, readRoots: () => readRoots(trustDir) });
    const { uri } = source.current();
    if (isProgramCertificate({ cluster, uri }))
      throw new StartError(`The certificate ${uri} is for a program. A node needs spiffe://${cluster}/leaf/<name>.`);
    return source;
  } catch (error) {
    throw error instanceof CertificateError ? new StartError(error.message) : error;
  }
}
