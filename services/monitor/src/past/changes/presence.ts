/**
 * Compares successive lists of a machine's units, ports or mounts, and reports what has appeared or disappeared. An
 * item that lives less than ten minutes is not reported, because cron jobs and test servers come and go all day.
 */
import { type JournalEntry, type ChangeType, makeChange } from './record.ts';

export interface PresentThing {
  /** Identifies the unit, port or mount, and stays the same when it restarts. */
  readonly key: string;
  readonly subject: string;
  readonly detail?: string;
  /**
   * One id for each running instance of the workload, such as a container. If a new id replaces an old id, the workload has
   * restarted.
   */
  readonly instances?: readonly string[];
  /** Unix time at which the workload's newest running copy was created; absent if unknown. */
  readonly createdMs?: number;
  /**
   * True for a workload that should always run, such as an enabled systemd unit. The start of such a workload is
   * reported at once, without waiting to see whether it is just a short job.
   */
  readonly isPermanent?: boolean;
}

export interface PresenceTypes {
  readonly came: ChangeType;
  readonly went: ChangeType;
  /** The type of change to report when a systemd unit, port or mount disappears and returns within ten minutes. */
  readonly returned: ChangeType;
}

const minLifetimeMs = 10 * 60_000;
/** Maximum number of systemd units, ports or mounts that one `PresenceTracker` watches. Further items are ignored. */
export const maxThings = 4_096;

interface Tracked {
  thing: PresentThing;
  /** Unix time at which the unit, port or mount appeared. */
  sinceMs: number;
  lastSeenMs: number;
  isPresent: boolean;
  /**
   * How long a systemd unit, port or mount has been known:
   * - `young`: it appeared less than ten minutes ago, and may belong to a short job.
   * - `found`: it already existed when this node started, which was less than ten minutes ago.
   * - `established`: it has existed long enough for its changes to be reported.
   */
  standing: 'young' | 'found' | 'established';
}

export class PresenceTracker {
  readonly #types: PresenceTypes;
  readonly #tracked = new Map<string, Tracked>();
  #previousMs: number | null = null;

  constructor(types: PresenceTypes) {
    this.#types = types;
  }

  get isFull(): boolean {
    return this.#tracked.size >= maxThings;
  }

  /**
   * Compares the current systemd units, ports or mounts with the list from the previous call, and returns the changes.
   * Items that appear while the machine is booting are not reported.
   */
  update(things: readonly PresentThing[], nowMs: number, isBooting = false): JournalEntry[] {
    const previousMs = this.#previousMs;
    this.#previousMs = nowMs;
    const changes: JournalEntry[] = [];
    const presentKeys = new Set(things.map(({ key }) => key));
    for (const [key, tracked] of this.#tracked)
      if (!presentKeys.has(key)) changes.push(...this.#onAbsent(tracked, nowMs));
    for (const thing of things) {
      const atMs = Math.min(nowMs, Math.max(thing.createdMs ?? nowMs, previousMs ?? 0));
      const tracked = this.#tracked.get(thing.key);
      if (tracked !== undefined) changes.push(...this.#onPresent(tracked, thing, atMs, nowMs));
      else if (this.#tracked.size >= maxThings) continue;
      else if (previousMs === null || isBooting) this.#addFound(thing, nowMs);
      else changes.push(...this.#onNew(thing, atMs, nowMs));
    }
    return changes;
  }

  /** Corrects all stored timestamps after the system clock was set by `stepMs`. */
  shift(stepMs: number): void {
    if (this.#previousMs !== null) this.#previousMs += stepMs;
    for (const tracked of this.#tracked.values()) {
      tracked.sinceMs += stepMs;
      tracked.lastSeenMs += stepMs;
    }
  }

  #addFound(thing: PresentThing, nowMs: number): void {
    const sinceMs = Math.min(nowMs, thing.createdMs ?? 0);
    const standing = thing.isPermanent === true || nowMs - sinceMs >= minLifetimeMs ? 'established' : 'found';
    this.#tracked.set(thing.key, { thing, sinceMs, lastSeenMs: nowMs, isPresent: true, standing });
  }

  #onNew(thing: PresentThing, atMs: number, nowMs: number): JournalEntry[] {
    const standing = thing.isPermanent === true ? 'established' : 'young';
    this.#tracked.set(thing.key, { thing, sinceMs: atMs, lastSeenMs: nowMs, isPresent: true, standing });
    return standing === 'established' ? [changeOf(this.#types.came, thing, atMs)] : [];
  }

  #onPresent(tracked: Tracked, thing: PresentThing, atMs: number, nowMs: number): JournalEntry[] {
    const { thing: before, isPresent: wasPresent, standing, sinceMs } = tracked;
    const isReplaced = hasNew(before.instances, thing.instances) && hasNew(thing.instances, before.instances);
    if (standing === 'young' && isReplaced) return this.#onNew(thing, atMs, nowMs);
    tracked.thing = thing;
    tracked.lastSeenMs = nowMs;
    tracked.isPresent = true;
    if (nowMs - sinceMs >= minLifetimeMs) tracked.standing = 'established';
    if (standing === 'young') return tracked.standing === 'young' ? [] : [changeOf(this.#types.came, thing, sinceMs)];
    return isReplaced || !wasPresent ? [changeOf(this.#types.returned, thing, atMs)] : [];
  }

  /**
   * Records that a unit, port or mount has disappeared. The change is dated to the last scan that still saw the item. A
   * later date could put the change after the fault that it caused.
   */
  #onAbsent(tracked: Tracked, nowMs: number): JournalEntry[] {
    const { thing, isPresent: wasPresent, standing, lastSeenMs } = tracked;
    tracked.isPresent = false;
    if (standing !== 'established' || nowMs - lastSeenMs > minLifetimeMs) this.#tracked.delete(thing.key);
    return wasPresent && standing === 'established' ? [changeOf(this.#types.went, thing, lastSeenMs)] : [];
  }
}

function hasNew(before: readonly string[] = [], now: readonly string[] = []): boolean {
  return now.some((item) => !before.includes(item));
}

function changeOf(type: ChangeType, { subject, detail }: PresentThing, atMs: number): JournalEntry {
  return makeChange(type, atMs, subject, detail);
}
