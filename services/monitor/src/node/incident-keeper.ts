/**
 * Keeps the incident log current and saves it. The log sees every list of findings that anybody asks for, and the keeper asks
 * when nobody else does. Open and recently closed incidents are in a small file, so that a change does not rewrite the month.
 */
import type { AsOf, TimelineEvent } from '@starling/contract';
import { kindOf } from '../core/findings/finding-kinds.ts';
import { eventsOfIncident, isAboutPresence } from '../core/incidents/events.ts';
import { formatIncidents, parseIncidents } from '../core/incidents/stored-incidents.ts';
import { incidentLimits } from '../core/incidents/incident-log.ts';
import type { LoggedIncident } from '../core/incidents/incident.ts';
import type { Findings } from '../core/findings/findings.ts';
import type { Now } from '@starling/gossip';
import type { Scheduler, StoredFile, StoredFileOptions, Task } from '@starling/runtime';

const maxBytes = 64 * 2 ** 20;
/** Computing the findings visits every node, so the pauses grow with the network. */
const pauses = {
  afterRead: { minMs: 1_000, msPerNode: 0.5 },
  afterChange: { minMs: 1_000, msPerNode: 3 },
  otherwise: { minMs: 10_000, msPerNode: 10 },
  otherwiseInLargeNetwork: { minMs: 30_000, msPerNode: 10 },
} as const;
/** The pause between two computations grows with the findings. A sender's notifier does not wait for this pause. */
const pauseMsPerFinding = 20;
/** The recent file is written at most at this rate, so that a flapping finding does not wear out a memory card. */
const writtenBytesPerMs = 10;
const minSaveIntervalMs = 30_000;
/** With this many closed incidents in the recent file, the closed incidents move to the archive. */
const maxRecentClosed = 50;

export interface IncidentKeeperOptions {
  readonly findings: Findings;
  readonly view: { asOf(): AsOf; nodeCount(): number; addEvent(event: TimelineEvent): void };
  readonly scheduler: Scheduler;
  readonly clock: { now(): Now };
  readonly storage: (file: StoredFileOptions) => StoredFile;
}

export class IncidentKeeper {
  /** The factor by which this node has slowed down (PROTOCOL 8.19). It lengthens the shortest pause. */
  slowdown = 1;
  readonly #findings: Findings;
  readonly #view: IncidentKeeperOptions['view'];
  readonly #scheduler: Scheduler;
  readonly #clock: IncidentKeeperOptions['clock'];
  readonly #archiveFile: StoredFile;
  readonly #recentFile: StoredFile;
  /** The incidents that the archive has in their present form. */
  #archived = new WeakSet<LoggedIncident>();
  /** The incidents that have opened or closed since the last tick. */
  readonly #changed: LoggedIncident[] = [];
  #hasUnsavedChange = false;
  #soon: Task | undefined;
  #nextSlice: Task | undefined;
  /** The times of the last new incident and of the saves are on the monotonic clock. */
  #openedAtMs = 0;
  #savedAtMs = 0;
  #maySaveAtMs = Number.NEGATIVE_INFINITY;

  constructor({ findings, view, storage, scheduler, clock }: IncidentKeeperOptions) {
    this.#findings = findings;
    this.#view = view;
    this.#scheduler = scheduler;
    this.#clock = clock;
    // An idle node measures rarely, but must soon notice a new fault, since it may have to look for the fault's cause.
    findings.onStateChange = (): void => {
      this.#soon?.cancel();
      this.#soon = scheduler.after(this.#pauseMs, () => this.tick(clock.now()));
    };
    findings.onOutdatedRead = (): void => {
      // A node that catches up needs its CPU time for the download, so a reader causes no extra computation.
      if (view.asOf().catchingUpSince !== undefined) return;
      const delayMs = findings.computedAtMs + this.#pauseOf('afterRead') - clock.now().monotonicMs;
      // The reader gets its answer first.
      this.#computeInSlices(Math.max(100, delayMs));
    };
    this.#archiveFile = storage({ name: 'incidents.json', maxBytes, content: 'list of past incidents' });
    this.#recentFile = storage({
      name: 'incidents-recent.json',
      maxBytes,
      content: 'list of recent incidents',
      reservedBytes: 131_072,
    });
  }

  /** Reads the saved incidents. Never rejects. */
  async start(): Promise<void> {
    const archived = (await this.#archiveFile.read(parseIncidents)) ?? [];
    const recent = (await this.#recentFile.read(parseIncidents)) ?? [];
    this.#archived = new WeakSet(archived);
    const byId = new Map([...archived, ...recent].map((incident) => [incident.id, incident]));
    this.#findings.restore([...byId.values()]);
    this.#findings.log.onChange = (incident): void => void this.#changed.push(incident);
    this.#findings.log.onTitleSent = (): void => void (this.#hasUnsavedChange = true);
  }

  get #pauseMs(): number {
    // Each member that a joining node downloads is a change of state, and the download needs the CPU time.
    if (this.#findings.hasStateChanged && this.#view.asOf().catchingUpSince === undefined)
      return this.#pauseOf('afterChange');
    return this.#pauseOf(this.#findings.isLarge ? 'otherwiseInLargeNetwork' : 'otherwise');
  }

  #pauseOf(reason: keyof typeof pauses): number {
    const { minMs, msPerNode } = pauses[reason];
    const byFindingsMs = Math.min(pauses.otherwise.minMs, pauseMsPerFinding * this.#findings.foundCount);
    return Math.max(minMs, msPerNode * this.#view.nodeCount(), byFindingsMs, this.slowdown * pauses.afterChange.minMs);
  }

  /** Packets and requests are handled between two slices. */
  #computeInSlices(delayMs: number): void {
    this.#nextSlice ??= this.#scheduler.after(delayMs, () => {
      this.#nextSlice = undefined;
      if (this.#findings.computeSlice()) this.tick(this.#clock.now());
      else this.#computeInSlices(0);
    });
  }

  /** Call it with each measurement of this node. */
  tick({ monotonicMs }: Now): void {
    const { computedAtMs, log } = this.#findings;
    const isDue = monotonicMs - computedAtMs >= this.#pauseMs;
    if (isDue && this.#findings.isLarge) this.#computeInSlices(0);
    else if (isDue) this.#findings.current();
    for (const incident of this.#changed.splice(0)) {
      this.#hasUnsavedChange = true;
      if (incident.outcome === 'open') this.#openedAtMs = monotonicMs;
      this.#addToStream(incident);
    }
    // A crash loses the time since the last save, so a young incident is saved whenever its age has doubled.
    const intervalMs = Math.min(
      incidentLimits.saveIntervalMs,
      Math.max(minSaveIntervalMs, this.#savedAtMs - this.#openedAtMs),
    );
    const isStale = log.openCount > 0 && monotonicMs - this.#savedAtMs >= intervalMs;
    if ((this.#hasUnsavedChange || isStale) && monotonicMs >= this.#maySaveAtMs) void this.#save(monotonicMs);
  }

  /** Saves what has not been saved yet, and waits for earlier writes. Never rejects. */
  async stop({ monotonicMs }: Now): Promise<void> {
    this.#soon?.cancel();
    this.#nextSlice?.cancel();
    if (this.#findings.log.incidents.length > 0) await this.#save(monotonicMs);
  }

  /** The view itself tells the stream when a node goes or returns, since it knows the reason. */
  #addToStream(incident: LoggedIncident): void {
    const { finding, outcome } = incident;
    if (incident.source === 'recorded' || isAboutPresence(incident) || kindOf(finding.cause).isTransient) return;
    const [start, end] = eventsOfIncident(incident);
    const event = outcome === 'open' ? start : end;
    if (event !== undefined) this.#view.addEvent(event);
  }

  async #save(monotonicMs: number): Promise<void> {
    this.#hasUnsavedChange = false;
    this.#savedAtMs = monotonicMs;
    const { incidents } = this.#findings.log;
    const closed = incidents.filter(({ outcome }) => outcome !== 'open');
    if (closed.filter((incident) => !this.#archived.has(incident)).length >= maxRecentClosed) {
      // The archive is written first, so that a crash between the two writes loses nothing.
      this.#maySaveAtMs = Number.POSITIVE_INFINITY;
      await this.#archiveFile.write(formatIncidents(closed));
      if (this.#archiveFile.hasWriteError !== true) this.#archived = new WeakSet(closed);
    }
    const text = formatIncidents(this.#findings.log.incidents.filter((incident) => !this.#archived.has(incident)));
    this.#maySaveAtMs = monotonicMs + text.length / writtenBytesPerMs;
    await this.#recentFile.write(text);
  }
}
