/** Verifies the newest record of the selected node in the browser: at once, on demand, and again as newer records arrive. */
import { computed, onScopeDispose, shallowRef, watch, type ComputedRef } from 'vue';
import type { Verification } from '@starling/verification';
import { GatewayApiError, fetchRecord, fetchTrust } from '../api/rest.js';
import { pageTimeMs } from './clock.js';
import { useNetwork } from './network.js';
import type { NodeDetails } from './node-detail.js';
import { usePage } from './page.js';

export interface CheckedNode extends Omit<Verification, 'verdict'> {
  readonly verdict: Verification['verdict'] | 'checking';
  /** Page clock, milliseconds; null while there is no result. */
  readonly checkedMs: number | null;
}

/** The node may publish between the requests for its values and its record. How often to request both again. */
const maxAttempts = 3;
/** Minimum time between two checks, milliseconds. */
const recheckMs = 10_000;
const noResult = { checks: [], rootFingerprint: null, newest: null, checkedMs: null } as const;
const checking: CheckedNode = { ...noResult, verdict: 'checking' };
const unavailable = (text: string): CheckedNode => ({
  ...noResult,
  verdict: 'unavailable',
  checks: [{ title: 'Record', outcome: 'skipped', text }],
});
const past = unavailable('Past records cannot be verified. Return to live to verify the newest one.');

/** Verifies the values that `detail` shows. */
export function useVerification(
  nodeId: string,
  { detail, refresh }: Pick<NodeDetails, 'detail' | 'refresh'>,
): { checked: ComputedRef<CheckedNode>; checkAgain: () => void } {
  const network = useNetwork();
  const page = usePage();
  const result = shallowRef<CheckedNode>(checking);
  let run = 0;
  let finishedRun = 0;

  const check = async (attempt = 1): Promise<Verification> => {
    const [{ checkRecord }, record, { node, metrics }, trust] = await Promise.all([
      import('@starling/verification'),
      fetchRecord(nodeId, page.from),
      refresh(),
      fetchTrust(),
    ]);
    const newest = record.bundles[0];
    const isSame = newest?.sequence === node.sequence && newest.incarnation === node.incarnation;
    if (!isSame && attempt < maxAttempts) return check(attempt + 1);
    const cluster = network.newest.value?.cluster ?? record.cluster;
    const verification = await checkRecord({
      nodeId,
      cluster,
      record,
      trust,
      shown: [node],
      metrics,
      nowMs: Date.now(),
    });
    // A live sample can overtake an older record, so two answers with the same sequence may still differ by that record.
    return attempt < maxAttempts && verification.differsOnlyInShown ? check(attempt + 1) : verification;
  };

  const start = async () => {
    const current = ++run;
    const verification = await check().catch((error: unknown) =>
      unavailable(
        error instanceof GatewayApiError
          ? error.message
          : 'The verification code could not be loaded. Reload the page.',
      ),
    );
    if (current !== run) return;
    result.value = { ...verification, checkedMs: pageTimeMs() };
    finishedRun = current;
  };

  const checkAgain = () => {
    result.value = checking;
    void start();
  };

  /** A failed check is not repeated automatically: a later success must not hide it. */
  const isDue = (nowMs: number): boolean => {
    if (document.hidden) return false;
    const { verdict, newest, checkedMs } = result.value;
    if (finishedRun !== run || checkedMs === null || nowMs - checkedMs < recheckMs || verdict === 'refused')
      return false;
    if (page.pastMs !== null || network.status.value.state !== 'live') return false;
    if (verdict === 'unavailable') return true;
    const shown = detail.value?.node;
    return shown !== undefined && (shown.sequence !== newest?.sequence || shown.incarnation !== newest.incarnation);
  };

  watch([() => page.from, () => network.newest.value?.nodes.get(nodeId)?.node.incarnation], checkAgain, {
    immediate: true,
  });
  watch(network.nowMs, (nowMs) => isDue(nowMs) && void start());
  onScopeDispose(() => run++);
  return { checked: computed(() => (page.pastMs === null ? result.value : past)), checkAgain };
}
