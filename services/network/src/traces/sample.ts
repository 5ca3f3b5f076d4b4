/** Limits the traffic of a trace, whatever the size of the network is. */
import { type NodeId, traceNumbers } from '@starling/gossip/format';

/** In a larger network, about this many nodes report. */
export const maxReporters = 50;
const minIntervalMs = 5_000;
/** The reports may have to be broadcast, so each reporter lengthens the pause between two traces by this time. */
const pausePerReporterMs = 400;

/** Returns true if a node reports in a trace. Node ids and the numbers of traces are random, so the sample is random too. */
export function isReporter(node: NodeId, trace: number, nodeCount: number): boolean {
  const position = (Number.parseInt(node.slice(0, 6), 16) + trace) % traceNumbers;
  return position < (traceNumbers * maxReporters) / nodeCount;
}

export function traceIntervalMs(nodeCount: number): number {
  return Math.max(minIntervalMs, pausePerReporterMs * Math.min(nodeCount, maxReporters));
}
