/** Plays the library in short-lived programs, and compares the events that they have accepted with what each member has got. */
import { decodeEvents, type EngineEvent, modeLabel, type NodeId, replicaLabel } from '@starling/gossip';
import type { Run } from './run.ts';
import type { SimulatedNode } from './simulated-node.ts';
import type { Watcher } from './watcher.ts';

/** How long `network.stop` waits for a receipt. */
const stopMs = 5_000;
const pollMs = 50;
/** A member that ends sooner after an event need not have got the event or a gap. */
const noticeMs = 60_000;

/** A member must get an event unless the member stays cut off for this long after the event. */
const maxSplitMs = 30_000;
/** A shorter split gives no member a reason to doubt that it knows all senders. */
const noticedSplitMs = 25_000;
const splitCheckMs = 500;

interface AcceptedEvent {
  readonly sender: SimulatedNode;
  readonly incarnation: number;
  readonly atMs: number;
  /** `reported`: the sender's `stop` has rejected. `crashed`: the sender was killed before it had a receipt. */
  fate: 'open' | 'confirmed' | 'reported' | 'crashed';
}

interface Process {
  joinedAtMs: number;
  readonly received: Set<number>;
  readonly lastReceived: Map<NodeId, number>;
  readonly lastGapAtMs: Map<NodeId, number>;
  /** The incarnation in which this process has first met each member. */
  readonly firstIncarnation: Map<NodeId, number>;
  /** The numbers of the accepted events that wait for a turn, and of the events without a receipt. */
  waiting: number[];
  unconfirmed: number[];
  isStopping: boolean;
}

export class EventLedger implements Watcher {
  readonly accepted: AcceptedEvent[] = [];
  deliveries = 0;
  gaps = 0;
  /** The times in which the network was split, with the members that had no path to its largest part. */
  readonly #splits: { readonly fromMs: number; untilMs: number; readonly cutOff: Set<SimulatedNode> }[] = [];
  /** The incarnations, as `ID INCARNATION`, from which another member has got any bundle. */
  readonly #appeared = new Set<string>();
  #hasProgramCrashed = false;
  readonly #run: Run;
  readonly #processes = new Map<SimulatedNode, Process>();
  readonly #programs = new Set<NodeId>();

  constructor(run: Run) {
    this.#run = run;
    run.world.watch(this);
    run.world.promptCreditBytes = 0;
    this.#noteSplit();
  }

  addProgram(isReplica: boolean): SimulatedNode {
    const node = this.#run.world.add();
    node.labels = { [modeLabel]: 'library', ...(isReplica && { [replicaLabel]: 'true' }) };
    this.#programs.add(node.key.id);
    return node;
  }

  broadcast(sender: SimulatedNode): void {
    const { world } = this.#run;
    const process = this.#processes.get(sender);
    if (process === undefined || process.isStopping || world.nowMs < sender.pausedUntilMs) return;
    if (this.#isHandedOver(sender, process)) this.#settle(sender, process, 'reported');
    process.waiting.push(
      this.accepted.push({ sender, incarnation: sender.disk.incarnation, atMs: world.nowMs, fate: 'open' }) - 1,
    );
    if (process.waiting.length === 1) world.give(sender, { type: 'turn-wanted' });
  }

  /** Ends the process as `network.stop` does, and then calls `onEnded`. */
  stop(node: SimulatedNode, onEnded?: () => void): void {
    const { world } = this.#run;
    const process = this.#processes.get(node);
    if (process === undefined || process.isStopping) return;
    process.isStopping = true;
    world.give(node, { type: 'handover-wanted' });
    const deadlineMs = Math.max(world.nowMs, node.pausedUntilMs) + stopMs;
    const poll = (): void => {
      if (this.#processes.get(node) !== process) return onEnded?.();
      if (!node.leaving && (this.#isHandedOver(node, process) || world.nowMs >= deadlineMs)) {
        this.#settle(node, process, 'reported');
        world.leave(node, replicaLabel in node.labels);
      }
      world.schedule(world.nowMs + pollMs, poll);
    };
    poll();
  }

  /** Call this method at the end of the run. */
  check(): void {
    for (const [node, process] of this.#processes) this.#settle(node, process, 'reported');
    for (const [node, process] of this.#processes) this.#checkListener(node, process);
  }

  onLifecycle(node: SimulatedNode, change: 'started' | 'crashed' | 'leaving' | 'departed'): void {
    const process = this.#processes.get(node);
    if (change === 'started') {
      this.#processes.set(node, {
        joinedAtMs: Number.POSITIVE_INFINITY,
        received: new Set(),
        lastReceived: new Map(),
        lastGapAtMs: new Map(),
        firstIncarnation: new Map(),
        waiting: [],
        unconfirmed: [],
        isStopping: false,
      });
    } else if (change !== 'leaving' && process !== undefined) {
      this.#hasProgramCrashed ||= change === 'crashed' && this.#programs.has(node.key.id);
      this.#settle(node, process, 'crashed');
      this.#checkListener(node, process);
      this.#processes.delete(node);
    }
  }

  onEvent(node: SimulatedNode, event: EngineEvent): void {
    const { world, invariants } = this.#run;
    const process = this.#processes.get(node);
    if (process === undefined) return;
    if (process.joinedAtMs > world.nowMs && node.engine?.knowsAllMembers() === true) process.joinedAtMs = world.nowMs;
    if (event.type === 'bundle-merged' && event.via !== null) {
      this.#appeared.add(`${event.origin} ${event.bundle.incarnation}`);
      process.firstIncarnation.getOrInsert(event.origin, event.bundle.incarnation);
    }
    if (event.type === 'turn-granted') world.schedule(world.nowMs, () => this.#submit(node, process), node);
    if (event.type === 'events-received') this.#onBatch(node, process, event.origin, event.batch);
    if (event.type !== 'events-missed') return;
    this.gaps += 1;
    process.lastGapAtMs.set(event.origin, world.nowMs);
    if (event.origin !== node.key.id && !this.#programs.has(event.origin))
      invariants.fail(`node ${node.index} has reported a gap of a node`);
    const wasLongSplit = this.#splits.some(({ fromMs, untilMs }) => untilMs - fromMs >= noticedSplitMs);
    if (!this.#hasProgramCrashed && !wasLongSplit && event.origin === node.key.id)
      invariants.fail(`node ${node.index} has reported a gap under its own id without a cause`);
  }

  #noteSplit(): void {
    const { world } = this.#run;
    const { nowMs } = world;
    const running = new Set(this.#processes.keys());
    const parts = [...running].map((node) => this.#reachedFrom(node));
    const cutOff = running.difference(parts.reduce((a, b) => (b.size > a.size ? b : a), new Set()));
    const last = this.#splits.at(-1);
    if (cutOff.size > 0 && last?.untilMs === nowMs - splitCheckMs) {
      last.untilMs = nowMs;
      for (const node of cutOff) last.cutOff.add(node);
    } else if (cutOff.size > 0) {
      this.#splits.push({ fromMs: nowMs, untilMs: nowMs, cutOff });
    }
    world.schedule(nowMs + splitCheckMs, () => this.#noteSplit());
  }

  #reachedFrom(first: SimulatedNode): Set<SimulatedNode> {
    const { transport } = this.#run.world;
    const reached = new Set([first]);
    for (const node of reached)
      for (const { ends } of node.links.values())
        for (const end of ends)
          if (this.#processes.has(end) && transport.reaches?.(node, end) !== false) reached.add(end);
    return reached;
  }

  #wasCutOff(listener: SimulatedNode, { sender, atMs }: AcceptedEvent): boolean {
    return this.#splits.some(
      ({ fromMs, untilMs, cutOff }) =>
        atMs >= fromMs - splitCheckMs &&
        untilMs + splitCheckMs >= atMs + maxSplitMs &&
        (cutOff.has(listener) || cutOff.has(sender)),
    );
  }

  #submit(node: SimulatedNode, process: Process): void {
    if (this.#processes.get(node) !== process || node.leaving) return;
    const numbers = process.waiting.splice(0);
    process.unconfirmed.push(...numbers);
    const events = numbers.map((number) => ({ topic: 'keys', value: new Uint8Array(Uint32Array.of(number).buffer) }));
    if (events.length > 0) this.#run.world.give(node, { type: 'events-submitted', events });
  }

  #onBatch(node: SimulatedNode, process: Process, origin: NodeId, batch: Uint8Array): void {
    for (const { value } of decodeEvents(batch) ?? []) {
      const number = new Uint32Array(Uint8Array.from(value).buffer)[0] as number;
      const last = process.lastReceived.get(origin) ?? -1;
      if (number <= last) this.#run.invariants.fail(`node ${node.index} got event ${number} after event ${last}`);
      process.lastReceived.set(origin, number);
      process.received.add(number);
      this.deliveries += 1;
    }
  }

  #isHandedOver(node: SimulatedNode, { waiting }: Process): boolean {
    return (
      waiting.length === 0 && node.engine?.unconfirmed().events === 0 && this.#run.world.nowMs >= node.pausedUntilMs
    );
  }

  #settle(node: SimulatedNode, process: Process, otherwise: 'reported' | 'crashed'): void {
    const isConfirmed = this.#isHandedOver(node, process) && node.engine?.unconfirmed().expiredEvents === 0;
    for (const number of [...process.waiting.splice(0), ...process.unconfirmed.splice(0)])
      (this.accepted[number] as AcceptedEvent).fate = isConfirmed ? 'confirmed' : otherwise;
  }

  #checkListener(node: SimulatedNode, process: Process): void {
    const { joinedAtMs, received, lastGapAtMs, firstIncarnation } = process;
    const { world, invariants } = this.#run;
    for (const [number, event] of this.accepted.entries()) {
      const { sender, incarnation, atMs, fate } = event;
      if (atMs < joinedAtMs || atMs > world.nowMs - noticeMs || received.has(number) || fate === 'reported') continue;
      // A program that is killed before any of its bytes has reached a member leaves no trace that a member could notice.
      if (!this.#appeared.has(`${sender.key.id} ${incarnation}`)) continue;
      const what = `event ${number}, which node ${sender.index} accepted at ${(atMs / 1_000).toFixed(3)} s (${fate})`;
      const gapAtMs = Math.max(lastGapAtMs.get(sender.key.id) ?? 0, lastGapAtMs.get(node.key.id) ?? 0);
      // A member that first meets a program in a later incarnation cannot know that an earlier incarnation was recent. The
      // member delivers the later events at once, and the earlier events would then be out of order.
      const isOvertaken = (firstIncarnation.get(sender.key.id) ?? 0) > incarnation;
      if (gapAtMs < atMs) invariants.fail(`node ${node.index} silently lacks ${what}`);
      else if (fate === 'confirmed' && !isOvertaken && !this.#wasCutOff(node, event))
        invariants.fail(`node ${node.index} got a gap for ${what}`);
    }
  }
}
