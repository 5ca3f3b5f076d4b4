/**
 * Debounces network faults, so that one fault gives one finding. When a node's network goes bad, its peers report that
 * one after another, and the first report alone looks like a fault between just two nodes. So a fault is shown only
 * once its location is stable, and is kept briefly after the reports end. A new location replaces the former location
 * in one step, so that the tracker sees the fault continue.
 */
import type { Now } from '@starling/gossip';
import { isCauseOf, type Verdict } from './blame.ts';

export interface SettledVerdict extends Verdict {
  /** Identifies the network fault by its type and location. Every node computes the same id. */
  readonly id: string;
  /** Unix time at which the network fault was first located. */
  readonly sinceMs: number;
}

interface Entry {
  verdict: Verdict;
  since: Now;
  seenAtMs: number;
  isSettled: boolean;
}

function idOf({ fault, place }: Verdict): string {
  return [`network-${fault}`, ...(place.type === 'network' ? [] : [place.type, ...place.names])].join(':');
}

/**
 * Returns true if there is little evidence for a network fault's location: only a pair of nodes is blamed, or only one
 * node reports the fault. Later reports may show that more nodes are affected.
 */
function isNarrow({ place, evidence }: Verdict): boolean {
  return place.type === 'pair' || evidence.every(({ from }) => from === evidence[0]?.from);
}

/**
 * An MTU fault that is seen by only one node or one pair of nodes is shown only after this time. Other nodes can then
 * finish their probes first, which may change where the fault is located.
 */
const minNarrowMtuSettleMs = 30_000;

export class Verdicts {
  readonly #windowMs: number;
  readonly #entries = new Map<string, Entry>();

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  get settled(): SettledVerdict[] {
    return [...this.#entries].flatMap(([id, { verdict, since, isSettled }]) =>
      isSettled ? { ...verdict, id, sinceMs: since.wallMs } : [],
    );
  }

  /** Takes the network faults that were just located, and updates which faults are stable enough to show. */
  update(current: readonly Verdict[], now: Now): void {
    const nowMs = now.monotonicMs;
    const present = new Set(current.map(idOf));
    const narrow = current.filter(isNarrow).flatMap(({ evidence }) => evidence);
    const unsettled = current.filter((verdict) => this.#entries.get(idOf(verdict))?.isSettled !== true);
    const absent = [...this.#entries].filter(([id]) => !present.has(id));
    const fading: Verdict[] = [];
    for (const [id, entry] of absent) {
      const { fault, place } = entry.verdict;
      // Keep reporting a fault while at least two of its links are still bad. The number of bad links can fall although
      // the fault remains, because nodes replace bad connections, and a new connection has no measurements yet.
      const remaining = narrow.filter((one) => one.fault === fault && isCauseOf(place, one));
      const links = new Set(remaining.map(({ from, to }) => [from.id, to.id].sort().join()));
      if (links.size > 1) entry.seenAtMs = nowMs;
      if (entry.isSettled && nowMs - entry.seenAtMs < this.#windowMs) fading.push(entry.verdict);
      else if (!entry.isSettled || !unsettled.some((next) => overlaps(next, entry.verdict))) this.#entries.delete(id);
    }
    for (const verdict of current) {
      const entry = this.#entries.get(idOf(verdict)) ?? { verdict, since: now, seenAtMs: nowMs, isSettled: false };
      this.#entries.set(idOf(verdict), Object.assign(entry, { verdict, seenAtMs: nowMs }));
      if (entry.isSettled) continue;
      if (fading.some((wider) => isRemnant(verdict, wider))) entry.since = now;
      entry.isSettled = nowMs - entry.since.monotonicMs >= this.#settleMs(verdict);
      for (const [id, former] of absent)
        if (entry.isSettled && overlaps(verdict, former.verdict)) this.#entries.delete(id);
    }
  }

  #settleMs(verdict: Verdict): number {
    if (!isNarrow(verdict)) return this.#windowMs / 3;
    return verdict.fault === 'mtu' ? Math.max(this.#windowMs, minNarrowMtuSettleMs) : this.#windowMs;
  }
}

const widths = { pair: 0, node: 1, zones: 2, zone: 3, network: 4 } as const;

function overlaps(a: Verdict, b: Verdict): boolean {
  return isRemnant(a, b) || isRemnant(b, a);
}

function isRemnant(verdict: Verdict, wider: Verdict): boolean {
  return (
    verdict.fault === wider.fault &&
    (isNarrow(verdict) || widths[verdict.place.type] < widths[wider.place.type]) &&
    verdict.evidence.every((one) => isCauseOf(wider.place, one))
  );
}
