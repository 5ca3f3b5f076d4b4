/** Starves the node of a machine, as an overbooked hypervisor does. The services of the machine keep running. */
import { seededRandom } from '@starling/gossip';
import type { Machine } from './machine.js';

interface Starvation {
  /** Lets the stalls grow over half a minute. */
  readonly isGradual?: boolean;
  /** The longest stall. The shortest stall is a tenth as long. */
  readonly longestMs?: number;
  readonly seed?: number;
}

/** Stalls the node, by default for 2 to 20 s at a time, with 1 to 4 s between. Returns a function that ends the stalls. */
export function starve(machine: Machine, { isGradual = false, longestMs = 20_000, seed }: Starvation = {}): () => void {
  const random = seededRandom(seed ?? Math.floor(2 ** 32 * machine.network.random()));
  const between = (minMs: number, maxMs: number): number => Math.round(minMs + (maxMs - minMs) * random());
  const firstStallsMs = isGradual ? [4_500, 4_500, 7_000, 10_000] : [];
  const stall = (): void => {
    const durationMs = firstStallsMs.shift() ?? between(longestMs / 10, longestMs);
    machine.node.pause(durationMs);
    next = machine.timeline.after(durationMs + between(1_000, 4_000), stall);
  };
  let next = machine.timeline.after(between(0, 4_000), stall);
  return () => next.cancel();
}
