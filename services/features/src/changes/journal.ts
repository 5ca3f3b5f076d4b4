/**
 * The changes that a machine keeps: routine changes are left out, and a flood of one kind cannot displace the others.
 */
import { typeDefinitions } from './change-types.js';
import { type JournalEntry, type ChangeType, journalKind, maxChanges, maxJournalBytes } from './record.js';

/** The times at which each change has happened, oldest first, by type and subject. */
export type Occurrences = Readonly<Record<string, readonly number[]>>;

/** Room for the fields of a journal record beside its changes. */
const headerBytes = 140;
const maxRememberedSubjects = 128;
const maxRememberedTimes = 8;
/** A change that happens this often in an hour is routine, even at irregular times. */
const routineTimesPerHour = 4;
const hourMs = 3_600_000;
/** Scans are 30 s apart, so two equal periods can seem to differ by this much. */
const periodToleranceMs = 60_000;
/**
 * systemd delays daily and weekly timers by up to an hour. Other periods do not get this tolerance, because some three
 * of the remembered times would then match by chance, and most deployments would count as routine.
 */
const delayedTimers = { periodsMs: [24 * hourMs, 7 * 24 * hourMs], toleranceMs: 1.2 * hourMs } as const;
/** The start and the end of one routine run are at most this far from a remembered time. */
const sameRunMs = 90_000;
/** Changes that are more than a week apart are not routine, however regular they are. */
const maxPeriodMs = 7.5 * 24 * hourMs;

/** The change types of one group start and stop the same thing, so one routine covers the whole group. */
const workloadTypes: readonly ChangeType[] = ['started', 'restarted', 'stopped'];
const routineGroups: readonly (readonly ChangeType[])[] = [
  workloadTypes,
  ['port-opened', 'port-closed'],
  ['mounted', 'unmounted'],
  ['address-added', 'address-removed'],
  ['clock-step'],
];
const packageTypes: readonly ChangeType[] = ['upgraded', 'installed', 'removed'];

export class MachineJournal {
  #changes: readonly JournalEntry[];
  readonly #occurrences: Map<string, readonly number[]>;

  constructor(changes: readonly JournalEntry[] = [], occurrences: Occurrences = {}) {
    this.#changes = changes;
    this.#occurrences = new Map(Object.entries(occurrences));
  }

  /** Oldest first. The array is replaced whenever its content changes. */
  get changes(): readonly JournalEntry[] {
    return this.#changes;
  }

  get occurrences(): Occurrences {
    return Object.fromEntries(this.#occurrences);
  }

  /** Adds a change. If the change turns out to be routine, its earlier occurrences are removed instead. */
  add(change: JournalEntry): void {
    const group = routineGroups.find((types) => types.includes(change.type));
    // Clock steps differ in size, so their subject is ignored when looking for a routine.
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
    // A run of the package manager is reported again until it ends, with the same start time.
    const kept = this.#changes.filter(
      (other) => !(isPackageRun(other) && isPackageRun(change) && other.atMs === change.atMs),
    );
    this.#changes = fitChanges(
      [...kept, change].sort((a, b) => a.atMs - b.atMs),
      maxChanges,
    );
  }

  /** Moves the changes between two times by the size of a clock step, so that their ages stay true. */
  shift(fromMs: number, toMs: number, stepMs: number): void {
    const shifted = this.#changes.map((change) =>
      change.atMs < fromMs || change.atMs > toMs ? change : { ...change, atMs: Math.max(0, change.atMs + stepMs) },
    );
    this.#changes = shifted.sort((a, b) => a.atMs - b.atMs);
  }

  /** Returns the times that form a routine with this occurrence; empty if there is no routine. */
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
      const toleranceMs = toleranceOfPeriod(periodMs);
      const firstMs = earlierMs.find(
        (timeMs) => timeMs < secondMs && Math.abs(secondMs - timeMs - periodMs) <= toleranceMs,
      );
      if (firstMs !== undefined && periodMs <= maxPeriodMs) return [firstMs, secondMs, atMs];
    }
    return [];
  }
}

function toleranceOfPeriod(periodMs: number): number {
  const { periodsMs, toleranceMs } = delayedTimers;
  return periodsMs.some((timerMs) => Math.abs(periodMs - timerMs) <= toleranceMs) ? toleranceMs : periodToleranceMs;
}

export function isPackageRun({ type }: Pick<JournalEntry, 'type'>): boolean {
  return packageTypes.includes(type);
}

/**
 * Returns at most `maxCount` changes that fit in a record. Marks, and the changes of each weight, are classes; the
 * largest class loses its oldest change first. So a hundred pods that stop do not displace one kernel upgrade.
 */
export function fitChanges(changes: readonly JournalEntry[], maxCount: number): JournalEntry[] {
  const kept = [...changes];
  const classOf = ({ type }: JournalEntry): number => (type === 'mark' ? 0 : typeDefinitions[type].weight);
  const bytes = (): number => journalKind.encode({ isObserving: true, kernel: '', system: '', changes: kept }).length;
  while (kept.length > maxCount || headerBytes + bytes() > maxJournalBytes) {
    const sizes = [0, 1, 2, 3].map((number) => kept.filter((change) => classOf(change) === number).length);
    const largest = sizes.indexOf(Math.max(...sizes));
    kept.splice(
      kept.findIndex((change) => classOf(change) === largest),
      1,
    );
  }
  return kept;
}

/** Returns the change without the names of packages, units, containers, pods and programs. */
export function withoutNames(change: JournalEntry): JournalEntry {
  const { type, subject, others } = change;
  if (isPackageRun(change))
    return { ...change, subject: '', detail: '', others: others + (subject === '' ? 0 : subject.split(', ').length) };
  if (type === 'rollout' || workloadTypes.includes(type)) return { ...change, subject: '', detail: '' };
  return type === 'port-opened' || type === 'port-closed' ? { ...change, detail: '' } : change;
}
