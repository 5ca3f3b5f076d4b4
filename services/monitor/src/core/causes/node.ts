/**
 * Makes one outage one incident, with its cause first.
 *
 * Each finding is about a subject, such as a port, a machine or a check (subject.ts). Features say what each subject needs:
 * a check needs its port, a port needs its unit and its machine, and a machine needs its zone. The policy can declare
 * further edges with `needs`. A fault explains the findings above it that have not worked since it began, unless
 * objections.ts rules it out. The deepest such fault is the cause of their incident (grouping.ts):
 *
 *     db-1: port 6379 (redis) has stopped listening, since 05:40 UTC
 *     Affected: checkout, shop, app on 2 machines
 *
 * The node calls the grouping itself. This feature adds the declared edges and the faults of most machines, and serves the
 * graph.
 */
import type { Feature } from '../feature/feature.ts';
import type { NoSettings } from '@starling/telemetry/feature';
import type { Needs } from '../feature/needs.ts';
import { finderViewOf } from '../findings/finder.ts';
import { findNode } from '@starling/telemetry/records';
import { declaredPart } from './declared.ts';
import { withCommonFaults } from './everywhere.ts';
import { listGraph } from './listing.ts';

export const graphFeature: Feature<NoSettings, Needs<'policy' | 'findings' | 'graph'>> = {
  start: ({ policy, network, findings, graph }) => ({
    graph: (view) => declaredPart(policy() ?? { checks: [], jobs: [] }, view),
    review: withCommonFaults,
    handlers: {
      getGraph: ({ query: { node } }) => {
        const view = finderViewOf({ asOf: network.asOf(), nodes: network.statuses() });
        return listGraph(graph(), findings(), view, node === undefined ? undefined : findNode(view.nodes, node).id);
      },
    },
  }),
};
