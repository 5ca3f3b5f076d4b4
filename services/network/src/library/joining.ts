/** Settles the promise `network.joined`, and tells whether this member is alone. */
import type { EngineEvent } from '@starling/gossip';
import type { Scheduler } from '@starling/runtime';
import type { LocalMember } from '../local-member.ts';
import type { KnownState } from '../members/member-list.ts';

/** A member that may be the first of its network waits this long for a peer. */
const firstMemberWaitMs = 2_000;

export class Joining {
  readonly joined: Promise<void>;
  readonly #member: LocalMember;
  readonly #scheduler: Pick<Scheduler, 'after'>;
  #settle: { readonly resolve: () => void; readonly reject: (error: Error) => void } | null = null;
  readonly #mayBeAlone: boolean;
  #isWaitOver = false;
  #peers = 0;
  #hasListedOthers = false;

  /** @param mayBeAlone true if this member may be the only one although it is no seed */
  constructor(member: LocalMember, scheduler: Pick<Scheduler, 'after'>, mayBeAlone: boolean) {
    this.#mayBeAlone = mayBeAlone;
    this.#member = member;
    this.#scheduler = scheduler;
    this.joined = new Promise((resolve, reject) => (this.#settle = { resolve, reject }));
    // A program that never awaits the promise must not crash when it stops early.
    this.joined.catch(() => undefined);
  }

  /** Call this method when the member listens. */
  start(): void {
    this.#scheduler.after(firstMemberWaitMs, () => {
      this.#isWaitOver = true;
      this.#review();
    });
  }

  get hasPeers(): boolean {
    return this.#peers > 0;
  }

  /** Whether this member has no peer, and knows of no other member that may still run. */
  get #isAlone(): boolean {
    const isPresent = ({ state }: KnownState): boolean => state === 'alive' || state === 'suspect';
    return !this.hasPeers && this.#member.members.states().filter(isPresent).length <= 1;
  }

  /** Whether this member has listed other members, and all of them are gone. A peer may go before it is listed. */
  get hasOutlivedAll(): boolean {
    return this.#hasListedOthers && this.#isAlone;
  }

  /** Whether this member is the whole network, as a first seed is. */
  get isAloneOnPurpose(): boolean {
    return this.#isAlone && (this.#mayBeAlone || !this.#member.hasSeeds() || this.#isLoneSeed());
  }

  /** Call this method for every event of the engine. */
  onEvent({ type }: EngineEvent): void {
    if (type === 'peer-up') this.#peers += 1;
    if (type === 'peer-down') this.#peers -= 1;
    if (type === 'member-changed') this.#hasListedOthers ||= this.#member.members.states().length > 1;
    this.#review();
  }

  #review(): void {
    if (this.#settle === null || !this.#isComplete()) return;
    // The listeners get the members and their values in this turn of the scheduler, before the program continues.
    this.#scheduler.after(0, () => {
      if (!this.#isComplete()) return;
      if (!this.hasPeers) this.#member.driver.feed({ type: 'alone-on-purpose' });
      this.#settle?.resolve();
      this.#settle = null;
    });
  }

  stop(): void {
    this.#settle?.reject(new Error('The network has stopped before this member has joined.'));
    this.#settle = null;
  }

  #isComplete(): boolean {
    return this.#member.engine.knowsAllMembers() || this.#isLoneSeed();
  }

  /** Without a peer, the only seed that is known to run is this member itself. */
  #isLoneSeed(): boolean {
    return this.#isWaitOver && !this.hasPeers && (!this.#member.hasSeeds() || this.#member.engine.hasRunningSeed());
  }
}
