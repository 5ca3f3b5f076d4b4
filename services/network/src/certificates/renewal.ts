/**
 * Refreshes the certificates of the node at intervals and reports changes. An error leaves the last good ones in use.
 * certificate-source.ts reads files that another program renews; request-source.ts requests a new leaf from cert-manager.
 */
import type { TrustedRoots } from '@starling/runtime/certificates';
import type { Scheduler } from '@starling/runtime';
import type { NetworkLog } from '../log.ts';
import type { CertificateSource, NodeCertificates, RefreshResult } from './certificate-source.ts';

export interface RenewalOptions {
  readonly source: Pick<CertificateSource, 'current' | 'refresh' | 'onOutdated'>;
  readonly log: NetworkLog;
  readonly scheduler: Scheduler;
  readonly isIdle?: () => boolean;
  readonly onLeafRenewed: (certificates: NodeCertificates) => void;
  readonly onTrustChanged: (roots: TrustedRoots) => void;
}

const intervalsMs = { awake: 10_000, quiet: 30_000 } as const;
/**
 * A certificate is renewed with about a quarter of its life left. A certificate that lives only for minutes is refreshed
 * this often in its life, so that the wait for the next refresh does not use up that time.
 */
const minRefreshesPerLife = 30;
const minIntervalMs = 1_000;

/** Returns a function that stops it. */
export function startRenewal({
  source,
  log,
  scheduler,
  isIdle,
  onLeafRenewed,
  onTrustChanged,
}: RenewalOptions): () => void {
  let stopped = false;
  let lastError = '';
  const onRefreshed = (result: RefreshResult) => {
    const { notAfterMs, roots } = source.current();
    const notAfter = new Date(notAfterMs).toISOString();
    // Compared without digits: some messages contain the present time.
    const error = result.type === 'failed' ? result.error.message.replaceAll(/\d/g, '') : '';
    if (result.type === 'failed' && error !== lastError)
      log.warn({ notAfter }, `Certificate refresh failed; the current ones stay in use: ${result.error.message}`);
    lastError = error;
    if (result.type !== 'changed') return;
    const { leafRenewed, trustChanged } = result;
    log.info({ leafRenewed, trustChanged, notAfter }, 'The certificates changed');
    // Trust first: the new leaf may be of a new authority.
    if (trustChanged) onTrustChanged(roots);
    if (leafRenewed) onLeafRenewed(source.current());
  };
  const refresh = async () => {
    try {
      const result = await source.refresh();
      if (!stopped) onRefreshed(result);
    } catch (error) {
      // A certificate that cannot be used must not end a node that runs.
      log.error({ err: error }, 'The new certificates could not be applied everywhere; restart this node');
    }
  };
  const intervalMs = (): number => {
    const { notBeforeMs, notAfterMs } = source.current();
    const longestMs = Math.max(minIntervalMs, Math.floor((notAfterMs - notBeforeMs) / minRefreshesPerLife));
    return Math.min(longestMs, isIdle?.() === true ? intervalsMs.quiet : intervalsMs.awake);
  };
  let running: Promise<void> | null = null;
  const refreshInTurn = async (): Promise<void> => {
    while (running !== null) await running;
    if (stopped) return;
    running = refresh();
    await running;
    running = null;
  };
  const refreshes = scheduler.every(intervalMs, refreshInTurn);
  source.onOutdated?.(() => void refreshInTurn());
  return () => {
    stopped = true;
    refreshes.cancel();
  };
}
