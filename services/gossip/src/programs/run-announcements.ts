/**
 * Finds the batches that no later batch reveals as missing (PROTOCOL 7.19). Each member tells its peers how far a run goes
 * when the run has paused, and tells a new peer of all recent runs. So a member that was stalled or cut off learns even of a
 * short job that has come and gone meanwhile.
 *
 * A run is announced even if its events are gone, and an announced run that no peer sends is a gap. So no limit of the log and
 * no change of the roots hides a loss. An announcement is not signed, so only signed bundles decide which batches exist.
 */
import { isTooBusyForRepair } from '../admission/program-limits.ts';
import type { Outbox } from '../dissemination/outbox.ts';
import { toHex } from '../format/bytes.ts';
import { protocolCapabilities } from '../format/capabilities.ts';
import type { AnnouncedRun, BundleId } from '../format/message.ts';
import { limits } from '../limits.ts';
import { BoundedMap } from '../state/bounded-map.ts';
import type { Context } from '../state/context.ts';
import type { Origin } from '../state/origin.ts';
import type { PeerConnection } from '../state/peers.ts';
import type { EventLog } from './event-log.ts';
import type { EventRun } from './event-run.ts';
import type { EventSender } from './event-sender.ts';

interface KnownRun extends BundleId {
  readonly lastAtMs: number;
}

/** A run of which peers have announced more than this member has. */
interface MissingRun extends KnownRun {
  /** The latest announcer comes first. */
  readonly announcers: readonly PeerConnection[];
  requests: number;
}

interface LostRun extends KnownRun {
  readonly givenUpAtMs: number;
}

export class RunAnnouncements {
  readonly #context: Context;
  readonly #outbox: Outbox;
  readonly #log: EventLog;
  readonly #news = new Map<EventRun, EventSender>();
  /** The new peers whose capabilities have not arrived yet. */
  readonly #newPeers = new Set<PeerConnection>();
  /** By prefix and incarnation. */
  readonly #missing = new Map<string, MissingRun>();
  /** The announced runs that no peer has sent, by prefix and incarnation. This member announces them in turn. */
  readonly #lost = new BoundedMap<string, LostRun>(limits.maxMissing);

  constructor(context: Context, outbox: Outbox, log: EventLog) {
    this.#context = context;
    this.#outbox = outbox;
    this.#log = log;
  }

  onNews(sender: EventSender, run: EventRun): void {
    const { nowMs, timers } = this.#context;
    this.#news.set(run, sender);
    timers.setNoLaterThan('announce-runs', Math.max(nowMs + limits.graftDelayMs, run.lastAtMs + limits.runPauseMs));
  }

  /** Call this method when the timer `announce-runs` is due. */
  announce(): void {
    const { nowMs, timers, peers } = this.#context;
    const paused = [...this.#news].filter(([run]) => run.lastAtMs + limits.runPauseMs <= nowMs);
    for (const [run] of paused) this.#news.delete(run);
    if (this.#news.size > 0) timers.setNoLaterThan('announce-runs', nowMs + limits.dataAnnounceIntervalMs);
    const runs = paused.map(([run, sender]) => knownRunOf(sender, run));
    for (const peer of peers.connected()) this.#send(peer, runs);
  }

  onPeerUp(peer: PeerConnection): void {
    this.#newPeers.add(peer);
    this.informNewPeers();
  }

  onPeerDown(peer: PeerConnection): void {
    this.#newPeers.delete(peer);
  }

  /** Call this method when the capabilities of a member have arrived. */
  informNewPeers(): void {
    for (const peer of this.#newPeers) {
      if (!this.#context.capabilities.peerHas(peer, protocolCapabilities.keepsEvents)) continue;
      this.#newPeers.delete(peer);
      const senders = [...this.#log.senders()];
      const logged = senders.flatMap((sender) => sender.runs.map((run) => knownRunOf(sender, run)));
      this.#send(peer, [...logged, ...this.#lost.values()]);
    }
  }

  onAnnounced(peer: PeerConnection, runs: readonly AnnouncedRun[]): void {
    const { nowMs, timers } = this.#context;
    for (const { prefix, incarnation, sequence, ageMs } of runs) {
      const lastAtMs = nowMs - ageMs;
      // An older run that has ended before this member's start is of no use to this member or to its peers.
      if (ageMs > limits.eventLogMs && this.#log.precedesStart(lastAtMs)) continue;
      const key = keyOf({ prefix, incarnation });
      const known = this.#missing.get(key);
      const others = known?.announcers.filter((other) => other !== peer) ?? [];
      const announcers = [peer, ...others].slice(0, limits.maxAnnouncers);
      // A peer that repeats itself must not put off the gap.
      const isRepeated = known?.announcers.includes(peer) === true && this.#lacks(known);
      const missing = {
        prefix: prefix.slice(),
        incarnation,
        sequence: Math.max(sequence, known?.sequence ?? 0),
        lastAtMs,
        announcers,
        requests: isRepeated ? known.requests : 0,
      };
      if (!this.#lacks(missing)) continue;
      if (known === undefined && this.#missing.size >= limits.maxMissing) return this.#reportOverflow();
      this.#missing.set(key, missing);
      this.#expectIfEarlier(missing);
      timers.setNoLaterThan('fetch-runs', nowMs + limits.eventReorderMs);
    }
  }

  /** Call this method before the log gets the first bundle of an origin, so that the origin's earlier runs keep their turn. */
  onNewOrigin(origin: Origin): void {
    for (const missing of this.#missing.values())
      if (origin.compareToPrefix(missing.prefix) === 0) this.#expectIfEarlier(missing);
  }

  /** Call this method when the timer `fetch-runs` is due. */
  fetch(): void {
    const { nowMs, timers, slowdown, catchUpPhase } = this.#context;
    const lost: KnownRun[] = [];
    const grafts = new Map<PeerConnection, BundleId[]>();
    for (const [key, missing] of catchUpPhase.isActive ? [] : this.#missing) {
      if (!this.#lacks(missing)) {
        this.#missing.delete(key);
      } else if (missing.requests < limits.maxEventRequests) {
        this.#request(missing, grafts);
      } else {
        const { prefix, incarnation, sequence, lastAtMs } = missing;
        const run = { prefix, incarnation, sequence, lastAtMs };
        this.#missing.delete(key);
        this.#lost.set(key, { ...run, givenUpAtMs: nowMs });
        lost.push(run);
      }
    }
    for (const [peer, ids] of grafts)
      for (const wanted of splitForMessages(ids)) this.#outbox.send(peer, { type: 'graft', wanted });
    this.#reportLost(lost);
    if (this.#missing.size > 0) timers.setNoLaterThan('fetch-runs', nowMs + 2 * slowdown.factor * limits.graftDelayMs);
  }

  /** Nobody announces a run again, so a run that finds no room is lost. Its sender may be unknown here. */
  #reportOverflow(): void {
    this.#context.reportLimitReached('maxMissing');
    this.#context.emit({ type: 'events-missed', origin: this.#context.config.self });
  }

  /** The members behind this member lack these runs too, unless another path has brought the runs to them. */
  #reportLost(runs: readonly KnownRun[]): void {
    const { peers, config } = this.#context;
    for (const peer of peers.connected()) this.#send(peer, runs);
    const owed = runs.filter(({ lastAtMs }) => !this.#log.precedesStart(lastAtMs));
    for (const origin of new Set(owed.map(({ prefix }) => this.#log.findByPrefix(prefix)?.id ?? config.self)))
      this.#context.emit({ type: 'events-missed', origin });
  }

  /** Adds the run to the graft for each announcer in turn, or for the other peers if the announcers are gone. */
  #request(missing: MissingRun, grafts: Map<PeerConnection, BundleId[]>): void {
    const { peers, nowMs } = this.#context;
    const { prefix, incarnation, announcers } = missing;
    const connected = announcers.filter(({ phase }) => phase === 'connected');
    const candidates = connected.length > 0 ? connected : peers.connected();
    const peer = candidates[missing.requests % candidates.length];
    if (peer === undefined) {
      // A member that is cut off keeps its requests for as long as its peers keep the batches.
      if (nowMs > missing.lastAtMs + limits.eventLogMs) missing.requests += 1;
      return;
    }
    this.#expectIfEarlier(missing);
    const origin = this.#context.origins.findByPrefix(prefix);
    // The comparison with a new peer brings the current records anyway.
    if (peer.catchUp !== null || (origin !== undefined && isTooBusyForRepair(origin, this.#context))) return;
    missing.requests += 1;
    const sequence = origin === undefined ? 0 : (this.#log.senderOf(origin.id)?.find(incarnation)?.lastSequence ?? 0);
    const requested = grafts.get(peer) ?? [];
    requested.push({ prefix, incarnation, sequence });
    grafts.set(peer, requested);
  }

  #expectIfEarlier({ prefix, incarnation, lastAtMs }: MissingRun): void {
    const origin = this.#context.origins.findByPrefix(prefix) ?? this.#log.findByPrefix(prefix)?.origin ?? null;
    if (origin !== null && incarnation < origin.incarnation) this.#log.expectEarlierRun(origin, incarnation, lastAtMs);
  }

  #lacks(missing: MissingRun): boolean {
    const { origins, config } = this.#context;
    const { prefix, incarnation, sequence } = missing;
    const lost = this.#lost.get(keyOf(missing));
    // The sequence of a lost run may be invented, so its gap covers only the bundles from before that gap.
    if (sequence === 0 || (lost !== undefined && sequence <= lost.sequence && missing.lastAtMs <= lost.givenUpAtMs))
      return false;
    const sender = this.#log.findByPrefix(prefix);
    // The log drops a forgotten sender that has left without any event. A peer that has missed the farewell announces a crash.
    if (sender === undefined)
      return sequence > 1 || origins.newestForgotten(prefix)?.bundle.incarnation !== incarnation;
    if (sender.id === config.self || sender.hasDropped(incarnation)) return false;
    const run = sender.find(incarnation);
    // Sequence 1 stands for a crash before any batch.
    return run === undefined || Math.max(1, run.lastSequence) < sequence;
  }

  /** Omits the runs that have no events, or that are too old. */
  #send(peer: PeerConnection, known: readonly KnownRun[]): void {
    const { capabilities, nowMs } = this.#context;
    if (!capabilities.peerHas(peer, protocolCapabilities.keepsEvents)) return;
    const runs = known
      .map(({ prefix, incarnation, sequence, lastAtMs }) => ({
        prefix,
        incarnation,
        sequence,
        ageMs: nowMs - lastAtMs,
      }))
      .filter(({ sequence, ageMs }) => sequence > 0 && ageMs <= limits.retentionMs);
    for (const part of splitForMessages(runs)) this.#outbox.send(peer, { type: 'runs', runs: part });
  }
}

function* splitForMessages<T>(entries: readonly T[]): Generator<T[]> {
  for (let from = 0; from < entries.length; from += limits.maxRequestedOrigins)
    yield entries.slice(from, from + limits.maxRequestedOrigins);
}

function keyOf({ prefix, incarnation }: Omit<BundleId, 'sequence'>): string {
  return `${toHex(prefix)} ${incarnation}`;
}

function knownRunOf({ prefix }: EventSender, { incarnation, lastSequence, lastAtMs }: EventRun): KnownRun {
  return { prefix, incarnation, sequence: lastSequence, lastAtMs };
}
