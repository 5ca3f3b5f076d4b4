/**
 * What a node remembers of the others across restarts: their last records, and the absent nodes that it dismissed. So a machine
 * that does not return after a power cut of the whole network is missed, and a dismissed one stays forgotten.
 * The node also keeps the decisions of all other nodes (departures.ts), and repeats a decision that a peer has missed.
 */
import { type Scheduler, TaskGroup } from '@starling/runtime';
import {
  type BundleReference,
  decodeBundle,
  encodeBundleReferences,
  type EngineEvent,
  type Input,
  isLaterBundle,
  isNodeId,
  isRetirement,
  kinds,
  limits,
  type MemberState,
  type NodeId,
  type Now,
  peekBundle,
  type Random,
  type StoredBundle,
  toHex,
  TokenBucket,
} from '@starling/gossip';
import type { StateFile } from '../storage/state-file.ts';
import { type Departure, Departures } from './departures.ts';

export interface NetworkMemoryOptions {
  readonly file: Pick<StateFile, 'read' | 'write'>;
  /** The other nodes that are not retired, the absent ones first. */
  readonly nodes: () => readonly { readonly id: NodeId; readonly state: MemberState }[];
  /** Absent nodes that nobody needs to expect. */
  readonly replacedOrRemoved: () => readonly NodeId[];
  /** Returns false while this member has a program certificate, since no member would admit its dismissals. */
  readonly mayDismiss: () => boolean;
  /** The current bundles of a node in the engine, newest first. */
  readonly bundlesOf: (id: NodeId) => readonly StoredBundle[];
  /** The application's kinds whose records are large, and are saved only if room is left. */
  readonly longHistoryKinds?: readonly number[] | undefined;
  readonly feed: (input: Input) => void;
  readonly sampleIntervalMs: number;
  readonly clock: { now(): Now };
  readonly scheduler: Scheduler;
  readonly random: Random;
  readonly onError: (error: unknown) => void;
  readonly log: { info(fields: object, text: string): void };
}

/** On the wall clock, since the monotonic clock starts again with each process. */
interface SavedBundle {
  readonly createdAtMs: number;
  /** Base64. */
  readonly bytes: string;
}

interface SavedDismissal extends BundleReference {
  readonly atMs: number;
}

/** The content of nodes.json. The file of an earlier release may lack the optional fields. */
export interface SavedMemory {
  readonly bundles: readonly SavedBundle[];
  readonly dismissals: readonly SavedDismissal[];
  /** The nodes that have retired or were dismissed, the oldest first. */
  readonly departures?: readonly Departure[] | undefined;
  /** The origins of `bundles` that had failed. */
  readonly failed?: readonly NodeId[] | undefined;
  /** When the file was written, Unix time. */
  readonly savedAtMs?: number | undefined;
}

export const memoryFile = { name: 'nodes.json', maxBytes: 8_000_000, content: 'records of other nodes' } as const;

/**
 * Maximum length of all bundles in the file, in characters. Beyond this length, each node saves a random selection, so
 * that the nodes together save all bundles.
 */
const maxSavedLength = 4_000_000;
/** Long histories are saved after all other bundles, up to this total, so that they never displace a machine. */
const maxLengthWithLongHistory = 5_000_000;
/** Saves that only refresh the records write this many characters a day, within these bounds of their interval. */
const refresh = { dailyLength: 4_000_000, minIntervalMs: 30 * 60_000, maxIntervalMs: 12 * 3_600_000 } as const;
/** The mean rate at which nodes that come and go may cause the file to be written, characters per millisecond. */
const maxSaveRate = 20;
/** Characters that may be written in a day, and at once. Only dismissals and the stop of the node are saved beyond it. */
export const dailySaveBudget = 12_000_000;
/** The records of this many nodes are restored before the first answer. Each takes about two milliseconds. */
const maxRestoredAtStart = 256;
/** Sample intervals after the start at which the others are restored, unless they have appeared by themselves. */
const restoreIntervals = 60;
/** Other nodes may store a few newer bundles of a node than this node stores. */
const sequenceMargin = 100;
/** Average sample intervals between two checks for nodes to dismiss. */
const checkIntervals = 20;
/** No run of a node reaches this sequence. */
const lastSequence = 2 ** 40;
/** The farewell of a node that has just retired follows its other bundles within this time. */
const farewellWaitMs = 500;
/** The record of a dismissal needs this long to reach all nodes, and no other node repeats the dismissal until then. */
const spreadMs = 60_000;

export class NetworkMemory {
  readonly #options: NetworkMemoryOptions;
  #dismissals: readonly SavedDismissal[] = [];
  readonly #departures = new Departures((id) => this.#options.bundlesOf(id)[0]?.bundle);
  /** From the file, until the engine has them. */
  readonly #unrestored = new Map<NodeId, SavedBundle[]>();
  #failedBefore: ReadonlySet<NodeId> = new Set();
  #savedAtMs: number;
  #savedLength = 0;
  readonly #budget: TokenBucket;
  #isCatchingUp = false;
  #haveMembersChanged = false;
  #saveIsDue = false;
  readonly #tasks: TaskGroup;

  constructor(options: NetworkMemoryOptions) {
    this.#options = options;
    this.#tasks = new TaskGroup(options.scheduler, options.onError);
    this.#savedAtMs = options.clock.now().monotonicMs;
    this.#budget = new TokenBucket(dailySaveBudget / 86_400, dailySaveBudget, this.#savedAtMs);
  }

  /** Call it before the engine starts, so that its first view has the nodes of the last one. Never rejects. */
  async start(): Promise<void> {
    const { file, sampleIntervalMs } = this.#options;
    const { bundles = [], dismissals = [], departures = [], failed, savedAtMs } = (await file.read(parseMemory)) ?? {};
    for (const departure of departures) this.#departures.set(departure.nodeId, departure);
    for (const bundle of bundles) {
      const origin = originOf(bundle);
      this.#unrestored.set(origin, [...(this.#unrestored.get(origin) ?? []), bundle]);
    }
    this.#dropOutdated(savedAtMs);
    this.#failedBefore = new Set(failed ?? this.#unrestored.keys());
    this.#dismissals = [...dismissals, ...this.#dismissals];
    if (this.#dismissals.length > 0) this.#publishDismissals();
    // An old nodes.json does not say which nodes had failed. Nodes that do not appear in time count as failed.
    if (failed !== undefined) this.#restoreCredentials(maxRestoredAtStart);
    this.#tasks.after(restoreIntervals * sampleIntervalMs, () => {
      this.#restoreCredentials(this.#unrestored.size);
      this.#tasks.after(restoreIntervals * sampleIntervalMs, () => this.#unrestored.clear());
    });
    this.#check();
  }

  /** Call it for every event of the engine. */
  onEvent(event: EngineEvent): void {
    switch (event.type) {
      case 'bundle-merged':
        this.#followDeparture(event);
        if (this.#unrestored.size > 0) this.#restoreRest(event.origin, event.path === 'restored');
        return;
      case 'forgotten-member-listed':
        if (this.#options.clock.now().wallMs - (this.#departures.get(event.nodeId)?.atMs ?? 0) >= spreadMs)
          this.#repeatDeparture(event.nodeId, event);
        return;
      case 'member-changed':
        this.#departures.setRunning(event.origin, event.state === 'alive');
        if (event.state === 'failed' && this.#maySave) this.#saveSoon();
        else if (event.state === 'failed' || (event.state !== 'suspect' && event.previous !== 'suspect'))
          this.#haveMembersChanged = true;
        return;
      case 'member-forgotten':
        this.#haveMembersChanged = true;
        return;
      case 'views-compared':
        if (this.#haveMembersChanged && this.#maySave && this.#unsavedMs * maxSaveRate >= this.#savedLength)
          this.#saveSoon();
        return;
      case 'catch-up-changed':
        this.#isCatchingUp = event.isActive;
        return;
      default:
        return;
    }
  }

  /**
   * Every node forgets these absent nodes (PROTOCOL 8.10).
   * @param areRunning true for nodes that still run, and are forgotten whenever their present run falls silent
   * @param isUrgent true if a person waits, so that the dismissal is published and saved at once
   */
  dismiss(ids: readonly NodeId[], areRunning = false, isUrgent = false): void {
    const added = ids.flatMap((nodeId) => {
      const newest = this.#options.bundlesOf(nodeId)[0]?.bundle;
      if (newest === undefined) return [];
      const sequence = areRunning ? lastSequence : newest.sequence + sequenceMargin;
      return [{ nodeId, incarnation: newest.incarnation, sequence }];
    });
    if (added.length === 0) return;
    this.#options.log.info({ nodes: added.map(({ nodeId }) => nodeId) }, 'Failed nodes dismissed');
    this.#addDismissals(added, areRunning || isUrgent);
    if (isUrgent) void this.#save();
  }

  /** Returns the decision that has taken the node off the roster, unless the node has returned since. */
  departureOf(id: NodeId): Departure | undefined {
    return this.#departures.get(id);
  }

  /** Ends the periodic work without saving, so that a failed start leaves the file as it was. */
  cancel(): void {
    this.#tasks.cancelAll();
  }

  /** Saves once more. Never rejects. */
  async stop(): Promise<void> {
    this.cancel();
    await this.#save();
  }

  get #unsavedMs(): number {
    return this.#options.clock.now().monotonicMs - this.#savedAtMs;
  }

  get #budgetLeft(): number {
    return this.#budget.available(this.#options.clock.now().monotonicMs);
  }

  get #maySave(): boolean {
    return !this.#isCatchingUp && this.#budgetLeft >= this.#savedLength;
  }

  #addDismissals(added: readonly BundleReference[], isUrgent = false): void {
    const atMs = Math.round(this.#options.clock.now().wallMs);
    const kept = this.#dismissals.filter(({ nodeId }) => !added.some((other) => other.nodeId === nodeId));
    this.#dismissals = [...kept, ...added.map((reference) => ({ ...reference, atMs }))];
    this.#publishDismissals(isUrgent);
    this.#saveSoon();
  }

  /** Dismisses a departed node again whose old bundles return, unless its farewell follows them (PROTOCOL 8.7). */
  #followDeparture(event: Extract<EngineEvent, { type: 'bundle-merged' }>): void {
    const { origin, path } = event;
    this.#departures.onMerged(event, this.#options.clock.now().wallMs);
    // Only the node that gets old bundles first needs to act, and such bundles never begin their way as a push.
    if (path === 'eager' || path === 'own' || !this.#departures.has(origin)) return;
    this.#tasks.after(farewellWaitMs, () => {
      const newest = this.#options.bundlesOf(origin)[0]?.bundle;
      if (newest !== undefined && !isRetirement(newest)) this.#repeatDeparture(origin, newest);
    });
  }

  /** Dismisses only as far as `seen`, so that a false dismissal of all future bundles does not outlive its author. */
  #repeatDeparture(nodeId: NodeId, seen: Omit<BundleReference, 'nodeId'>): void {
    if (!this.#departures.has(nodeId)) return;
    if (this.#dismissals.some((own) => own.nodeId === nodeId && !isLaterBundle(seen, own))) return;
    this.#options.log.info({ node: nodeId }, 'Old records of a removed node have returned, and are dismissed');
    this.#addDismissals([{ nodeId, incarnation: seen.incarnation, sequence: seen.sequence + sequenceMargin }], true);
  }

  /** A node that was off for long cannot know which of its absent nodes have been retired. Its peers tell it the others. */
  #dropOutdated(savedAtMs = Number.NEGATIVE_INFINITY): void {
    const oldestMs = this.#options.clock.now().wallMs - limits.failedRetentionMs;
    if (savedAtMs >= oldestMs) return;
    for (const [id, bundles] of this.#unrestored)
      if (bundles.every(({ createdAtMs }) => createdAtMs < oldestMs)) this.#unrestored.delete(id);
  }

  #check(): void {
    const { replacedOrRemoved, sampleIntervalMs, random } = this.#options;
    this.dismiss(replacedOrRemoved());
    const pacedMs = (86_400_000 * this.#savedLength) / refresh.dailyLength;
    const refreshIntervalMs = Math.min(refresh.maxIntervalMs, Math.max(refresh.minIntervalMs, pacedMs));
    // Saves that only refresh the records leave half of the budget to the saves after a change.
    if (this.#unsavedMs >= refreshIntervalMs && this.#budgetLeft - this.#savedLength >= dailySaveBudget / 2)
      this.#saveSoon();
    // Several nodes may know that a pod was removed. At different times, since the first one dismisses it for all.
    this.#tasks.after(checkIntervals * sampleIntervalMs * (0.5 + random()), () => this.#check());
  }

  #publishDismissals(isUrgent = false): void {
    // Dismissals do not expire, since a node that was cut off for weeks still remembers the dismissed nodes.
    this.#dismissals = this.#dismissals.slice(-limits.maxDismissals);
    if (!this.#options.mayDismiss()) return;
    const payload = encodeBundleReferences(this.#dismissals);
    this.#options.feed({ type: 'records-submitted', records: [{ kind: kinds.dismissals, payload, isUrgent }] });
  }

  /** The engine admits the other bundles of a node only after one with its credential. */
  #restoreCredentials(maxNodes: number): void {
    for (const [id, bundles] of [...this.#unrestored].slice(0, maxNodes)) this.#restore(id, bundles, hasCredential);
  }

  /** The engine has merged a bundle of this node. If a peer sent it, the peers also send the rest. */
  #restoreRest(id: NodeId, isRestored: boolean): void {
    const bundles = this.#unrestored.get(id) ?? [];
    this.#unrestored.delete(id);
    if (isRestored) this.#restore(id, bundles, (bundle) => !hasCredential(bundle));
  }

  /** `all`: the bundles of the node, newest first. */
  #restore(id: NodeId, all: readonly SavedBundle[], isSelected: (bundle: SavedBundle) => boolean): void {
    const saved = all.filter(isSelected);
    const failed = this.#failedBefore.has(id) && saved[0] === all[0] ? [id] : [];
    const { clock, feed } = this.#options;
    const { wallMs } = clock.now();
    const bundles = saved.map((bundle) => ({
      bytes: bytesOf(bundle),
      ageMs: Math.max(0, wallMs - bundle.createdAtMs),
    }));
    if (bundles.length > 0) feed({ type: 'records-restored', bundles, failed });
  }

  /** Waits a moment, since several nodes may fail at once. */
  #saveSoon(): void {
    if (this.#saveIsDue) return;
    this.#saveIsDue = true;
    this.#tasks.after(this.#options.sampleIntervalMs, () => void (this.#saveIsDue && this.#save()));
  }

  #save(): Promise<void> {
    this.#saveIsDue = this.#haveMembersChanged = false;
    this.#savedAtMs = this.#options.clock.now().monotonicMs;
    const savedAtMs = Math.round(this.#options.clock.now().wallMs);
    const departures = this.#departures.size === 0 ? undefined : [...this.#departures.values()];
    const memory: SavedMemory = { ...this.#nodesToSave(), dismissals: this.#dismissals, departures, savedAtMs };
    const text = `${JSON.stringify(memory)}\n`;
    this.#savedLength = text.length;
    this.#budget.spend(text.length, this.#savedAtMs);
    return this.#options.file.write(text);
  }

  /** Encodes a node only when its turn comes, since the file has room for few of a large network. */
  *#candidates(): Generator<{
    readonly id: NodeId;
    readonly hasFailed: boolean;
    readonly bundles: readonly SavedBundle[];
    readonly longHistory: readonly SavedBundle[];
  }> {
    const { nodes, bundlesOf, longHistoryKinds = [], clock } = this.#options;
    const { wallMs, monotonicMs } = clock.now();
    for (const { id, state } of nodes()) {
      const bundles: SavedBundle[] = [];
      const longHistory: SavedBundle[] = [];
      for (const [index, { bundle, createdAtMs, currentKinds }] of bundlesOf(id).entries()) {
        // The newest bundle tells when the node was last heard, so that bundle is always saved.
        const isLongHistory = index > 0 && currentKinds.every((kind) => longHistoryKinds.includes(kind));
        (isLongHistory ? longHistory : bundles).push({
          createdAtMs: Math.round(wallMs - monotonicMs + createdAtMs),
          bytes: Buffer.from(bundle.bytes).toString('base64'),
        });
      }
      yield { id, hasFailed: state === 'failed', bundles, longHistory };
    }
    for (const [id, bundles] of this.#unrestored)
      yield { id, hasFailed: this.#failedBefore.has(id), bundles, longHistory: [] };
  }

  #nodesToSave(): Pick<SavedMemory, 'bundles' | 'failed'> {
    const saved = { bundles: [] as SavedBundle[], failed: [] as NodeId[] };
    let length = 0;
    const longHistories: SavedBundle[] = [];
    for (const { id, hasFailed, bundles, longHistory } of this.#candidates()) {
      const nodeLength = bundles.reduce((sum, { bytes }) => sum + bytes.length, 0);
      if (length + nodeLength > maxSavedLength) break;
      length += nodeLength;
      saved.bundles.push(...bundles);
      longHistories.push(...longHistory);
      if (hasFailed) saved.failed.push(id);
    }
    for (const bundle of longHistories) {
      length += bundle.bytes.length;
      if (length > maxLengthWithLongHistory) break;
      saved.bundles.push(bundle);
    }
    return saved;
  }
}

function hasCredential(bundle: SavedBundle): boolean {
  const decoded = decodeBundle(bytesOf(bundle));
  return decoded.ok && decoded.value.has(kinds.credential);
}

function bytesOf({ bytes }: SavedBundle): Uint8Array {
  return new Uint8Array(Buffer.from(bytes, 'base64'));
}

function originOf(bundle: SavedBundle): NodeId {
  return toHex(peekBundle(bytesOf(bundle))?.origin ?? new Uint8Array());
}

/** @throws Error with a message for people */
function parseMemory(text: string): SavedMemory {
  const isNumber = (value: unknown) => Number.isSafeInteger(value);
  const { bundles, dismissals, departures, failed, savedAtMs } = JSON.parse(text) as Partial<SavedMemory>;
  const isReference = ({ nodeId, incarnation, sequence }: BundleReference): boolean =>
    isNodeId(nodeId) && [incarnation, sequence].every(isNumber);
  const isValid =
    Array.isArray(bundles) &&
    bundles.every(({ createdAtMs, bytes }) => isNumber(createdAtMs) && typeof bytes === 'string') &&
    Array.isArray(failed ?? []) &&
    Array.isArray(dismissals) &&
    dismissals.every((dismissal) => isReference(dismissal) && isNumber(dismissal.atMs)) &&
    (departures ?? []).every((departure) => isReference(departure) && isNumber(departure.atMs ?? 0));
  if (!isValid) throw new Error('The file is damaged');
  return { bundles, dismissals, departures, failed, savedAtMs: isNumber(savedAtMs) ? savedAtMs : undefined };
}
