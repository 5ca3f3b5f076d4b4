/**
 * Knows the containers of Docker or Podman as services, if the operator has given the node the address of the engine's API.
 * The list of containers says what runs, and the stream of events says how a run has ended. While the engine does not answer,
 * the last known state holds.
 */
import type { Task } from '@starling/runtime';
import { type ContainerRun, isServiceRun, newRun, runAfter, runAsListed } from './container-runs.ts';
import {
  type EngineEvent,
  enginePaths,
  type ListedContainer,
  parseContainers,
  parseEvent,
  parseLog,
} from './engine-api.ts';
import { type EventGap, exposedToShutdown, hasEngineRestarted } from './engine-restart.ts';
import { type Files, reasonOf } from '@starling/telemetry/machine';

const listIntervalMs = 60_000;
/** A deployment causes many events at once, and they cause one request for the list. */
const eventDelayMs = 500;
const maxListLagMs = 30_000;
const reconnectMs = 5_000;
/** The engine keeps its latest events, so a node that starts learns of the ends that it has missed. */
const replayMs = 3_600_000;
/** The engine sends its past events at the start of a stream, and does not mark their end. */
const replayDurationMs = 2_000;
const maxReplayedEvents = 1_024;
const maxEndedRuns = 256;

export class ContainerEngine {
  readonly #files: Files;
  readonly #listeners: (() => void)[] = [];
  /** The latest run of each service, by unit. The service with the latest event comes last. */
  readonly #runs = new Map<string, ContainerRun>();
  #address: string | null = null;
  #containers: readonly ListedContainer[] = [];
  #listed: readonly ListedContainer[] | null = null;
  #error: string | null = null;
  #refusal = { reason: '', atMs: Number.NEGATIVE_INFINITY };
  #nextEventMs = 0;
  /** The present stream of events with its first events, or null between two streams. */
  #stream: { readonly openedMs: number; readonly events: EngineEvent[] } | null = null;
  /** Set until the node knows whether the engine has restarted while the node got no events. */
  #gap: EventGap | null = null;
  #nextList: Task | undefined;
  #isListDue = false;

  constructor(files: Files) {
    this.#files = files;
  }

  get isConfigured(): boolean {
    return this.#address !== null;
  }

  /** Why the engine cannot be asked, or null. A proxy may pass on the list and refuse the events, which hides every crash. */
  get error(): string | null {
    const isRefused = this.#files.clock.now().monotonicMs - this.#refusal.atMs < 3 * reconnectMs;
    return this.#error ?? (isRefused ? this.#refusal.reason : null);
  }

  /** The running containers. The array stays the same object until its content changes. */
  get containers(): readonly ListedContainer[] {
    return this.#containers;
  }

  /** All containers, also the containers that do not run. Null until the engine has answered. */
  get listed(): readonly ListedContainer[] | null {
    return this.#listed;
  }

  get runs(): ContainerRun[] {
    return [...this.#runs.values()];
  }

  /** The containers to pass to `restore`, so that a node that stops together with its engine can tell that later. */
  get exposedToShutdown(): readonly string[] {
    return this.#gap?.containerIds ?? exposedToShutdown(this.runs, this.#files.clock.now().wallMs);
  }

  /** Returns the service of the container whose id begins with these digits. */
  unitOf(shortId: string): string | undefined {
    return [...this.#containers, ...this.#runs.values()].find(({ id }) => id.startsWith(shortId))?.unit;
  }

  runOf(unit: string | undefined): ContainerRun | undefined {
    return this.#runs.get(unit ?? '');
  }

  /** Resolves after the first request, so that the first scan of the machine has the names of the containers. */
  async start(address: string | null): Promise<void> {
    this.#address = address;
    if (address === null) return;
    this.#nextEventMs = this.#files.clock.now().wallMs - replayMs;
    await this.#list();
    void this.#followEvents();
  }

  stop(): void {
    this.#address = null;
    this.#nextList?.cancel();
  }

  /** Calls `listener` after each request for the list, which follows each event. */
  onUpdate(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Takes over the runs that the node knew when it last stopped. */
  restore(runs: readonly ContainerRun[], exposedIds: readonly string[]): void {
    for (const saved of runs) {
      const { unit, id, serviceFromMs } = saved;
      const known = this.#runs.get(unit);
      if (known === undefined) {
        // The events of this container have had no effect yet, because they included no start.
        const missed = this.#stream?.events.filter((event) => event.id === id && saved.exit === null) ?? [];
        this.#runs.set(
          unit,
          missed.reduce((run, event) => runAfter(run, event) ?? run, saved),
        );
      } else if (known.id === id) {
        const hasPorts = known.hasPorts || saved.hasPorts;
        this.#runs.set(unit, { ...known, hasPorts, ...(serviceFromMs !== undefined && { serviceFromMs }) });
      }
    }
    if (exposedIds.length > 0) this.#gap = { containerIds: exposedIds, lastEventMs: null };
    this.#listSoon();
  }

  /** Returns the last lines that a service has logged in a span of time, or null if the engine does not tell. */
  async readLog(
    unit: string,
    fromMs: number,
    untilMs: number,
    maxLines: number,
  ): Promise<ReturnType<typeof parseLog> | null> {
    const id = this.runOf(unit)?.id;
    if (id === undefined) return null;
    return this.#ask(enginePaths.logs(id, fromMs, untilMs, maxLines)).then(parseLog, () => null);
  }

  async #ask(path: string, onLine?: (line: string) => void): Promise<Buffer> {
    const { host } = this.#files;
    if (this.#address === null || host.askEngine === undefined) throw new Error('the node has no access');
    return host.askEngine(this.#address, path, onLine);
  }

  async #list(): Promise<void> {
    const askedBeforeMs = this.#nextEventMs;
    try {
      const all = parseContainers((await this.#ask(enginePaths.list)).toString());
      this.#listed = all;
      const running = all.filter(({ isRunning }) => isRunning).sort((a, b) => a.id.localeCompare(b.id));
      if (JSON.stringify(running) !== JSON.stringify(this.#containers)) this.#containers = running;
      // An event that has arrived in the meantime is newer than the list.
      if (askedBeforeMs === this.#nextEventMs) {
        this.#reconcile(all);
        this.#closeGap(all);
      }
      this.#error = null;
    } catch (error) {
      this.#error = reasonOf(error);
    }
    if (this.#address === null) return;
    this.#isListDue = false;
    const isOutdated = askedBeforeMs !== this.#nextEventMs || this.#containers.some((one) => this.#isEnding(one));
    const isSettled = this.#error === null && this.#gap === null;
    this.#listAfter(isOutdated ? eventDelayMs : isSettled ? listIntervalMs : reconnectMs);
    for (const listener of this.#listeners) listener();
  }

  #listAfter(delayMs: number): void {
    this.#nextList?.cancel();
    this.#nextList = this.#files.scheduler.after(delayMs, () => {
      this.#isListDue = true;
      return this.#list();
    });
  }

  /** Corrects the runs whose events were missed, and forgets the oldest runs that have ended. */
  #reconcile(all: readonly ListedContainer[]): void {
    const nowMs = Math.round(this.#files.clock.now().wallMs);
    const ids = new Set(all.map(({ id }) => id));
    for (const [unit, run] of this.#runs) if (!ids.has(run.id)) this.#runs.set(unit, { ...run, isRemoved: true });
    for (const container of this.#containers) {
      const known = this.#runs.get(container.unit);
      const run =
        known?.id === container.id && (known.exit === null || this.#isEnding(container)) ? known : newRun(container);
      this.#runs.set(container.unit, runAsListed(run, container, nowMs));
    }
    // The list does not say whether an end was requested, so the exit code of a signal proves no crash.
    for (const { id, unit, exitCode: code } of all) {
      const run = this.#runs.get(unit);
      if (code === null || run?.id !== id || run.exit !== null) continue;
      const exit = { atMs: nowMs, code, isOutOfMemory: false };
      this.#runs.set(unit, { ...run, exit, mayHideStop: true });
    }
    const running = new Set(this.#containers.map(({ unit }) => unit));
    const ended = this.runs.filter(({ unit }) => !running.has(unit));
    // One-off containers go first, so that a busy build server does not displace the crash of a service.
    const rankOf = (run: ContainerRun): number => Number(run.hasPorts || isServiceRun(run, nowMs));
    ended.sort((a, b) => rankOf(a) - rankOf(b));
    for (const { unit } of ended.slice(0, -maxEndedRuns)) this.#runs.delete(unit);
  }

  /** Marks the runs that the engine's shutdown has ended, once the new stream has had time for its past events. */
  #closeGap(all: readonly ListedContainer[]): void {
    const gap = this.#gap;
    const stream = this.#stream;
    if (gap === null || stream === null) return;
    if (this.#files.clock.now().monotonicMs - stream.openedMs < replayDurationMs) return;
    this.#gap = null;
    if (!hasEngineRestarted(gap, stream.events, all)) return;
    const started = new Set(stream.events.flatMap(({ action, id }) => (action === 'start' ? id : [])));
    for (const [unit, run] of this.#runs)
      if (run.exit !== null && gap.containerIds.includes(run.id) && !started.has(run.id))
        this.#runs.set(unit, { ...run, endedWithEngine: true });
  }

  /** The engine's list can still show a container as running shortly after the container's `die` event. */
  #isEnding({ id, unit }: ListedContainer): boolean {
    const run = this.runOf(unit);
    return run?.id === id && Math.abs(this.#files.clock.now().wallMs - (run.exit?.atMs ?? 0)) < maxListLagMs;
  }

  async #followEvents(): Promise<void> {
    const { clock, scheduler } = this.#files;
    // The request includes the last known event, to show whether the engine still remembers that event.
    const knownMs = Math.min(this.#nextEventMs - 1, Math.floor(clock.now().wallMs));
    const events: EngineEvent[] = [];
    this.#stream = { openedMs: clock.now().monotonicMs, events };
    const onLine = (line: string): void => {
      const event = parseEvent(line);
      if (event === null || this.#address === null) return;
      if (events.length < maxReplayedEvents) events.push(event);
      if (event.atMs !== knownMs) this.#onEvent(event);
    };
    await this.#ask(enginePaths.events(knownMs), onLine).catch((error: unknown) => {
      this.#refusal = { reason: reasonOf(error), atMs: clock.now().monotonicMs };
    });
    if (this.#address === null) return;
    this.#stream = null;
    this.#gap ??= { containerIds: this.exposedToShutdown, lastEventMs: this.#nextEventMs - 1 };
    this.#listSoon();
    scheduler.after(reconnectMs, () => void this.#followEvents());
  }

  #onEvent(event: EngineEvent): void {
    this.#nextEventMs = event.atMs + 1;
    const run = runAfter(this.runOf(event.unit), event);
    this.#runs.delete(event.unit);
    if (run !== undefined) this.#runs.set(event.unit, run);
    this.#listSoon();
  }

  #listSoon(): void {
    if (this.#isListDue) return;
    this.#isListDue = true;
    this.#listAfter(eventDelayMs);
  }
}
