/**
 * Merges the copies that peers have of the uptime of one check (availability.ts). A side whose line was down has counted
 * nothing, and so has a node without power. Each slot passes two steps, which change nothing when they are repeated:
 *
 * 1. The peers that have observed more time fill the time that this node has not observed. Their median decides how much
 *    of that time was down, and the lesser downtime of two peers. So a lone witness decides only what nobody else has seen.
 * 2. If the sides have observed the same time and disagree, the least downtime that two nodes confirm holds.
 */

/** `index` is the slot's start in Unix time, divided by its length. `durationSum` is milliseconds times `upSeconds`. */
export type Slot = [index: number, observedSeconds: number, upSeconds: number, durationSum: number];

/** Nodes see an outage begin and end up to one step apart, so only a larger difference of downtime counts. */
const toleranceSeconds = 20;
/** A shorter gap may be a mere effect of rounding. */
const minGapSeconds = 2;

/** Returns how many copies overrule a node. A network of two nodes has no second copy. */
export function quorumOf(network: { nodeCount(): number }): number {
  return network.nodeCount() > 2 ? 2 : 1;
}

/**
 * Returns the merged slots, newest first.
 * @param watchedSecondsOf returns for how long within a slot this node has known the check, which bounds a lone witness
 */
export function mergeSlots(
  own: readonly Slot[],
  copies: readonly (readonly Slot[])[],
  watchedSecondsOf: (index: number) => number,
  quorum: number,
): Slot[] {
  const slots = new Map(own.map((slot) => [slot[0], slot]));
  const copiesByIndex = copies.map((copy) => new Map(copy.map((slot) => [slot[0], slot])));
  for (const index of new Set(copies.flat().map((slot) => slot[0]))) {
    const others = copiesByIndex.map((copy) => copy.get(index)).filter((slot) => slot !== undefined);
    // A new node with a single peer has no other source, so that peer may hand on the time before the node knew the check.
    const loneSeconds = copies.length > 1 ? watchedSecondsOf(index) : Number.POSITIVE_INFINITY;
    const filled = withWitnessedTime(slots.get(index) ?? [index, 0, 0, 0], others, loneSeconds);
    slots.set(index, withConfirmedDowntime(filled, others, quorum));
  }
  return [...slots.values()].filter(([, observedSeconds]) => observedSeconds > 0).sort((a, b) => b[0] - a[0]);
}

/** @param loneSeconds the observed time up to which a lone witness may fill the slot */
function withWitnessedTime(own: Slot, others: readonly Slot[], loneSeconds: number): Slot {
  const shortestFirst = [...others].sort((a, b) => a[1] - b[1]);
  return shortestFirst.reduce((slot, [, observedSeconds], position): Slot => {
    const witnesses = shortestFirst.slice(position).sort((a, b) => downSecondsOf(a) - downSecondsOf(b));
    const median = witnesses[(witnesses.length - 1) >> 1] as Slot;
    const addedSeconds = (witnesses.length > 1 ? observedSeconds : Math.min(observedSeconds, loneSeconds)) - slot[1];
    if (addedSeconds < minGapSeconds) return slot;
    const downSeconds = Math.min(addedSeconds, Math.max(0, downSecondsOf(median) - downSecondsOf(slot)));
    const upSeconds = addedSeconds - downSeconds;
    return [slot[0], slot[1] + addedSeconds, slot[2] + upSeconds, slot[3] + upSeconds * meanMsOf(median)];
  }, own);
}

function withConfirmedDowntime(own: Slot, others: readonly Slot[], quorum: number): Slot {
  const rivals = others.filter(([, observedSeconds]) => Math.abs(observedSeconds - own[1]) <= 2 * toleranceSeconds);
  if (rivals.length < quorum) return own;
  const downtimes = [own, ...rivals].map(downSecondsOf).sort((a, b) => a - b);
  const downSeconds = Math.min(own[1], downtimes[quorum - 1] ?? 0);
  if (Math.abs(downSeconds - downSecondsOf(own)) <= toleranceSeconds) return own;
  return [own[0], own[1], own[1] - downSeconds, (own[1] - downSeconds) * meanMsOf(own)];
}

function downSecondsOf([, observedSeconds, upSeconds]: Slot): number {
  return Math.max(0, observedSeconds - upSeconds);
}

function meanMsOf([, , upSeconds, durationSum]: Slot): number {
  return durationSum / (upSeconds || 1);
}
