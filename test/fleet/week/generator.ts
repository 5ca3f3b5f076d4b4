/** Runs ordinary administration at random times. The fleet's seed decides the order, the times and the machines. */
import type { Fleet } from '../rig/fleet.ts';
import { type Duration, epochMs, toMs } from '../rig/time.ts';
import { type Act, acts } from './acts.ts';

interface PlannedAct {
  readonly name: string;
  readonly act: Act;
  readonly atMs: number;
}

/** Even on a busy day, administrators work on only so many machines at once. */
const maxBusyMachines = 3;
/** In a week, this many acts become due together, which leaves long calm times in which the nodes can sleep. */
const actsPerShift = 4;
/** The shop survives the loss of one of these machines, so administrators never work on both at once. */
const replicas: Readonly<Record<string, string>> = { 'app-1': 'app-2', 'app-2': 'app-1' };

export class Administration {
  /** The acts that have begun, with their times and machines. */
  readonly diary: string[] = [];
  /** No further act begins on these machines. */
  readonly spared = new Set<string>();
  readonly #fleet: Fleet;
  readonly #busy = new Set<string>();
  #planned: PlannedAct[];

  /** Spreads the acts over the period: each act as often as in a week, or each act once. */
  constructor(fleet: Fleet, period: Duration, frequency: 'weekly' | 'once', chosenActs = acts) {
    this.#fleet = fleet;
    this.#planned = Object.entries(chosenActs)
      .flatMap(([name, act]) =>
        Array.from({ length: frequency === 'once' ? 1 : act.perWeek }, () => ({
          name,
          act,
          atMs: fleet.nowMs + toMs(period) * fleet.random(),
        })),
      )
      .sort((a, b) => a.atMs - b.atMs)
      .map((planned, index, all) =>
        frequency === 'once' ? planned : { ...planned, atMs: all[index - (index % actsPerShift)]?.atMs ?? 0 },
      );
    fleet.every('7s', () => this.#beginDueAct());
  }

  get isDone(): boolean {
    return this.#planned.length === 0 && this.#busy.size === 0;
  }

  /** The time until the next act is due. The time is zero while an act runs, and after the last act. */
  get calmMs(): number {
    const nextAtMs = this.#planned[0]?.atMs ?? 0;
    return this.#busy.size > 0 ? 0 : Math.max(0, nextAtMs - this.#fleet.nowMs);
  }

  isBusy(machine: string): boolean {
    return this.#busy.has(machine);
  }

  /** Returns the last acts, the messages and the findings, for the text of a failed test. */
  describe(): string {
    return ['The last acts:', ...this.diary.slice(-20), this.#fleet.describe()].join('\n');
  }

  #beginDueAct(): void {
    const fleet = this.#fleet;
    const isFree = (name: string): boolean =>
      !this.#busy.has(name) && !this.#busy.has(replicas[name] ?? '') && !this.spared.has(name);
    const due = this.#planned.find(({ act, atMs }) => atMs <= fleet.nowMs && act.on.some(isFree));
    if (due === undefined || this.#busy.size >= maxBusyMachines) return;
    const free = due.act.on.filter(isFree);
    const name = free[Math.floor(fleet.random() * free.length)] ?? '';
    this.#planned = this.#planned.filter((planned) => planned !== due);
    this.#busy.add(name);
    this.diary.push(`${new Date(epochMs + fleet.nowMs).toISOString()} ${name}: ${due.name}`);
    Promise.resolve(due.act.run(fleet.machine(name), fleet)).then(
      () => this.#busy.delete(name),
      (error: unknown) => fleet.errors.push(`${due.name}: ${String(error)}`),
    );
  }
}
