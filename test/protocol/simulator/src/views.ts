/**
 * Compares the members that each node lists with those that run. The views are built from the events of the nodes alone, so
 * they are what an operator would see.
 */
import type { EngineEvent, MemberState } from '@starling/gossip';
import type { SimulatedNode } from './simulated-node.ts';
import type { Watcher } from './watcher.ts';
import type { World } from './world.ts';

const codes: Readonly<Record<MemberState, number>> = { alive: 1, suspect: 2, failed: 3, left: 4 };

interface View {
  /** By number of the origin: 0 for unknown, or the code of its state. */
  states: Uint8Array;
  /** Exclusive or over the marks of the present members. */
  mark: number;
  present: number;
}

export class Views implements Watcher {
  readonly #world: World;
  readonly #numbers = new Map<string, number>();
  readonly #marks: number[] = [];
  readonly #ignored = new Set<number>();
  readonly #views: View[] = [];
  /** The correct view. */
  #truth = { mark: 0, present: 0 };

  constructor(world: World) {
    this.#world = world;
  }

  /** A small number for an origin, the same for the whole run. */
  numberOf(id: string): number {
    const known = this.#numbers.get(id);
    if (known !== undefined) return known;
    const number = this.#marks.length;
    this.#numbers.set(id, number);
    this.#marks.push(Number.parseInt(id.slice(0, 13), 16) >>> 0);
    return number;
  }

  /** Excludes an origin that is malicious or runs twice. */
  ignore(id: string): void {
    this.#marks[this.numberOf(id)] = 0;
    this.#ignored.add(this.numberOf(id));
  }

  onLifecycle(node: SimulatedNode, change: 'started' | 'crashed' | 'leaving' | 'departed'): void {
    if (change === 'started') this.#views[node.index] = { states: new Uint8Array(64), mark: 0, present: 0 };
  }

  onEvent(node: SimulatedNode, event: EngineEvent): void {
    if (event.type === 'member-changed') this.#set(this.#viewOf(node), this.numberOf(event.origin), codes[event.state]);
    else if (event.type === 'member-forgotten') this.#set(this.#viewOf(node), this.numberOf(event.origin), 0);
  }

  #viewOf(node: SimulatedNode): View {
    return (this.#views[node.index] ??= { states: new Uint8Array(64), mark: 0, present: 0 });
  }

  #set(view: View, origin: number, code: number): void {
    if (origin >= view.states.length) {
      const grown = new Uint8Array(Math.max(origin + 1, view.states.length * 2));
      grown.set(view.states);
      view.states = grown;
    }
    const was = view.states[origin] as number;
    view.states[origin] = code;
    const change = this.#ignored.has(origin) ? 0 : Number(code === 1 || code === 2) - Number(was === 1 || was === 2);
    if (change !== 0) view.mark = (view.mark ^ (this.#marks[origin] as number)) >>> 0;
    view.present += change;
  }

  /** Updates the correct view: every honest process that publishes and is not leaving. */
  refresh(): void {
    const ids = new Set<string>();
    for (const node of this.#world.nodes) if (isPublishing(node)) ids.add(node.key.id);
    let mark = 0;
    for (const id of ids) mark = (mark ^ (this.#marks[this.numberOf(id)] as number)) >>> 0;
    this.#truth = { mark, present: ids.size };
  }

  /** Whether the view of this node was correct at the last `refresh`. */
  agrees(node: SimulatedNode): boolean {
    const view = this.#viewOf(node);
    return view.mark === this.#truth.mark && view.present === this.#truth.present;
  }

  /** The share of honest running nodes whose view is correct. */
  agreement(): number {
    this.refresh();
    let agreeing = 0;
    let honest = 0;
    for (const node of this.#world.nodes) {
      if (!isHonest(node)) continue;
      honest += 1;
      if (this.agrees(node)) agreeing += 1;
    }
    return honest === 0 ? 1 : agreeing / honest;
  }

  /** The ids of members that this node misses, and of those that it lists wrongly. */
  differences(node: SimulatedNode): { readonly missing: string[]; readonly surplus: string[] } {
    const present = new Set<number>();
    for (const other of this.#world.nodes) if (isPublishing(other)) present.add(this.numberOf(other.key.id));
    const { states } = this.#viewOf(node);
    const names = [...this.#numbers.keys()];
    const isListed = (origin: number) => states[origin] === 1 || states[origin] === 2;
    return {
      missing: [...present].filter((origin) => !isListed(origin)).map((origin) => names[origin] as string),
      surplus: names.filter((_, origin) => isListed(origin) && !present.has(origin) && !this.#ignored.has(origin)),
    };
  }
}

/** Whether the node runs and follows the protocol. */
export function isHonest(node: SimulatedNode): boolean {
  return node.isRunning && !node.leaving && node.attack === null;
}

/** Whether all other nodes should list it. */
export function isPublishing(node: SimulatedNode): boolean {
  return node.isRunning && !node.leaving && node.role === 'sampling' && node.attack === null;
}
