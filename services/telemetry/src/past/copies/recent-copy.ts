/**
 * What a node hands to a peer that was away: the main metrics of the last 15 minutes, which the published histories get
 * only minutes later, and when it last heard each node that has restarted since. All times are by the clocks of most nodes.
 */
import { mainMetrics } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import { type StateDeclaration, stored } from '../../feature/state.ts';
import type { TimeRange } from '../../view/network-reader.ts';
import { recentSampleLimits } from './recent-samples.ts';
import type { PastValues } from './resample.ts';

export interface RecentCopy {
  readonly fromMs: number;
  readonly stepMs: number;
  /** The mean of each step, by node and metric. */
  readonly means: Readonly<Record<NodeId, Readonly<Record<string, readonly (number | null)[]>>>>;
  readonly lastHeardMs: Readonly<Record<NodeId, number>>;
}

const finestStepMs = 5_000;
/** The step grows by `finestStepMs` for each this many nodes, which bounds the size of a copy. */
const nodesPerStep = 25;
/** A copy with longer steps would be no finer than the published histories. */
const maxStepMs = 30_000;
const maxSteps = recentSampleLimits.ageMs / finestStepMs;

/** No file has this state, so this declaration gives only the form in which the state is handed on. */
export const recentCopy: StateDeclaration<RecentCopy> = {
  content: 'recent values',
  name: 'recent-values',
  maxBytes: 2 ** 20,
  schema: stored.object({
    fromMs: stored.time,
    stepMs: { type: 'integer', minimum: finestStepMs, maximum: maxStepMs },
    means: stored.map(stored.map({ type: 'array', items: { type: ['number', 'null'] }, maxItems: maxSteps })),
    lastHeardMs: stored.map(stored.time),
  }),
};

/**
 * Returns the steps of a copy, whose borders are the same on all nodes. A large network has no steps.
 * @param knownMs for how long this node can have values
 */
export function rangeOfCopy(nowMs: number, knownMs: number, nodeCount: number): TimeRange {
  const wantedMs = finestStepMs * Math.max(1, Math.ceil(nodeCount / nodesPerStep));
  const stepMs = Math.min(maxStepMs, wantedMs);
  const steps = wantedMs > maxStepMs ? 0 : Math.floor(Math.min(knownMs, recentSampleLimits.ageMs) / stepMs);
  return { fromMs: Math.max(0, (Math.floor(nowMs / stepMs) - steps) * stepMs), stepMs, steps };
}

/**
 * Returns the median of the copies for each step of a node's main metrics.
 * @param errorMs how far the clock of this node is ahead of most clocks
 */
export function valuesInCopies(copies: readonly RecentCopy[], node: NodeId, errorMs: number): Map<string, PastValues> {
  // The copy that reaches furthest back gives the steps.
  const { fromMs = 0, stepMs = finestStepMs } = [...copies].sort((a, b) => a.fromMs - b.fromMs)[0] ?? {};
  const values = new Map<string, PastValues>();
  for (const metric of mainMetrics) {
    const lists = copies.flatMap((copy) => {
      const means = copy.stepMs === stepMs ? copy.means[node]?.[metric] : undefined;
      return means === undefined ? [] : { means, shift: Math.round((fromMs - copy.fromMs) / stepMs) };
    });
    const length = Math.min(2 * maxSteps, Math.max(0, ...lists.map(({ means, shift }) => means.length - shift)));
    const medians = Array.from({ length }, (_, step) =>
      upperMedianOf(lists.flatMap(({ means, shift }) => means[step + shift] ?? [])),
    );
    if (length > 0) values.set(metric, { endMs: fromMs + length * stepMs + errorMs, stepMs, means: medians });
  }
  return values;
}

/** Returns when the peers last heard a node before its restart. */
export function lastHeardIn(copies: readonly RecentCopy[], node: NodeId): number | undefined {
  return upperMedianOf(copies.flatMap(({ lastHeardMs }) => lastHeardMs[node] ?? []));
}

function upperMedianOf(values: number[]): number | undefined {
  return values.sort((a, b) => a - b)[values.length >> 1];
}
