/** Publishes what this node knows while it is behind a cut, and reads what other nodes have published (records/cut-record.ts). */
import { currentViewOf, type FinderView } from '../../core/findings/finder.ts';
import type { Problem, Problems } from '../../core/incidents/problem.ts';
import type { Needs } from '../../core/feature/needs.ts';
import { cutKind, type LineState, type UnheardFault } from '../../records/cut-record.ts';
import { notificationsKind } from '../../records/notification-records.ts';
import { sideOf } from '../../records/side.ts';
import type { Line } from './line.ts';
import { ToldCounts } from './told-counts.ts';
import { HandedInFaults, UnheardFaults } from './unheard-faults.ts';

type Options = Needs<'publish' | 'network' | 'problems' | 'policy' | 'withSilences' | 'clock' | 'guard'>;

export class BehindCut {
  /** The lines to the receivers of this node. */
  lines: readonly Line[] = [];
  readonly #options: Options;
  readonly #counts = new ToldCounts();
  readonly #unheard = new UnheardFaults(this.#counts, (findings, view) => this.#options.withSilences(findings, view));
  readonly #handedIn = new HandedInFaults(this.#counts);
  #faults: readonly UnheardFault[] = [];

  constructor(options: Options) {
    this.#options = options;
    options.network.onRecord(notificationsKind, (_sender, notified) => this.#counts.learn(notified, this.#nowMs));
  }

  /** The problems of this node's tracker. The ended problems include the faults that other nodes have handed in. */
  get problems(): Pick<Problems, 'open' | 'ended' | 'resume'> {
    const { problems } = this.#options;
    return {
      open: () => problems.open(),
      resume: (saved, cause) => problems.resume(saved, cause),
      ended: () => [...problems.ended(), ...this.#handedInProblems()],
    };
  }

  /** A fault waits while this node has an open problem of the same key, such as a check that still lacks its votes. */
  #handedInProblems(): Problem[] {
    const { problems, network, policy } = this.#options;
    const handedIn = [...this.#handedIn.problems(currentViewOf(network), policy(), this.#nowMs)];
    const openKeys = new Set(handedIn.length === 0 ? [] : [...problems.open()].map(({ finding }) => finding.key));
    return handedIn.filter(({ finding }) => !openKeys.has(finding.key));
  }

  update(view: FinderView): void {
    const { guard, problems } = this.#options;
    this.#faults = this.#unheard.update(problems.ended(), view, this.#nowMs);
    this.#publish();
    for (const line of this.lines)
      if (sideOf(view) !== null && !line.isLocal) guard(() => line.test().then(() => this.#publish()));
  }

  get #nowMs(): number {
    return this.#options.clock.now().monotonicMs;
  }

  #publish(): void {
    this.#options.publish(cutKind, { line: lineStateOf(this.lines), faults: this.#faults }, { isUrgent: true });
  }
}

/** One distant receiver that answers proves the uplink. A local receiver answers without the uplink, and proves nothing. */
function lineStateOf(lines: readonly Line[]): LineState {
  const states = lines.filter(({ isLocal }) => !isLocal).map(({ state }) => state);
  if (states.length === 0) return lines.length > 0 ? 'local' : 'untested';
  if (states.includes('works')) return 'works';
  return states.includes('untested') ? 'untested' : 'down';
}
