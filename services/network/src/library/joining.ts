/** Settles the promise `network.joined`. */
import type { Scheduler } from '@starling/runtime';
import type { LocalMember } from '../local-member.ts';

/** A member that may be the first of its network waits this long for a peer. */
const firstMemberWaitMs = 2_000;

export class Joining {
  readonly joined: Promise<void>;
  readonly #member: LocalMember;
  readonly #scheduler: Pick<Scheduler, 'after'>;
  #settle: { readonly resolve: () => void; readonly reject: (error: Error) => void } | null = null;
  #isWaitOver = false;

  constructor(member: LocalMember, scheduler: Pick<Scheduler, 'after'>) {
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
      this.review();
    });
  }

  /** Call this method after every event of the engine. */
  review(): void {
    if (this.#settle === null || !this.#isComplete()) return;
    // The listeners get the members and their values in this turn of the scheduler, before the program continues.
    this.#scheduler.after(0, () => {
      if (!this.#isComplete()) return;
      this.#settle?.resolve();
      this.#settle = null;
    });
  }

  stop(): void {
    this.#settle?.reject(new Error('The network has stopped before this member has joined.'));
    this.#settle = null;
  }

  #isComplete(): boolean {
    const { engine } = this.#member;
    if (engine.knowsAllMembers()) return true;
    // Without a peer, the only seed that is known to run is this member itself.
    return this.#isWaitOver && engine.statistics().peers === 0 && (!this.#member.hasSeeds() || engine.hasRunningSeed());
  }
}
