/**
 * Answers "is this normal?" with a month and a year of history, without a server.
 *
 * Each node keeps the means and maxima of its main metrics in two ring buffers, as RRDtool does. One has a value every
 * 2 hours for 30 days, and the other a value every day for 366 days. The node saves both to disk and sends them to all
 * other nodes. So a node that joins today can draw the year of a machine that died yesterday. In a network of more than
 * 200 nodes, these copies would take too much memory, so each node then keeps only its own.
 *
 *     starling history db-1 --since 1y --csv
 */
import { limits, type NodeId } from '@starling/gossip';
import type { NoSettings, Provider } from '../../../feature/feature.ts';
import type { Needs } from '../../../feature/needs.ts';
import type { ListOffers } from '../../../feature/feature-list.ts';
import { sitesSource } from '../../series.ts';
import { LongHistory, longHistoryFile } from './long-history.ts';
import { longKinds, type LongSpan, longSpans } from '../../format/long-recap.ts';

const noCustomMetrics: readonly string[] = [];

interface OwnNeeds extends Needs<'storage'> {
  /** Returns the users' metrics that the long history keeps beside the main metrics, if anybody has chosen some. */
  readonly customMetrics?: () => readonly string[] | undefined;
}

export const longHistoryFeature: Provider<NoSettings, OwnNeeds, Required<Pick<ListOffers, 'ownLongHistory'>>> = {
  fallbacks: { ownLongHistory: (span) => ({ endMs: 0, stepMs: longSpans[span].stepMs, series: [] }) },
  start: async (context) => {
    const { self, network, publish, storage, clock } = context;
    const history = await LongHistory.open({
      file: storage(longHistoryFile),
      phase: Number.parseInt(self.id.slice(6, 10), 16) / 0x1_0000,
      nodeCount: () => network.nodeCount(),
      publish,
      clock,
    });

    // This node may be replacing an earlier node with the same name. In that case the earlier node's month-long and
    // year-long history fill the gaps in this node's history. The first run may have reached no peer, so each start
    // searches for the earlier node until this node has two days of history. Wait for month and year separately, since
    // gossip may deliver them at different times.
    const isNew = history.recap('year').series.every(({ means }) => means.length < 2);
    const searchEndMs = clock.now().monotonicMs + limits.retentionMs;
    const awaitedSpans = new Set<LongSpan>(isNew ? ['month', 'year'] : []);
    let predecessor: NodeId | undefined;
    const continuePredecessor = (): void => {
      if (clock.now().monotonicMs > searchEndMs) return awaitedSpans.clear();
      predecessor ??= network.predecessor()?.nodeId;
      for (const span of awaitedSpans) {
        const recap = predecessor === undefined ? undefined : network.record(longKinds[span], predecessor);
        if (recap === undefined) continue;
        awaitedSpans.delete(span);
        history.adopt(span, recap);
      }
    };
    return {
      offers: { ownLongHistory: (span) => history.recap(span) },
      onRecorded: (values) => {
        if (awaitedSpans.size > 0) continuePredecessor();
        const selected = values.filter(({ source }) => source !== sitesSource);
        history.record(selected, context.customMetrics?.() ?? noCustomMetrics);
      },
      stop: () => history.save(),
    };
  },
};
