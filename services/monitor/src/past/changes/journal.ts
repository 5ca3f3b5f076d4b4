/**
 * Keeps the list of a machine's recent changes, such as upgrades and restarts. Routine changes, such as a nightly
 * restart, are left out.
 */
import { hourMs } from '@starling/contract';
import { packagesOf } from '@starling/monitor/api';
import { typeDefinitions } from './change-types.ts';
import { withDropped } from './dropped-changes.ts';
import { burstGapMs, isWithin } from './file-changes.ts';
import {
  type JournalEntry,
  type JournalLedger,
  type ChangeType,
  journalKind,
  maxChanges,
  maxJournalBytes,
  maxMarkIds,
} from './record.ts';

/** The times at which each machine change has happened, oldest first, keyed by the change's type and subject. */
export type Occurrences = Readonly<Record<string, readonly number[]>>;

/** Bytes reserved in a journal record for its header fields, such as the kernel version, and for its ledger. */
const headerBytes = 220;
const maxRememberedSubjects = 128;
const maxRememberedTimes = 8;
/** A change that happens this many times in an hour counts as routine, and is left out of the journal. */
const routineTimesPerHour = 4;
/**
 * Two intervals between repetitions of a change count as equal if they differ by less than this. They rarely match
 * exactly, because the machine is scanned only every 30 s.
 */
const periodToleranceMs = 60_000;
/**
 * The timing tolerance for recognizing a repeated change as a daily or weekly job. systemd delays such jobs at random
 * by up to an hour. Jobs with other periods get less tolerance, so that ordinary deployments are not mistaken for
 * scheduled jobs.
 */
const delayedTimers = { periodsMs: [24 * hourMs, 7 * 24 * hourMs], toleranceMs: 1.2 * hourMs } as const;
/**
 * A recurring job both starts and stops. Two such changes that are at most this far apart belong to one run of the job.
 */
const sameRunMs = 90_000;
/** A change that repeats less often than weekly is never left out of the journal as routine, however regular it is. */
const maxPeriodMs = 7.5 * 24 * hourMs;

/**
 * Groups of related change types, such as "started" and "stopped". If a service starts every night, its stops count as
 * routine too.
 */
const workloadTypes: readonly ChangeType[] = ['started', 'restarted', 'stopped'];
const routineGroups: readonly (readonly ChangeType[])[] = [
  workloadTypes,
  ['port-opened', 'port-closed'],
  ['mounted', 'unmounted'],
  ['address-added', 'address-removed'],
  ['clock-step'],
];
const packageTypes: readonly ChangeType[] = ['upgraded', 'installed', 'removed'];
/** The types that a scan of the files finds. */
const scannedTypes: readonly ChangeType[] = ['edited', 'touched', 'folder-changed', 'linked', 'reloaded'];
/** A new container and the restart of its service are one change if they are at most this far apart. */
const replacementMs = 60_000;

/** A finding names no change that is older than this, unless that finding is already open. */
const nameableMs = 20 * 60_000;
/** A full journal keeps the details of this many recent changes for their ways back, even if it must drop other changes. */
const minTransitions = 5;

export class MachineJournal {
  /** Returns true for an entry that a full journal must keep. */
  isPinned: (change: JournalEntry) => boolean = () => false;
  #changes: readonly JournalEntry[];
  readonly #occurrences: Map<string, readonly number[]>;
  #ledger: JournalLedger;

  constructor(changes: readonly JournalEntry[] = [], occurrences: Occurrences = {}, ledger: JournalLedger = {}) {
    this.#ledger = ledger;
    this.#changes = changes;
    this.#occurrences = new Map(Object.entries(occurrences));
  }

  /**
   * The journal's changes, oldest first. Every modification creates a new array, so callers can compare by identity.
   */
  get changes(): readonly JournalEntry[] {
    return this.#changes;
  }

  get ledger(): JournalLedger {
    return this.#ledger;
  }

  /** Adds a person's mark, and remembers the id of its request. */
  addMark(mark: JournalEntry, id?: number): void {
    const { markIds = [] } = this.#ledger;
    if (id !== undefined) this.#ledger = { ...this.#ledger, markIds: [...markIds, id].slice(-maxMarkIds) };
    this.add(mark);
  }

  get occurrences(): Occurrences {
    return Object.fromEntries(this.#occurrences);
  }

  /**
   * Adds a change to the journal. A change that turns out to recur is not added, and its earlier entries are removed.
   */
  add(change: JournalEntry): void {
    if (this.#changes.some((known) => covers(known, change))) return;
    const group = routineGroups.find((types) => types.includes(change.type));
    // Ignore by how much the system clock was set. The amount differs each time, and would keep repeated clock
    // adjustments from being recognized as routine.
    const subjectOf = ({ type, subject }: JournalEntry): string => (type === 'clock-step' ? '' : subject);
    const routineMs =
      group === undefined ? [] : this.#noteOccurrence(`${change.type} ${subjectOf(change)}`, change.atMs);
    if (routineMs.length > 0) {
      const isPartOfRoutine = (other: JournalEntry): boolean =>
        group?.includes(other.type) === true &&
        subjectOf(other) === subjectOf(change) &&
        routineMs.some((atMs) => Math.abs(other.atMs - atMs) <= sameRunMs);
      if (this.#changes.some(isPartOfRoutine)) this.#changes = this.#changes.filter((other) => !isPartOfRoutine(other));
      return;
    }
    // While a package manager is running or a container is being replaced, the change is reported again. Replace its earlier
    // journal entry, which has the same start time.
    const isEarlierForm = ({ type, atMs, subject }: JournalEntry): boolean =>
      type === change.type &&
      atMs === change.atMs &&
      (isPackageRun(change) || (isReplacement(change) && subject === change.subject));
    const kept = this.#changes.filter((other) => !isEarlierForm(other) && !covers(change, other));
    this.#changes = fitChanges(
      [...kept, change].sort((a, b) => a.atMs - b.atMs),
      maxChanges,
      this.isPinned,
      ({ atMs }) => (this.#ledger = { ...this.#ledger, dropped: withDropped(this.#ledger.dropped ?? [], atMs) }),
    );
  }

  /** Removes the entries of single files that have turned out to be rewritten all the time. */
  removeFiles(paths: ReadonlySet<string>): void {
    const isOfFile = ({ type, subject }: JournalEntry): boolean => type === 'edited' && paths.has(subject);
    if (this.#changes.some(isOfFile)) this.#changes = this.#changes.filter((change) => !isOfFile(change));
  }

  /** After the system clock was set by `stepMs`, corrects the timestamps of the changes between `fromMs` and `toMs`. */
  shift(fromMs: number, toMs: number, stepMs: number): void {
    const shifted = this.#changes.map((change) =>
      change.atMs < fromMs || change.atMs > toMs
        ? change
        : {
            ...change,
            atMs: Math.max(0, change.atMs + stepMs),
            ...(change.endMs && { endMs: change.endMs + stepMs }),
            ...(change.transition && {
              transition: { ...change.transition, sinceMs: change.transition.sinceMs + stepMs },
            }),
          },
    );
    this.#changes = shifted.sort((a, b) => a.atMs - b.atMs);
  }

  /**
   * Records that a change has happened. If the change is frequent or periodic, returns the times of its repetitions;
   * otherwise returns an empty array.
   */
  #noteOccurrence(key: string, atMs: number): readonly number[] {
    const earlierMs = this.#occurrences.get(key) ?? [];
    this.#occurrences.delete(key);
    this.#occurrences.set(key, [...earlierMs, atMs].slice(-maxRememberedTimes));
    const [leastRecent = ''] = this.#occurrences.keys();
    if (this.#occurrences.size > maxRememberedSubjects) this.#occurrences.delete(leastRecent);

    const inLastHour = earlierMs.filter((timeMs) => Math.abs(atMs - timeMs) <= hourMs);
    if (inLastHour.length + 1 >= routineTimesPerHour) return [...inLastHour, atMs];
    for (const secondMs of earlierMs) {
      const periodMs = atMs - secondMs;
      // A change that repeats after exactly a day or a week is almost certainly a scheduled job, so one repetition is
      // proof enough.
      if (delayedTimers.periodsMs.some((timerMs) => Math.abs(periodMs - timerMs) <= periodToleranceMs))
        return [secondMs, atMs];
      const toleranceMs = toleranceOfPeriod(periodMs);
      const firstMs = earlierMs.find(
        (timeMs) => timeMs < secondMs && Math.abs(secondMs - timeMs - periodMs) <= toleranceMs,
      );
      if (firstMs !== undefined && periodMs <= maxPeriodMs) return [firstMs, secondMs, atMs];
    }
    return [];
  }
}

/** Returns true if one change says all that another change says. Each scan finds the files of the previous scan again. */
function covers(known: JournalEntry, other: JournalEntry): boolean {
  if (other.type === 'restarted')
    return (
      isReplacement(known) && known.subject === other.subject && Math.abs(known.atMs - other.atMs) <= replacementMs
    );
  if (!scannedTypes.includes(other.type) || known.type !== other.type) return false;
  const { atMs, endMs = atMs } = known;
  // The end may be a restart days after the last write, and a file that was edited in between is another change.
  const lastStartMs = Math.min(endMs, atMs + known.others * burstGapMs);
  // A file that has been read by a restart since the previous scan is news.
  const isApplied = (other.endMs ?? 0) > endMs;
  return isWithin(other.subject, known.subject) && other.atMs >= atMs && other.atMs <= lastStartMs && !isApplied;
}

function isReplacement({ type }: JournalEntry): boolean {
  return type === 'rollout' || type === 'reconfigured';
}

function toleranceOfPeriod(periodMs: number): number {
  const { periodsMs, toleranceMs } = delayedTimers;
  return periodsMs.some((timerMs) => Math.abs(periodMs - timerMs) <= toleranceMs) ? toleranceMs : periodToleranceMs;
}

export function isFoundByScan({ type }: JournalEntry): boolean {
  return scannedTypes.includes(type);
}

export function isPackageRun({ type }: Pick<JournalEntry, 'type'>): boolean {
  return packageTypes.includes(type);
}

/**
 * Shortens a list of changes until it has at most `maxCount` entries and fits in one published record. The changes are
 * grouped by the `weight` of their type, and the largest group loses its oldest entry first. A hundred stopped pods
 * therefore cannot push out one kernel upgrade. Among the changes of files, the merely touched files go first.
 */
export function fitChanges(
  changes: readonly JournalEntry[],
  maxCount: number,
  isPinned: (change: JournalEntry) => boolean = () => false,
  onDropped?: (change: JournalEntry) => void,
): JournalEntry[] {
  let kept = [...changes];
  const bytes = (): number => journalKind.encode({ isObserving: true, kernel: '', system: '', changes: kept }).length;
  const isRecent = ({ atMs, endMs = atMs }: JournalEntry): boolean => endMs > (changes.at(-1)?.atMs ?? 0) - nameableMs;
  while (kept.length > maxCount || headerBytes + bytes() > maxJournalBytes) {
    const unpinned = kept.filter((change) => !isPinned(change));
    // The newest entry tells the present state, so it stays even if all other entries are pinned.
    const candidates = unpinned.length > 1 ? unpinned : kept;
    const least = leastTellingOf(candidates);
    const detailed = kept.length > maxCount ? [] : candidates.filter(({ transition }) => transition !== undefined);
    const [oldest] = detailed;
    const losesDetails =
      oldest !== undefined && (!isRecent(oldest) || (least && isRecent(least) && detailed.length > minTransitions));
    if (losesDetails) kept = kept.map((change) => (change === oldest ? withoutTransition(change) : change));
    else for (const change of kept.splice(least === undefined ? 0 : kept.indexOf(least), 1)) onDropped?.(change);
  }
  return kept;
}

function leastTellingOf(changes: readonly JournalEntry[]): JournalEntry | undefined {
  const classOf = ({ type }: JournalEntry): number => {
    if (type === 'mark') return 0;
    return scannedTypes.includes(type) ? 4 : typeDefinitions[type].weight;
  };
  const classes = [0, 1, 2, 3, 4].map((number) => changes.filter((change) => classOf(change) === number));
  const largest = classes.reduce((a, b) => (b.length > a.length ? b : a));
  return largest.find(({ type }) => type === 'touched') ?? largest[0];
}

function withoutTransition({ transition: _, ...change }: JournalEntry): JournalEntry {
  return change;
}

/** Returns a journal entry without the names of packages, units, containers, pods, programs and files, for privacy. */
export function withoutNames(change: JournalEntry): JournalEntry {
  const { type, subject, others } = change;
  if (isPackageRun(change)) return { ...change, subject: '', detail: '', others: others + packagesOf(subject).length };
  if (isReplacement(change) || workloadTypes.includes(type) || scannedTypes.includes(type)) {
    const { former: _former, units: _units, transition: _transition, ...rest } = change;
    return { ...rest, subject: '', detail: '' };
  }
  return type === 'port-opened' || type === 'port-closed' ? { ...change, detail: '' } : change;
}
