/**
 * Remembers the senders of notifications, because the network forgets a node ten minutes after it has left. Without this
 * memory, a network that has lost its senders would look like a network that never had one.
 *
 * For example, web-1 and web-2 leave. web-3 is now the only sender, publishes both names, and warns of the shortage. When
 * web-3 leaves too, every other node publishes all three names, until a new sender runs. A node that joins meanwhile takes
 * the names over.
 */
import { isExpected, isReplica, minuteMs, type NodeStatus } from '@starling/contract';
import { isPresent, mayVanish, type StateDeclaration, stored } from '@starling/telemetry/records';
import type { FeatureContext, RunningFeature } from '../../core/feature/feature.ts';
import { currentViewOf, type FinderView } from '../../core/findings/finder.ts';
import { notificationsKind, receiversKind } from '../../records/notification-records.ts';
import { type Loss, type Losses, lostSendersKind, maxLosses, noLosses } from './lost-senders-record.ts';

interface KnownSender {
  /** The node's id. It is empty for a sender that this node knows only from the record of another node. */
  readonly id: string;
  readonly name: string;
  readonly receivers: readonly string[];
  /** True for a machine that comes and goes, such as a laptop or a pod. Its departure is no shortage. */
  readonly isEphemeral: boolean;
  /** Unix time since which the sender has been gone. It is set once the sender is no longer expected back. */
  readonly lostSinceMs?: number;
}

export interface RememberedSenders {
  readonly senders: readonly KnownSender[];
  /** The losses that this node has published last. */
  readonly losses: Losses;
}

const storedLosses = stored.list(stored.object({ name: stored.text, sinceMs: stored.time }));

export const sendersFile: StateDeclaration<RememberedSenders> = {
  name: 'senders.json',
  maxBytes: 65_536,
  content: 'known senders of notifications',
  schema: stored.object({
    senders: stored.list(
      stored.object(
        { id: stored.text, name: stored.text, receivers: stored.list(stored.text), isEphemeral: stored.boolean },
        { lostSinceMs: stored.time },
      ),
    ),
    losses: stored.object({ senders: storedLosses, receivers: storedLosses }),
  }),
};

/** How long a sender may be away before it counts as lost. A sender that has left or was forgotten is lost at once. */
const patienceMs = {
  /** A change of the receivers restarts the senders one after the other. */
  withoutReceivers: 5 * minuteMs,
  /** The message about the missing machine comes first, and most machines are back within the hour. */
  failed: 60 * minuteMs,
  /** A machine that was shut down on purpose may be under repair. */
  shutDown: 24 * 60 * minuteMs,
  /** For this long after its start, a node may not know all other nodes yet. */
  start: 2 * minuteMs,
} as const;
/** The records of a node that has only just appeared may still be on their way. */
const newNodeSeconds = 10;
const maxSenders = 32;
const intervalMs = 15_000;

export class SenderMemory {
  #senders: readonly KnownSender[];
  #losses: Losses;
  /** When this run first missed each sender, on the monotonic clock. A time in which this node did not run does not count. */
  #missedAtMs: ReadonlyMap<string, number> = new Map();
  readonly #startMs: number;

  constructor({ senders, losses }: RememberedSenders, monotonicMs: number) {
    this.#senders = senders;
    this.#losses = losses;
    this.#startMs = monotonicMs;
  }

  get remembered(): RememberedSenders {
    return { senders: this.#senders, losses: this.#losses };
  }

  /** Returns the losses that this node should publish. */
  update(view: FinderView, monotonicMs: number): Losses {
    const isStarting = monotonicMs - this.#startMs < patienceMs.start;
    const running = view.nodes.filter((node) => isPresent(node) && view.record(notificationsKind, node.id));
    const present = running.map((node) => describeSender(node, view));
    const removed = this.#removedReceivers(present);
    const absent = this.#absentSenders(view, present, { monotonicMs, isStarting }).map((sender): KnownSender => ({
      ...sender,
      receivers: sender.receivers.filter((name) => !removed.includes(name)),
    }));
    const reached = new Set(
      [...present, ...absent.filter((sender) => !isLost(sender))].flatMap(({ receivers }) => receivers),
    );
    const hasOwnReceiver = (sender: KnownSender): boolean => sender.receivers.some((name) => !reached.has(name));
    // Once two senders run, a lost sender matters only for the receivers that no other sender has.
    const kept = absent.filter(
      (sender) => present.length < 2 || !isLost(sender) || (hasOwnReceiver(sender) && !sender.isEphemeral),
    );
    this.#senders = distinguishedFirst(present, kept).slice(0, maxSenders);
    const lost = kept.filter(isLost).filter(({ isEphemeral }) => !isEphemeral);
    if (present.length === 0) {
      // While the senders are only absent, their own records show the loss.
      const isUnseen = !view.nodes.some((node) => isExpected(node) && view.record(notificationsKind, node.id));
      const gone = kept.filter(isLost).map(lossOf);
      const isCertain = isUnseen || gone.length === kept.length || this.#losses.senders.length > 0;
      return (this.#losses = { senders: isCertain ? gone.slice(0, maxLosses) : [], receivers: [] });
    }
    if (!present.some(({ id }) => id === view.asOf.node)) return (this.#losses = noLosses);
    const isShort = present.length === 1 && this.#hasSpareMachine(view, isStarting);
    const receivers = lost.flatMap(({ receivers: names, lostSinceMs }) =>
      names.flatMap((name) => (reached.has(name) ? [] : { name, sinceMs: lostSinceMs })),
    );
    return (this.#losses = {
      senders: isShort ? lost.map(lossOf).slice(0, maxLosses) : [],
      receivers: receivers.slice(0, maxLosses),
    });
  }

  /** Returns the receivers that the owner has just taken from a running sender. An absent sender has only missed that change. */
  #removedReceivers(present: readonly KnownSender[]): string[] {
    return present.flatMap(({ id, receivers }) => {
      const before = this.#senders.find((sender) => sender.id === id)?.receivers ?? [];
      return before.filter((name) => !receivers.includes(name));
    });
  }

  /** Returns the known senders that do not run, and marks a sender as lost once it is no longer expected back. */
  #absentSenders(
    view: FinderView,
    present: readonly KnownSender[],
    { monotonicMs, isStarting }: { readonly monotonicMs: number; readonly isStarting: boolean },
  ): KnownSender[] {
    // A host that was installed again has a new id, and takes the place of the former sender of its name.
    const runs = new Set(present.flatMap(({ id, name }) => [id, name]));
    const known = this.#senders.length + present.length > 0 ? this.#senders : sendersKnownToOthers(view);
    const absent = known.filter(({ id, name }) => !runs.has(id) && !runs.has(name));
    this.#missedAtMs = new Map(absent.map(({ id }) => [id, this.#missedAtMs.get(id) ?? monotonicMs]));
    return absent.map((sender) => {
      if (isLost(sender)) return sender;
      const node = view.nodes.find(({ id }) => id === sender.id);
      const awayMs = monotonicMs - (this.#missedAtMs.get(sender.id) ?? monotonicMs);
      const isAwaited = node === undefined ? isStarting : awayMs < patienceMsFor(node);
      return isAwaited
        ? sender
        : { ...sender, lostSinceMs: Math.max(0, Math.round(Date.parse(view.asOf.time) - awayMs)) };
    });
  }

  /** A single sender is a shortage only if another machine could send too. A reboot of that machine ends no shortage. */
  #hasSpareMachine(view: FinderView, isStarting: boolean): boolean {
    const others = view.nodes.filter((node) => node.id !== view.asOf.node && isExpected(node));
    if (this.#losses.senders.length > 0) return isStarting || others.length > 0;
    const awaited = new Set(this.#senders.flatMap((sender) => (isLost(sender) ? [] : sender.id)));
    // A sender that only reboots will be the second sender again.
    if (awaited.size > 1) return false;
    return others.some((node) => isPresent(node) && node.stateSinceSeconds >= newNodeSeconds);
  }
}

/** Returns the hook that keeps the memory up to date, stores it, and publishes the losses. */
export async function startSenderMemory(
  context: FeatureContext,
  isSender: boolean,
): Promise<NonNullable<RunningFeature['onEvent']>> {
  const state = await context.state(sendersFile);
  let updatedAtMs = context.clock.now().monotonicMs;
  const { senders = [], losses = noLosses } = state.loaded ?? {};
  // The record of a sender means a shortage, so a new sender must not repeat that the network had no sender.
  const isNewSender = isSender && !senders.some((sender) => sender.id === context.self.id && !isLost(sender));
  const memory = new SenderMemory({ senders, losses: isNewSender ? noLosses : losses }, updatedAtMs);
  context.publish(lostSendersKind, memory.remembered.losses);
  return (event, { monotonicMs }) => {
    const isDue = event.type === 'views-compared' && monotonicMs - updatedAtMs >= intervalMs;
    const isOfMember = event.type === 'member-changed' || event.type === 'member-forgotten';
    if (!isDue && !(isOfMember && memory.remembered.senders.some(({ id }) => id === event.origin))) return;
    if (isSender && context.network.record(notificationsKind, context.self.id) === undefined) return;
    updatedAtMs = monotonicMs;
    context.publish(lostSendersKind, memory.update(currentViewOf(context.network), monotonicMs), { isUrgent: true });
    // A network that never had a sender needs no file.
    if (memory.remembered.senders.length === 0) return;
    state.track(() => memory.remembered);
    void state.save();
  };
}

function describeSender(node: NodeStatus, view: FinderView): KnownSender {
  const { id, name } = node;
  const isEphemeral = isReplica(node) || mayVanish(id, view);
  return { id, name, receivers: view.record(receiversKind, id) ?? [], isEphemeral };
}

/** Returns the senders that were gone before this node joined. */
function sendersKnownToOthers(view: FinderView): KnownSender[] {
  const shown = view.nodes.filter(({ id }) => view.record(notificationsKind, id));
  if (shown.length > 0) return shown.map((node) => describeSender(node, view));
  const published = view.nodes.map(({ id }) => view.record(lostSendersKind, id)?.senders ?? []);
  const losses = published.find(({ length }) => length > 0) ?? [];
  return losses.map(({ name, sinceMs }) => ({ id: '', name, receivers: [], isEphemeral: false, lostSinceMs: sinceMs }));
}

/** Orders the senders so that the limit first drops the running senders whose receivers another running sender has too. */
function distinguishedFirst(present: readonly KnownSender[], absent: readonly KnownSender[]): KnownSender[] {
  const sorted = [...present].sort((a, b) => (a.id < b.id ? -1 : 1));
  const distinct = new Set(new Map(sorted.map((sender) => [sender.receivers.join(), sender])).values());
  return [...distinct, ...absent, ...sorted.filter((sender) => !distinct.has(sender))];
}

function patienceMsFor(node: NodeStatus): number {
  if (!isExpected(node)) return 0;
  if (isPresent(node)) return patienceMs.withoutReceivers;
  return node.state === 'failed' ? patienceMs.failed : patienceMs.shutDown;
}

function isLost(sender: KnownSender): sender is KnownSender & { readonly lostSinceMs: number } {
  return sender.lostSinceMs !== undefined;
}

function lossOf({ name, lostSinceMs }: KnownSender & { readonly lostSinceMs: number }): Loss {
  return { name, sinceMs: lostSinceMs };
}
