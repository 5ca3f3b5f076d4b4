/** Starves the node of a machine, as an overbooked hypervisor does. The services of the machine keep running. */
import assert from 'node:assert/strict';
import { seededRandom } from '@starling/gossip';
import type { Fleet } from './fleet.ts';
import type { Machine } from './machine.ts';
import { gossipPort } from './transport.ts';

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

/** The longest time from a fault to the message with its cause while the senders starve (docs/reference/performance.md). */
export const maxMessageDelayMs = 600_000;

interface StalledFault {
  readonly fleet: Fleet;
  readonly warmUp: () => Promise<void>;
  readonly plant: () => unknown;
}

/**
 * Plants a fault while all senders starve. A message must name each cause within the stated time, and no message may be
 * false. The evidence arrives piece by piece, so the cause may come in an update. The overload is a true message too.
 */
export async function expectToldUnderStalls(
  { fleet, warmUp, plant }: StalledFault,
  causes: readonly RegExp[],
): Promise<void> {
  await warmUp();
  for (const machine of fleet.machines.filter(({ spec }) => spec.isSender)) starve(machine, { isGradual: true });
  plant();
  const isNamed = ({ source, flags }: RegExp): boolean => {
    const asCause = new RegExp(
      `(?:^(?:Critical: |Warning: |[123]\\. )?|because )${source.replace(/^\^/, '')}`,
      `${flags}m`,
    );
    return fleet.messages.some(({ text }) => asCause.test(text));
  };
  await fleet.until(() => causes.every(isNamed), maxMessageDelayMs);
  await fleet.run('30s');
  const falseMessages = fleet.messages.filter(({ text }) => isFalse(text, fleet));
  assert.deepEqual(falseMessages, [], fleet.describe());
}

/** The fault and the stalls still last, the stalls harm no service, and a machine that others can reach is not absent. */
function isFalse(text: string, { machines, network }: Fleet): boolean {
  if (/^Resolved|because [^:\n]* overloaded|flapping connection/m.test(text)) return true;
  const running = machines.filter(({ isOn }) => isOn);
  return running.some(
    (machine) =>
      new RegExp(`${machine.name} (?:is|are) (?:missing|unreachable|cut off)`).test(text) &&
      running.every((other) => network.roundTrip(machine, other, gossipPort).loss < 1),
  );
}
