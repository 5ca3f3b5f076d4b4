/**
 * The record in which a node lists what it is meant to watch but cannot (PROTOCOL 4.25). Any feature may add an entry, and
 * `starling doctor` shows the entries of all nodes (alerting/gaps):
 *
 *     waits for outside servers on web-1 and web-2: ss is not installed
 *
 * The node remembers which sources it has read. If such a source stays unreadable, its entry is marked as lost.
 */
import type { Now } from '@starling/gossip';
import type { Scheduler } from '@starling/runtime';
import type { Publish, RecordKind } from './record-kind.ts';
import { codecOf, field } from './fields.ts';

/** The names of the reasons that telemetry gives. A plug-in adds its own names by augmenting this interface. */
export interface GapReasonNames {
  'crowded-seed': true;
  limit: true;
  'no-room': true;
  'not-gossiped': true;
  'record-full': true;
  'series-limit': true;
  'series-room': true;
  unavailable: true;
  unreadable: true;
}

type GapReasonName = keyof GapReasonNames;

export interface BlindSpot {
  /** What is not watched, such as `waits for outside servers`. */
  readonly what: string;
  /** The reason in words. Every member can read the text, so it must have no address. */
  readonly reason: string;
  /** A name of the table `gapReasons`. Stored bundles up to 0.6.0 lack this field and the following fields. */
  readonly reasonName?: string;
  /** The start of the blind spot, as a Unix time by the node's clock. */
  readonly sinceMs?: number;
  /** True if the subject was watched before, and has not been watched for five minutes (`lossDelayMs`). */
  readonly isLost?: boolean;
}

/** A gap becomes a loss after this time, which an upgrade, a redeployment or a boot does not reach. */
export const lossDelayMs = 5 * 60_000;
/** A source counts as watched once its reads have succeeded for this time. */
const provenMs = 60_000;
/** A loss is dropped if no feature confirms it within this time, as when its feature was switched off. */
const unconfirmedMs = 10 * 60_000;
const maxBlindSpots = 12;
const maxWatchedSources = 512;

/**
 * @clause 4.25
 * @see BlindSpot
 */
export const blindSpotsKind: RecordKind<readonly BlindSpot[]> = {
  name: 'blind-spots',
  number: 17,
  priority: 'essential',
  summary: 'What the node cannot read, or what a limit cuts off, with the reason and the start.',
  examples: [
    [],
    [{ what: 'waits for outside servers', reason: 'ss is not installed' }],
    [{ what: 'ports', reason: 'EMFILE', reasonName: 'unreadable', sinceMs: 1_800_000_000_000, isLost: true }],
  ],
  ...codecOf(
    field.extendedList<BlindSpot, 'reasonName' | 'sinceMs' | 'isLost'>(
      field.object({ what: field.text(48), reason: field.text(72) }),
      maxBlindSpots,
      { reasonName: [field.text(24), ''], sinceMs: [field.time, 0], isLost: [field.boolean, false] },
    ),
  ),
};

/** What a node keeps across a restart, with which a right is often lost. */
export interface SightMemory {
  /** The sources that the node has watched. */
  readonly watched: readonly string[];
  readonly spots: readonly BlindSpot[];
}

interface Owner {
  readonly blindSpots: Omit<BlindSpots, 'start'>;
}

interface Surroundings {
  readonly clock: { now(): Now };
  readonly scheduler: Pick<Scheduler, 'after'>;
  /** Called when the memory has changed. */
  readonly onChange: () => void;
  /** Returns true for the reason of a gap by design. By default, that is only `limit`. */
  readonly isAccepted?: (reasonName: string) => boolean;
}

export class BlindSpots {
  readonly #publish: Publish;
  readonly #spots = new Map<string, BlindSpot>();
  readonly #watched = new Set<string>();
  /** The monotonic time of the first of the present good or failed reads of each source. */
  readonly #streaks = new Map<string, { readonly isGood: boolean; readonly fromMs: number }>();
  /** The starts of the blind spots of the previous run. */
  readonly #earlierStartsMs = new Map<string, number | undefined>();
  /** The losses that no feature confirms at present. */
  readonly #unconfirmed = new Map<string, object>();
  #surroundings: Surroundings | undefined;

  constructor(publish: Publish) {
    this.#publish = publish;
  }

  /** Gives the list its clock and its past, and returns a function that reads its memory. The list may have entries. */
  start(surroundings: Surroundings, saved: SightMemory | null): () => SightMemory {
    this.#surroundings = surroundings;
    for (const what of saved?.watched ?? []) this.#watched.add(what);
    for (const spot of saved?.spots ?? []) {
      this.#earlierStartsMs.set(spot.what, spot.sinceMs);
      if (spot.isLost !== true) continue;
      this.#spots.set(spot.what, spot);
      this.#doubt(spot.what);
    }
    for (const [what, spot] of this.#spots) this.#spots.set(what, { ...spot, sinceMs: this.#startOf(what) });
    if (this.#spots.size > 0) this.#onChange();
    // A blind spot that appears later is a new one.
    if (this.#earlierStartsMs.size > 0)
      surroundings.scheduler.after(unconfirmedMs, () => this.#earlierStartsMs.clear());
    return () => ({ watched: [...this.#watched], spots: [...this.#spots.values()] });
  }

  set(what: string, reason: string, reasonName: GapReasonName, isLoss = false): void {
    const known = this.#spots.get(what);
    const isLost = isLoss || known?.isLost === true;
    this.#unconfirmed.delete(what);
    if (known?.reason === reason && known.reasonName === reasonName && known.isLost === isLost) return;
    this.#spots.set(what, { what, reason, reasonName, sinceMs: this.#startOf(what), isLost });
    this.#onChange();
  }

  /**
   * Notes that a full record leaves out faults, which sends a warning if it lasts. `withdraw` ends the gap. A record is
   * published only when it changes, so a timer makes the loss of a cut that lasts.
   */
  onCut(what: string, reason: string): void {
    this.set(what, reason, 'record-full');
    if (this.#streaks.has(what) || this.#surroundings === undefined) return;
    const streak = { isGood: false, fromMs: this.#surroundings.clock.now().monotonicMs };
    this.#streaks.set(what, streak);
    this.#surroundings.scheduler.after(lossDelayMs, () => {
      if (this.#streaks.get(what) === streak) this.set(what, reason, 'record-full', true);
    });
  }

  /** Only a good read ends a loss at once. */
  withdraw(what: string): void {
    this.#streaks.delete(what);
    if (this.#spots.get(what)?.isLost === true) this.#doubt(what);
    else this.#remove(what);
  }

  onRead(what: string, error: string | null, reasonName: GapReasonName): void {
    const nowMs = this.#surroundings?.clock.now().monotonicMs;
    const isGood = error === null;
    if (nowMs !== undefined && this.#streaks.get(what)?.isGood !== isGood)
      this.#streaks.set(what, { isGood, fromMs: nowMs });
    const lastedMs = (nowMs ?? 0) - (this.#streaks.get(what)?.fromMs ?? 0);
    if (error !== null) return this.set(what, error, reasonName, this.#watched.has(what) && lastedMs >= lossDelayMs);
    this.#remove(what);
    if (lastedMs >= provenMs) this.markWatched(what);
  }

  onPartialRead(what: string, reason: string, reasonName: GapReasonName): void {
    this.#streaks.delete(what);
    if (this.#spots.get(what)?.isLost === true) this.#remove(what);
    this.set(what, reason, reasonName);
    this.markWatched(what);
  }

  wasWatched(what: string): boolean {
    return this.#watched.has(what);
  }

  markWatched(what: string): void {
    if (this.#watched.has(what)) return;
    // A source that still exists is marked again at its next read.
    const [oldest = ''] = this.#watched;
    if (this.#watched.size >= maxWatchedSources) this.#watched.delete(oldest);
    this.#watched.add(what);
    this.#surroundings?.onChange();
  }

  #startOf(what: string): number {
    const knownMs = this.#spots.get(what)?.sinceMs ?? 0;
    if (knownMs > 0) return knownMs;
    return this.#earlierStartsMs.get(what) ?? Math.round(this.#surroundings?.clock.now().wallMs ?? 0);
  }

  #doubt(what: string): void {
    if (this.#unconfirmed.has(what)) return;
    const doubt = {};
    this.#unconfirmed.set(what, doubt);
    this.#surroundings?.scheduler.after(unconfirmedMs, () => {
      if (this.#unconfirmed.get(what) === doubt) this.#remove(what);
    });
  }

  #remove(what: string): void {
    this.#unconfirmed.delete(what);
    if (!this.#spots.delete(what)) return;
    this.#earlierStartsMs.delete(what);
    this.#onChange();
  }

  #onChange(): void {
    // A full list must neither end the warning of a loss, nor drop an open gap for a gap by design.
    const rankOf = ({ isLost, reasonName = '' }: BlindSpot): number =>
      isLost === true ? 0 : (this.#surroundings?.isAccepted?.(reasonName) ?? reasonName === 'limit') ? 2 : 1;
    const spots = [...this.#spots.values()].sort((a, b) => rankOf(a) - rankOf(b));
    const rest = { what: 'further sources', reason: `a node lists at most ${maxBlindSpots}`, reasonName: 'limit' };
    this.#publish(blindSpotsKind, spots.length > maxBlindSpots ? [...spots.slice(0, maxBlindSpots - 1), rest] : spots);
    this.#surroundings?.onChange();
  }
}

/**
 * Adds, changes or removes one blind spot of this node, which is only listed. A call that changes nothing publishes nothing.
 * @param reason null if the node knows of no obstacle
 */
export function noteBlindSpot(
  owner: Owner,
  what: string,
  reason: string | null,
  reasonName: GapReasonName = 'unavailable',
): void {
  if (reason === null) owner.blindSpots.withdraw(what);
  else owner.blindSpots.set(what, reason, reasonName);
}

/** Lists the unwatched part of a source whose other parts have just been read. The loss of a read part sends a warning. */
export function notePartialRead(owner: Owner, what: string, reason: string, reasonName: GapReasonName): void {
  owner.blindSpots.onPartialRead(what, reason, reasonName);
}

/**
 * Takes the result of each read of a source whose loss must send a warning. Do not call this while the result is unknown.
 * @param error null if the source has just been read
 */
export function noteRead(
  owner: Owner,
  what: string,
  error: string | null,
  reasonName: GapReasonName = 'unreadable',
): void {
  owner.blindSpots.onRead(what, error, reasonName);
}
