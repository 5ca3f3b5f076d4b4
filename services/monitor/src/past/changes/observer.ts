/** Detects changes on this machine, such as upgrades and restarts, and writes them into the change journal. */
import { formatSpan } from '@starling/contract';
import type { Now } from '@starling/gossip';
import type { Machine } from '../../machine/machine.ts';
import { MachineJournal, type Occurrences } from './journal.ts';
import { changesOfFacts, type MachineFacts } from './machine-facts.ts';
import { PackageLog, type PackagePosition } from './package-log.ts';
import { maxThings, PresenceTracker, type PresenceTypes, type PresentThing } from './presence.ts';
import { type JournalEntry, type JournalLedger, makeChange } from './record.ts';

/** The state of change detection that a node keeps on disk across restarts. */
export interface ObserverState {
  readonly changes: readonly JournalEntry[];
  readonly ledger?: JournalLedger;
  readonly occurrences: Occurrences;
  readonly facts: MachineFacts | null;
  readonly packages: PackagePosition | null;
}

export const emptyObserverState: ObserverState = { changes: [], occurrences: {}, facts: null, packages: null };

type ListName = 'workloads' | 'ports' | 'mounts' | 'addresses';

/** The machine's current workloads, ports, mounts and addresses. Null means "unknown at present". */
export type Lists = Readonly<Record<ListName, readonly PresentThing[] | null>>;

export interface MachineSources {
  readonly machine: Machine;
  readonly facts: () => MachineFacts;
}

const typesOfLists: Readonly<Record<ListName, PresenceTypes>> = {
  workloads: { came: 'started', went: 'stopped', returned: 'restarted' },
  ports: { came: 'port-opened', went: 'port-closed', returned: 'port-opened' },
  mounts: { came: 'mounted', went: 'unmounted', returned: 'mounted' },
  addresses: { came: 'address-added', went: 'address-removed', returned: 'address-added' },
};

/** A service that starts within this time after a boot is part of the boot, and is not recorded as a change. */
const bootDurationMs = 5 * 60_000;
/** The smallest jump of the system clock that is recorded as a change. NTP corrects smaller errors gradually. */
const minClockStepMs = 5_000;

export class MachineObserver {
  readonly journal: MachineJournal;
  readonly #sources: MachineSources;
  readonly #packages: PackageLog;
  readonly #trackers = new Map<ListName, PresenceTracker>();
  #facts: MachineFacts | null;
  #workloads: readonly PresentThing[] = [];
  #previous: (Now & { readonly bootMs: number }) | null = null;
  /** The Unix time of the first observation of this process. */
  #startedAtMs: number | undefined;

  constructor(sources: MachineSources, state: ObserverState) {
    this.journal = new MachineJournal(state.changes, state.occurrences, state.ledger);
    this.#sources = sources;
    this.#packages = new PackageLog(sources.machine, state.packages);
    this.#facts = state.facts;
    for (const [name, types] of Object.entries(typesOfLists))
      this.#trackers.set(name as ListName, new PresenceTracker(types));
  }

  get state(): ObserverState {
    const { changes, occurrences, ledger } = this.journal;
    return { changes, occurrences, ledger, facts: this.#facts, packages: this.#packages.position };
  }

  /**
   * Looks for changes. Every call checks the clock, the versions and the package log, which is cheap. Workloads, ports,
   * mounts and addresses are compared only if `lists` is given.
   */
  observe(now: Now, lists?: Lists): void {
    const uptimeMs = this.#sources.machine.uptimeMs();
    const bootMs = now.wallMs - uptimeMs;
    this.#startedAtMs ??= now.wallMs;
    const changes = this.#checkClock(now, bootMs);
    const facts = this.#sources.facts();
    if (this.#facts !== null) changes.push(...changesOfFacts(this.#facts, facts, bootMs, now.wallMs));
    this.#facts = facts;
    for (const [name, tracker] of this.#trackers) {
      const things = lists?.[name] ?? null;
      if (things !== null) changes.push(...tracker.update(things, now.wallMs, uptimeMs < bootDurationMs));
      this.#sources.machine.reads.noteLimit(`changes of further ${name}`, tracker.isFull, maxThings);
    }
    // The packages of a machine that several nodes share belong to none of them.
    if (this.#sources.machine.host.system.ownAddress === undefined)
      changes.push(...this.#packageChanges(lists, this.#startedAtMs));
    for (const change of changes) this.journal.add(change);
  }

  #packageChanges(lists: Lists | undefined, startedAtMs: number): JournalEntry[] {
    this.#workloads = lists?.workloads ?? this.#workloads;
    const isRunning = (packageName: string): boolean =>
      this.#workloads.some(({ subject }) => subject.split(/[-.@]/)[0] === packageName.split('-')[0]);
    const { reads, root, host } = this.#sources.machine;
    const changes = reads.attempt('changes of packages', () => this.#packages.read(isRunning)) ?? [];
    // A container without the host's files reads the package log of its image. Building the image changed no machine.
    const readsImage = host.system.container !== null && root === '';
    return readsImage ? changes.filter(({ atMs }) => atMs >= startedAtMs) : changes;
  }

  /**
   * Detects that somebody set the system clock. A suspend looks similar, so the clock is compared with the uptime too:
   * the uptime includes suspended time.
   */
  #checkClock(now: Now, bootMs: number): JournalEntry[] {
    const previous = this.#previous;
    this.#previous = { ...now, bootMs };
    if (previous === null) return [];
    const stepMs = Math.round(bootMs - previous.bootMs);
    const driftMs = now.wallMs - previous.wallMs - (now.monotonicMs - previous.monotonicMs);
    if (Math.abs(stepMs) < minClockStepMs || Math.abs(driftMs) < minClockStepMs) return [];
    this.journal.shift(previous.bootMs - minClockStepMs, previous.wallMs, stepMs);
    for (const tracker of this.#trackers.values()) tracker.shift(stepMs);
    return [
      makeChange('clock-step', now.wallMs, `${formatSpan(Math.abs(stepMs) / 1_000)} ${stepMs > 0 ? 'ahead' : 'back'}`),
    ];
  }
}
