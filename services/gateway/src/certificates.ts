/** The certificates of the gateway: read from files, and read again while it runs. */
import {
  type CertificatePaths,
  type Certificates,
  checkCertificates,
  readCertificateFiles,
  RecentRoots,
} from '@starling/runtime/certificates';
import { gatewayLimits } from './gateway-limits.ts';
import { pollFile, type PollFileOptions } from './poll-file.ts';

export interface GatewayCertificatePaths extends CertificatePaths {
  readonly cluster: string;
}

/** Accepts an expired certificate, since a new one may follow. @throws CertificateError */
export async function readCertificates(
  { cluster, ...paths }: GatewayCertificatePaths,
  recentRoots = new RecentRoots(Date.now),
): Promise<Certificates> {
  const { leaf, roots } = await readCertificateFiles(paths);
  return checkCertificates(leaf, recentRoots.extend(roots), { cluster, nodeId: null });
}

export interface CertificateWatchOptions extends Pick<
  PollFileOptions<Certificates>,
  'current' | 'onChanged' | 'onError'
> {
  readonly places: GatewayCertificatePaths;
  readonly intervalMs?: number;
}

/** Returns a function that stops it. */
export function watchCertificates({
  places,
  intervalMs = gatewayLimits.certificateIntervalMs,
  ...watch
}: CertificateWatchOptions): () => void {
  const recentRoots = new RecentRoots(Date.now);
  recentRoots.extend(watch.current.roots);
  return pollFile({
    ...watch,
    intervalMs,
    read: () => readCertificates(places, recentRoots),
    isSame: (found, latest) =>
      found.chainPem === latest.chainPem && found.keyPem === latest.keyPem && found.rootsPem === latest.rootsPem,
  });
}
