/**
 * Turns successive lists of things that exist, such as units or ports, into changes. A thing that lives less than ten
 * minutes is no change: cron jobs, backups and test servers come and go all day.
 */
import { type JournalEntry, type ChangeType, makeChange } from './record.js';

export interface PresentThing {
  /** Identifies the thing across restarts. */
  readonly key: string;
  readonly subject: string;
  readonly detail?: string;
  /** Identifies each running copy. The thing has restarted if a new copy has replaced an old one. */
  readonly instances?: readonly string[];
  /** The versions of a Deployment that have pods here. A new version is a rollout. */
  readonly revisions?: readonly string[];
  /** When the newest copy was created, Unix time; absent if unknown. */
  readonly createdMs?: number;
  /** The thing is meant to run all the time, such as an enabled unit, so its changes count at once. */
  readonly isPermanent?: boolean;
}

export interface PresenceTypes {
  readonly came: ChangeType;
  readonly went: ChangeType;
  /** The type for a thing that is back within ten minutes. */
  readonly returned: ChangeType;
}

const minLifetimeMs = 10 * 60_000;
/** Maximum number of tracked things. Further things are ignored until tracked things are forgotten. */
const maxThings = 4_096;

interface Tracked {
  thing: PresentThing;
  /** When the thing appeared, Unix time. */
  sinceMs: number;
  lastSeenMs: number;
  isPresent: boolean;
  /** `young`: the thing may still turn out to be a job. `found`: it is young, but was there before the first list. */
  standing: 'young' | 'found' | 'established';
}

export class PresenceTracker {
  readonly #types: PresenceTypes;
  readonly #tracked = new Map<string, Tracked>();
  #previousMs: number | null = null;

  constructor(types: PresenceTypes) {
    this.#types = types;
  }

  /** Returns the changes since the previous list. While the machine is booting, things that appear are no changes. */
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

  /** Moves all remembered times by the size of a clock step. */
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
    if (hasNew(before.revisions, thing.revisions)) return [changeOf('rollout', thing, atMs)];
    return isReplaced || !wasPresent ? [changeOf(this.#types.returned, thing, atMs)] : [];
  }

  /** A thing that has ended is dated by the last list that had it, so that it precedes a fault which its end caused. */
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
