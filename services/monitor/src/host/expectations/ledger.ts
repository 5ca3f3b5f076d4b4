/**
 * The ledger remembers what has worked on this machine, and decides when something that disappears is a fault. The same
 * logic applies to ports, mounts, routes, DNS resolvers and network links. The ledger does no I/O and has no clock.
 */
import { minuteMs } from '@starling/contract';
import { scanJitterMs } from '../../machine/machine.ts';
import { type Expectation, expectationId, type ExpectationKind, type ExpectationState } from './record.ts';

/**
 * How long a new port or mount must exist before its disappearance counts as a fault. There is one time for items that
 * the system started (`managed`), and one for items that a person started by hand (`casual`).
 */
export const earnMs = { managed: 60 * minuteMs, casual: 24 * 60 * minuteMs, never: Number.POSITIVE_INFINITY } as const;
/** How long a port, mount or other item may be gone before that is a fault. A shorter gap is taken for a restart. */
const graceMs: Readonly<Record<ExpectationKind, number>> = {
  port: 90_000,
  mount: 90_000,
  route: 60_000,
  dns: 60_000,
  link: 90_000,
};
const bootGraceMs = 120_000;
/** The longest wait for a missing port or mount whose systemd unit, or whose machine, is still starting. */
const maxStartMs = 10 * minuteMs;
/** A port or mount that was stopped on purpose is no longer expected after this time. */
const stoppedMs = 60 * minuteMs;
/** A port or mount that may have been removed on purpose is shown as gone for this time, and then forgotten. */
const ambiguousMs = 24 * 60 * minuteMs;
/**
 * If a service opens a new port and closes its old port within this time, it has just switched ports, and no fault is
 * reported.
 */
const handoverMs = 15 * minuteMs;
/**
 * A new port or mount is published and saved only after this time, so that short-lived servers cause no traffic or
 * writes.
 */
const listedAfterMs = 5 * minuteMs;
export const maxEntriesOfKind = 1_024;

/** Details of a port or mount that are remembered in order to name it and to explain why it has disappeared. */
export interface Traits {
  readonly owner?: string;
  /** The systemd unit that provides the port or mount. */
  readonly unit?: string;
  /** The container behind a port, as a unit of the graph. */
  readonly container?: string;
  /**
   * Identifies the service behind a port. A new port of the same service can replace a closed port without an alert.
   */
  readonly service?: string;
  /**
   * For a mount: whether /etc/fstab lists it. For a port: false if a person opened it in a login session, and otherwise
   * absent.
   */
  readonly isConfigured?: boolean;
}

export interface Sighting {
  readonly name: string;
  readonly earnMs: number;
  /** True if a site is requested at this port. A failure of the port's unit then counts before `earnMs` has passed. */
  readonly servesSite?: boolean;
  readonly traits?: Traits;
  /**
   * The fault of a port or mount that exists but does not work, such as a port that accepts no connections. Null if it
   * works; undefined if that is not known yet.
   */
  readonly fault: string | null | undefined;
  /** The speed of a network link. The highest speed seen is remembered, so that a slowdown can be reported. */
  readonly level?: number | undefined;
}

/**
 * Why an expected port, mount or other item is gone:
 * - `unexplained`: no reason is known, so this is a fault once the grace period has passed.
 * - `starting`: the item is probably about to return.
 * - `stopped`: somebody stopped the item on purpose.
 * - `ambiguous`: this may be a deliberate stop or a fault, so it is shown without a notification.
 * - `removed`: somebody removed the item for good.
 * - `failed`: systemd says that the item's unit has failed, so this is a fault without a grace period.
 */
export type AbsenceVerdict = 'unexplained' | 'starting' | 'stopped' | 'ambiguous' | 'removed' | 'failed';

/**
 * What is remembered about one port, mount, route, resolver or network link. Entries are saved to disk in this form.
 */
export interface Entry {
  readonly kind: ExpectationKind;
  readonly name: string;
  traits: Traits;
  state: ExpectationState;
  /** True if this port, mount or other item is currently reported as faulty. */
  isReported: boolean;
  fault: string;
  /** How long the port or mount has existed. Counting stops once it has existed long enough to be expected. */
  presentMs: number;
  /** The kernel's boot id at the time when the port or mount was last seen. */
  bootId: string;
  bestLevel: number;
}

export interface SavedLedger {
  /**
   * The kinds of items (ports, mounts and so on) that have been scanned at least once. Items found by the first scan of
   * their kind are monitored at once. An item that appears later must first exist for a while.
   */
  readonly kinds: readonly ExpectationKind[];
  readonly entries: readonly Entry[];
}

export interface KindScan {
  readonly kind: ExpectationKind;
  readonly sightings: readonly Sighting[];
  /** For each expected item that this scan did not find, the reason why it is gone, by name. */
  readonly verdicts: ReadonlyMap<string, AbsenceVerdict>;
  /** The monotonic time at which the ports, mounts or other items were scanned. */
  readonly nowMs: number;
}

export class Ledger {
  readonly #bootId: string;
  readonly #kinds: Set<ExpectationKind>;
  readonly #entries: Map<string, Entry>;
  readonly #absentSinceMs = new WeakMap<Entry, number>();
  readonly #verdicts = new WeakMap<Entry, AbsenceVerdict>();
  readonly #scannedAtMs = new Map<ExpectationKind, number>();
  /** The ports that are expected only because they serve a site, and have not yet existed for their `earnMs`. */
  readonly #provisional = new WeakSet<Entry>();

  constructor(bootId: string, saved: SavedLedger | null) {
    this.#bootId = bootId;
    this.#kinds = new Set(saved?.kinds);
    this.#entries = new Map(saved?.entries.map((entry) => [expectationId(entry), { ...entry }]));
  }

  entries(kind?: ExpectationKind): Readonly<Entry>[] {
    return [...this.#entries.values()].filter((entry) => kind === undefined || entry.kind === kind);
  }

  /** Returns the items of one kind, such as ports, that the last scan has found. */
  present(kind: ExpectationKind): Readonly<Entry>[] {
    return this.entries(kind).filter((entry) => !this.#absentSinceMs.has(entry));
  }

  /** Returns the expected and new items of one kind, such as ports, that are missing from a scan's result. */
  absentFrom(kind: ExpectationKind, sightings: readonly Sighting[]): Readonly<Entry>[] {
    const names = new Set(sightings.map(({ name }) => name));
    return this.entries(kind).filter((entry) => entry.state !== 'retired' && !names.has(entry.name));
  }

  /**
   * Returns true if an expected item of this kind, such as a port, was absent in the last scan. If `state` is given,
   * only items in that state count.
   */
  hasAbsence(kind: ExpectationKind, state?: ExpectationState): boolean {
    return this.entries(kind).some(
      (entry) => isExpected(entry) && this.#absentSinceMs.has(entry) && (state === undefined || entry.state === state),
    );
  }

  /**
   * Returns the expected items that are gone, reported or not. An item that has not returned yet after a boot is left out
   * until it is overdue.
   */
  absences(): { readonly entry: Readonly<Entry>; readonly sinceMs: number; readonly verdict: AbsenceVerdict }[] {
    return this.entries().flatMap((entry) => {
      const sinceMs = this.#absentSinceMs.get(entry);
      const isBooting = entry.bootId !== this.#bootId && !entry.isReported;
      const verdict = this.#verdicts.get(entry) ?? 'unexplained';
      return sinceMs === undefined || !isExpected(entry) || isBooting ? [] : { entry, sinceMs, verdict };
    });
  }

  update({ kind, sightings, verdicts, nowMs }: KindScan): void {
    const elapsedMs = nowMs - (this.#scannedAtMs.get(kind) ?? nowMs);
    const unseen = new Map(this.entries(kind).map((entry): [string, Entry] => [entry.name, entry]));
    let room = maxEntriesOfKind - unseen.size;
    for (const sighting of sightings) {
      const known = unseen.get(sighting.name);
      unseen.delete(sighting.name);
      if (sighting.earnMs === earnMs.never) {
        if (known !== undefined) this.#entries.delete(expectationId(known));
      } else if (known !== undefined || room-- > 0) {
        const entry = known ?? this.#add(kind, sighting.name);
        const hasCome = known === undefined || this.#absentSinceMs.delete(entry);
        this.#notePresence(entry, sighting, hasCome ? 0 : elapsedMs);
      }
    }
    for (const entry of unseen.values()) if (!this.#absentSinceMs.has(entry)) this.#absentSinceMs.set(entry, nowMs);
    for (const entry of unseen.values()) {
      const verdict = verdicts.get(entry.name) ?? 'unexplained';
      // People often stop a web server that a package has just started, so only a failure keeps a new port expected.
      if (this.#provisional.delete(entry) && verdict !== 'failed') entry.state = 'new';
      this.#noteAbsence(entry, verdict, nowMs);
    }
    this.#kinds.add(kind);
    this.#scannedAtMs.set(kind, nowMs);
  }

  /**
   * Stops monitoring a port, mount or other item at the user's request. If the item disappears and later returns, it is
   * treated as new. For a network link, the current speed becomes the normal speed.
   */
  retire(id: string): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    if (entry.kind === 'link' || entry.state === 'missing' || entry.state === 'stopped') this.#entries.delete(id);
    else Object.assign(entry, { state: 'retired', isReported: false });
  }

  /**
   * Lists the expected ports, mounts and other items. Faulty items come first, so that they survive if the list is
   * truncated.
   */
  list(): Expectation[] {
    return this.entries()
      .filter(isListed)
      .sort((a, b) => Number(hasFault(b)) - Number(hasFault(a)))
      .map(({ kind, name, traits, state }) => ({ kind, name, owner: traits.owner ?? '', state }));
  }

  save(): SavedLedger {
    // The next run makes a provisional port provisional again, if the port still serves its site.
    const asSaved = (entry: Entry): Entry =>
      this.#provisional.has(entry) && entry.state === 'working' ? { ...entry, state: 'new' } : entry;
    return { kinds: [...this.#kinds], entries: this.entries().filter(isListed).map(asSaved) };
  }

  #add(kind: ExpectationKind, name: string): Entry {
    const state = this.#kinds.has(kind) ? 'new' : 'working';
    const entry: Entry = {
      kind,
      name,
      traits: {},
      state,
      isReported: false,
      fault: '',
      presentMs: 0,
      bootId: '',
      bestLevel: 0,
    };
    this.#entries.set(expectationId(entry), entry);
    return entry;
  }

  #notePresence(entry: Entry, sighting: Sighting, elapsedMs: number): void {
    entry.traits = sighting.traits ?? entry.traits;
    entry.bootId = this.#bootId;
    entry.bestLevel = Math.max(entry.bestLevel, sighting.level ?? 0);
    if (entry.state === 'retired') return;
    if (entry.presentMs < sighting.earnMs) entry.presentMs += Math.round(elapsedMs);
    // A new item is monitored only after it has existed for a while. A mount with I/O errors is reported at once.
    const isBrokenMount = entry.kind === 'mount' && typeof sighting.fault === 'string';
    if (entry.presentMs >= sighting.earnMs || isBrokenMount) {
      this.#provisional.delete(entry);
    } else if (entry.state === 'new') {
      if (sighting.servesSite !== true) return;
      this.#provisional.add(entry);
    }
    if (sighting.fault === undefined && entry.state === 'failing') return;
    entry.fault = sighting.fault ?? '';
    entry.isReported = entry.fault !== '';
    entry.state = entry.isReported ? 'failing' : 'working';
  }

  // oxlint-disable-next-line complexity
  #noteAbsence(entry: Entry, verdict: AbsenceVerdict, nowMs: number): void {
    this.#verdicts.set(entry, verdict);
    const absentMs = nowMs - (this.#absentSinceMs.get(entry) ?? nowMs);
    const isOverdue = absentMs + scanJitterMs >= (entry.bootId === this.#bootId ? graceMs[entry.kind] : bootGraceMs);
    // Once a missing port or mount is classified as `ambiguous` (perhaps removed on purpose), keep it so. Otherwise a
    // later reboot would turn its absence into an alert.
    const wasAmbiguous = entry.state === 'stopped' && entry.isReported;
    const isAmbiguous = verdict === 'ambiguous' || wasAmbiguous;
    const keptMs = isAmbiguous ? ambiguousMs : verdict === 'stopped' ? stoppedMs : Number.POSITIVE_INFINITY;
    const isGone = isExpected(entry) ? (verdict === 'removed' && isOverdue) || absentMs >= keptMs : isOverdue;
    if (isGone || (isOverdue && this.#handOver(entry, absentMs))) {
      this.#entries.delete(expectationId(entry));
    } else if (!isExpected(entry)) {
      return;
    } else if (isAmbiguous) {
      Object.assign(entry, { state: 'stopped', isReported: wasAmbiguous || isOverdue });
    } else if (verdict === 'stopped' || verdict === 'removed') {
      Object.assign(entry, { state: 'stopped', isReported: false });
    } else if (entry.state === 'stopped') {
      // The item was stopped on purpose, but its systemd unit has been started again. Restart the grace period, so that
      // the item has time to return before it is reported as missing.
      entry.state = 'working';
      this.#absentSinceMs.set(entry, nowMs);
    } else if (verdict === 'failed' || (isOverdue && (verdict !== 'starting' || absentMs >= maxStartMs))) {
      entry.state = 'missing';
      entry.isReported = true;
    }
  }

  /**
   * Handles a service that has switched to another port, as in a blue-green deployment. The new port is then monitored
   * instead of the old port. Returns true if the service has switched.
   */
  #handOver({ kind, traits: { service } }: Entry, absentMs: number): boolean {
    if (service === undefined) return false;
    const successor = [...this.#entries.values()].find(
      (entry) =>
        entry.kind === kind &&
        entry.state === 'new' &&
        entry.traits.service === service &&
        entry.presentMs > 0 &&
        entry.presentMs <= absentMs + handoverMs &&
        !this.#absentSinceMs.has(entry),
    );
    if (successor !== undefined) successor.state = 'working';
    return successor !== undefined;
  }
}

function isExpected({ state }: Entry): boolean {
  return state !== 'new' && state !== 'retired';
}

function isListed({ state, presentMs }: Entry): boolean {
  return state !== 'new' || presentMs >= listedAfterMs;
}

function hasFault({ state }: Entry): boolean {
  return state === 'missing' || state === 'failing';
}
