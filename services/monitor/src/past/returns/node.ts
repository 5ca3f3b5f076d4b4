/**
 * Lets every node tell the same past, although each node was away at some time.
 *
 * What a node restores from its disk is a memory, and says nothing about the time since. So after a restart or a long stall,
 * the node counts as catching up, and evaluates nothing until it has asked its peers (return-watch.ts). It takes from them the
 * incidents and the ends that it has missed, including its own outage (reconcile.ts), and the recent values of the
 * other machines (machines.ts). An end that no peer has seen keeps the outcome `unknown`.
 * A new node gets its past in the same way, so that the incidents outlast every machine.
 *
 * For example, the shop fails at 14:00:00, web-1 crashes at 14:00:30, and the shop recovers at 14:00:39. When web-1 returns at
 * 14:02, its log gets the end at 14:00:39, and the incident "web-1 is missing".
 */
import { limits } from '@starling/gossip';
import type { NoSettings } from '@starling/telemetry/feature';
import type { Provider } from '../../core/feature/feature.ts';
import type { Needs } from '../../core/feature/needs.ts';
import type { OwnAbsence } from '../../core/incidents/own-absence.ts';
import { keepFormerNodes, shareRecentValues } from './machines.ts';
import { reconcile } from './reconcile.ts';
import { ReturnWatch } from './return-watch.ts';
import { entriesOf, incidentsCopy, summariesOf } from './summaries.ts';

interface OwnNeeds
  extends
    Needs<'handOver' | 'askPeersAgain' | 'networkPast'>,
    Needs<'loggedIncidents' | 'adoptIncidents' | 'holdFindings'> {
  readonly onStall: (stall: OwnAbsence) => void;
}

interface Offers {
  /** Returns the Unix time at which the peers last heard the previous run of this node, if they have said so. */
  readonly lastHeardMs: () => number | undefined;
}

export const returnsFeature: Provider<NoSettings, OwnNeeds, Offers> = {
  fallbacks: { lastHeardMs: () => undefined },
  start: async (context) => {
    const { self, clock, scheduler, network, loggedIncidents, adoptIncidents } = context;
    const errorMs = (): number => clock.errorMs?.() ?? 0;
    const lastLoggedMs = loggedIncidents().reduce((latestMs, { lastMs }) => Math.max(latestMs, lastMs), 0);
    const watch = new ReturnWatch(clock.now(), self.isFirstRun === true ? null : lastLoggedMs, (stall) => {
      context.onStall(stall);
      context.askPeersAgain();
    });
    const release = context.holdFindings(() => {
      const since = watch.waitingSince(clock.now());
      // A node that remembers no other node has nobody to wait for.
      return network.nodeCount() > 1 ? since : null;
    });
    scheduler.every(limits.tickMs, () => void watch.waitingSince(clock.now()));
    context.handOver(incidentsCopy, {
      current: () => ({
        presentSinceMs: Math.max(0, Math.round(watch.lastReturn.absence.untilMs - errorMs())),
        summaries: summariesOf(loggedIncidents(), clock.now().wallMs, errorMs()),
      }),
      adopt: (copies) => {
        const peers = copies.map(({ presentSinceMs, summaries }) => ({
          presentSinceMs: presentSinceMs + errorMs(),
          entries: entriesOf(summaries, clock.now().wallMs, errorMs()),
        }));
        adoptIncidents(reconcile(loggedIncidents(), peers, watch.lastReturn));
      },
      onAsked: () => {
        watch.onAsked();
        release();
      },
    });
    const lastHeardMs = shareRecentValues(context, () => watch.lastReturn);
    await keepFormerNodes(context);
    return {
      offers: { lastHeardMs },
      stop: () => context.networkPast.onStop(clock.now()),
      onEvent: (event, now) => {
        if (event.type === 'peer-up') watch.onPeerUp(event.connection, now);
        if (event.type === 'peer-down') watch.onPeerDown(event.connection, now);
      },
    };
  },
};
