/** Remembers the machines that have left the network for good, because their series are lacking in every chart of their time. */
import { isProgram, type NodeStatus } from '@starling/contract';
import { BoundedMap, type EngineEvent, type NodeId } from '@starling/gossip';
import { type State, type StateDeclaration, stored } from '../../feature/state.ts';

export interface RemovedMachine {
  readonly name: string;
  /** The Unix time at which the machine stopped. */
  readonly untilMs: number;
}

export const removedMachinesFile: StateDeclaration<readonly RemovedMachine[]> = {
  name: 'removed-machines.json',
  maxBytes: 16_384,
  content: 'list of removed machines',
  schema: stored.list(stored.object({ name: stored.text, untilMs: stored.time })),
};

/** The latest removals cover the times of all earlier removals. */
const maxRemoved = 16;
/** Two nodes date one removal at most this far apart. */
const sameRemovalMs = 10_000;
const maxAbsent = 1_024;

export class RemovedMachines {
  list: readonly RemovedMachine[];
  readonly #state: State<readonly RemovedMachine[]>;
  readonly #statuses: () => readonly NodeStatus[];
  /** When a machine is forgotten, the view no longer has its name. Null marks a program, which stores no series. */
  readonly #absent = new BoundedMap<NodeId, RemovedMachine | null>(maxAbsent);

  constructor(state: State<readonly RemovedMachine[]>, statuses: () => readonly NodeStatus[]) {
    this.list = state.loaded ?? [];
    this.#state = state;
    this.#statuses = statuses;
  }

  onEvent(event: EngineEvent, nowMs: number): void {
    if (event.type === 'member-forgotten') return this.#remove(event.origin, nowMs);
    if (event.type !== 'member-changed') return;
    // A machine that Kubernetes has deleted is forgotten while it is still suspect.
    if (event.state === 'alive') return void this.#absent.delete(event.origin);
    const member = this.#statuses().find(({ id }) => id === event.origin);
    if (isProgram(member ?? {})) return void this.#absent.set(event.origin, null);
    const { name = '', leftSince, missingSince } = member ?? {};
    const since = leftSince ?? missingSince;
    this.#absent.set(event.origin, { name, untilMs: since === undefined ? nowMs : Date.parse(since) });
  }

  #remove(id: NodeId, nowMs: number): void {
    const absent = this.#absent.get(id);
    this.#absent.delete(id);
    if (absent === null) return;
    const { name, untilMs } = absent ?? { name: '', untilMs: nowMs };
    this.add([{ name, untilMs: Math.max(0, Math.round(untilMs)) }]);
  }

  /** Adds the removals that are not known yet. A removal only marks a time as incomplete, so the word of one peer is enough. */
  add(machines: readonly RemovedMachine[]): void {
    const all = [...this.list];
    for (const { name, untilMs } of machines.slice(0, maxRemoved))
      if (!all.some((known) => known.name === name && known.untilMs > untilMs - sameRemovalMs))
        all.push({ name, untilMs });
    if (all.length === this.list.length) return;
    this.list = all.sort((a, b) => b.untilMs - a.untilMs).slice(0, maxRemoved);
    this.#state.track(() => this.list);
    void this.#state.save();
  }
}
