/**
 * Compares membership views (PROTOCOL 10): each sample carries a digest of the members that its origin has settled on, so
 * that every node knows how many different views exist.
 */
import { type DecodedBundle, kinds } from '../format/bundle.ts';
import { viewDigestBytes } from '../format/sample.ts';
import { limits } from '../limits.ts';
import { BoundedMap } from '../state/bounded-map.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';

const maxFormerKeys = 64;

/** Exclusive or of bytes 8 to 15 of the ids of all settled members (PROTOCOL 10.2). */
export function computeViewDigest(context: Context): Uint8Array {
  let high = 0;
  let low = 0;
  const settledBeforeMs = context.nowMs - limits.settledPeriods * context.protocolPeriodMs;
  for (const origin of context.origins.all()) {
    if (!isSettled(origin, settledBeforeMs)) continue;
    high ^= origin.word2;
    low ^= origin.word3;
  }
  const digest = new Uint8Array(viewDigestBytes);
  const view = new DataView(digest.buffer);
  view.setInt32(0, high);
  view.setInt32(4, low);
  return digest;
}

/** Present for long enough that all nodes should know it (PROTOCOL 10.1). */
function isSettled(origin: Origin, settledBeforeMs: number): boolean {
  if (origin.isSelf || origin.state === 'suspect') return true;
  return origin.state === 'alive' && origin.stateSinceMs <= settledBeforeMs;
}

export class ViewComparison {
  readonly #context: Context;
  #ownKey = -1;
  /** Our former digests, and when each was replaced. */
  readonly #formerKeys = new BoundedMap<number, number>(maxFormerKeys);

  constructor(context: Context) {
    this.#context = context;
  }

  /** Reports how many members alive share our view, or shared it when they published (PROTOCOL 10.3). */
  compare(own: Uint8Array): void {
    const { nowMs, origins } = this.#context;
    const ownKey = digestKey(own);
    if (ownKey !== this.#ownKey) this.#formerKeys.set(this.#ownKey, nowMs);
    this.#ownKey = ownKey;
    const views = new Set<number>([ownKey]);
    let agreeing = 1;
    let total = 1;
    for (const origin of origins.all()) {
      const { viewKey } = origin;
      if (origin.state !== 'alive' || origin.isSelf) continue;
      total += 1;
      if (viewKey === ownKey || this.#wasOwn(viewKey, sampledAtMs(origin) ?? nowMs)) agreeing += 1;
      else if (viewKey >= 0) views.add(viewKey);
    }
    this.#context.emit({ type: 'views-compared', agreeing, total, views: views.size });
  }

  /** Whether this was our digest at that time, or shortly before. */
  #wasOwn(key: number, atMs: number): boolean {
    const replacedAtMs = this.#formerKeys.get(key) ?? Number.NEGATIVE_INFINITY;
    return replacedAtMs + limits.settledPeriods * this.#context.protocolPeriodMs > atMs;
  }
}

function sampledAtMs(origin: Origin): number | undefined {
  return (origin.liveSample ?? origin.currentBundle(kinds.sample))?.createdAtMs;
}

/** Reads the digest, with which a sample begins, without decoding the rest. */
export function storeViewDigest(origin: Origin, bundle: DecodedBundle): void {
  const sample = bundle.payload(kinds.sample);
  if (sample !== null) origin.viewKey = sample.length > viewDigestBytes ? digestKey(sample) : -1;
}

/** The first 48 bits as a number. */
function digestKey(bytes: Uint8Array): number {
  let key = 0;
  for (let i = 0; i < 6; i++) key = key * 256 + (bytes[i] as number);
  return key;
}
