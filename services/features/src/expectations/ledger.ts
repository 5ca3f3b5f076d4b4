/**
 * Decides what a machine is expected to have, and when an absence is a fault. The same rules apply to all subjects:
 * ports, mounts, routes, resolvers and links. The ledger has no clock and reads nothing; observers pass in what they
 * see.
 */
import { type Expectation, expectationId, type ExpectationKind, type ExpectationState } from './record.js';

const minuteMs = 60_000;
/**
 * How long a new subject must be present to become expected: `managed` by the system, or `casual` if a person started
 * it.
 */
export const earnMs = { managed: 60 * minuteMs, casual: 24 * 60 * minuteMs, never: Number.POSITIVE_INFINITY } as const;
/** The grace period for each kind. A shorter absence is taken for a restart or a deployment. */
const graceMs: Readonly<Record<ExpectationKind, number>> = {
  port: 90_000,
  mount: 90_000,
  route: 60_000,
  dns: 60_000,
  link: 90_000,
};
const bootGraceMs = 120_000;
/** The longest time for which something that is still starting is awaited. */
const maxStartMs = 10 * minuteMs;
/** Something that was stopped on purpose is forgotten after this time. */
const stoppedMs = 60 * minuteMs;
/** An absence that may be deliberate is shown for this time, and then forgotten. */
const ambiguousMs = 24 * 60 * minuteMs;
/** A new port that a service opened at most this long before it closed an old port takes the place of the old port. */
const handoverMs = 15 * minuteMs;
/**
 * A new subject is listed and stored only after this time, so that short-lived servers cause neither traffic nor
 * writes.
 */
const listedAfterMs = 5 * minuteMs;
const maxEntriesOfKind = 1_024;

/** What is remembered about a subject, to name it and to explain its absence. */
export interface Traits {
  readonly owner?: string;
  /** The systemd unit that provides the subject. */
  readonly unit?: string;
  /** Subjects of the same service can take each other's place. */
  readonly service?: string;
  /** True for a mount that /etc/fstab lists. False for other mounts, and for a port of a login session. */
  readonly isConfigured?: boolean;
}

export interface Sighting {
  readonly name: string;
  readonly earnMs: number;
  readonly traits?: Traits;
  /** Why the subject does not work although it is present. Null if it works, undefined while that is undecided. */
  readonly fault: string | null | undefined;
  /** The speed of a link. The ledger remembers the highest level. */
  readonly level?: number | undefined;
}

/**
 * What an observer knows about an absence:
 * - `unexplained`: a fault, once the grace period has passed.
 * - `starting`: the subject is probably about to return.
 * - `stopped`: somebody stopped the subject on purpose.
 * - `ambiguous`: a stop on purpose and a fault look alike, so the absence is a non-alerting finding.
 * - `removed`: somebody removed the subject for good.
 * - `covered`: another finding reports the cause.
 */
export type AbsenceVerdict = 'unexplained' | 'starting' | 'stopped' | 'ambiguous' | 'removed' | 'covered';

/** One subject in the ledger. The stored file has entries of the same form. */
export interface Entry {
  readonly kind: ExpectationKind;
  readonly name: string;
  traits: Traits;
  state: ExpectationState;
  /** Whether a rule should report the state `missing` or `failing`, or the state `stopped` of an ambiguous absence. */
  isReported: boolean;
  fault: string;
  /** How long the subject has been present. The count ends at the time that a newcomer needs. */
  presentMs: number;
  /** The boot in which the subject was last seen. */
  bootId: string;
  bestLevel: number;
}

export interface SavedLedger {
  /** The kinds that have had their first scan, in which everything counts as established. */
  readonly kinds: readonly ExpectationKind[];
  readonly entries: readonly Entry[];
}

export interface KindScan {
  readonly kind: ExpectationKind;
  readonly sightings: readonly Sighting[];
  /** The verdicts for the entries that `absentFrom` returned, by entry name. */
  readonly verdicts: ReadonlyMap<string, AbsenceVerdict>;
  /** The time of the scan, on the monotonic clock. */
  readonly nowMs: number;
}

export class Ledger {
  readonly #bootId: string;
  readonly #kinds: Set<ExpectationKind>;
  readonly #entries: Map<string, Entry>;
  readonly #absentSinceMs = new WeakMap<Entry, number>();
  readonly #scannedAtMs = new Map<ExpectationKind, number>();

  constructor(bootId: string, saved: SavedLedger | null) {
    this.#bootId = bootId;
    this.#kinds = new Set(saved?.kinds);
    this.#entries = new Map(saved?.entries.map((entry) => [expectationId(entry), { ...entry }]));
  }

  entries(kind?: ExpectationKind): Readonly<Entry>[] {
    return [...this.#entries.values()].filter((entry) => kind === undefined || entry.kind === kind);
  }

  /** The entries of this kind that the last scan has found. */
  present(kind: ExpectationKind): Readonly<Entry>[] {
    return this.entries(kind).filter((entry) => !this.#absentSinceMs.has(entry));
  }

  /** The expected entries of this kind that are not among the sightings. */
  absentFrom(kind: ExpectationKind, sightings: readonly Sighting[]): Readonly<Entry>[] {
    const names = new Set(sightings.map(({ name }) => name));
    return this.entries(kind).filter((entry) => isExpected(entry) && !names.has(entry.name));
  }

  /** Whether an expected subject of this kind, in this state, was absent in the last scan. */
  hasAbsence(kind: ExpectationKind, state?: ExpectationState): boolean {
    return this.entries(kind).some(
      (entry) => isExpected(entry) && this.#absentSinceMs.has(entry) && (state === undefined || entry.state === state),
    );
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
    for (const entry of unseen.values()) this.#noteAbsence(entry, verdicts.get(entry.name) ?? 'unexplained', nowMs);
    this.#kinds.add(kind);
    this.#scannedAtMs.set(kind, nowMs);
  }

  /**
   * Stops expecting a subject. A subject that is still present stays retired until it has gone; if it then returns, it
   * is a newcomer. A link is expected at its present speed from now on.
   */
  retire(id: string): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    if (entry.kind === 'link' || entry.state === 'missing' || entry.state === 'stopped') this.#entries.delete(id);
    else Object.assign(entry, { state: 'retired', isReported: false });
  }

  /** Lists the expectations. Faults come first, so that they are kept if the record is too small for the whole list. */
  list(): Expectation[] {
    return this.entries()
      .filter(isListed)
      .sort((a, b) => Number(hasFault(b)) - Number(hasFault(a)))
      .map(({ kind, name, traits, state }) => ({ kind, name, owner: traits.owner ?? '', state }));
  }

  save(): SavedLedger {
    return { kinds: [...this.#kinds], entries: this.entries().filter(isListed) };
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
    if (entry.state === 'new') {
      // A file system that answers with I/O errors is broken, however new its mount is.
      const isBrokenMount = entry.kind === 'mount' && typeof sighting.fault === 'string';
      if (entry.presentMs < sighting.earnMs && !isBrokenMount) return;
    }
    if (sighting.fault === undefined && entry.state === 'failing') return;
    entry.fault = sighting.fault ?? '';
    entry.isReported = entry.fault !== '';
    entry.state = entry.isReported ? 'failing' : 'working';
  }

  #noteAbsence(entry: Entry, verdict: AbsenceVerdict, nowMs: number): void {
    const absentMs = nowMs - (this.#absentSinceMs.get(entry) ?? nowMs);
    const isOverdue = absentMs >= (entry.bootId === this.#bootId ? graceMs[entry.kind] : bootGraceMs);
    // An ambiguous absence that has been reported stays ambiguous, so that a later reboot does not turn it into an
    // alert.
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
      // Somebody has started the unit again, so the grace period begins anew.
      entry.state = 'working';
      this.#absentSinceMs.set(entry, nowMs);
    } else if (isOverdue && (verdict !== 'starting' || absentMs >= maxStartMs)) {
      entry.state = 'missing';
      entry.isReported ||= verdict !== 'covered';
    }
  }

  /** A service that has moved to another port, as in a blue-green deployment, is expected at the new port. */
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
