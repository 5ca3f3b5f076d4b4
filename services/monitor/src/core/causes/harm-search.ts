/**
 * Asks the features to test what lies above a new fault. A check that passes after a fault has begun proves that the fault
 * does no harm, so that the fault cannot take the blame for the next outage.
 */
import type { Finding } from '@starling/monitor/api';
import type { KindOf } from '../findings/finding-kind.ts';
import { allExceptions, type ExceptionSwitch } from '../findings/exceptions.ts';
import { doubtOf, harmDeadlineOf } from './evidence.ts';
import { faultsOf, isDated } from './fault.ts';
import type { Graph } from './graph.ts';
import { anyDiskOf, type SubjectId } from './subject.ts';

/** Returns the Unix time after which a passing test clears the new faults below a subject, or null if there are none. */
export type TestTimeOf = (subject: SubjectId) => number | null;

const maxSubjectsBelow = 2_000;
/** The estimates of other nodes' clocks move a start by less than this. */
const clockNoiseMs = 1_000;

export class HarmSearch {
  readonly #kindOf: KindOf;
  readonly #lookForHarm: (testTimeOf: TestTimeOf) => void;
  /** The start of each known fault, by its key. */
  #startsMs: ReadonlyMap<string, number> = new Map();

  constructor(kindOf: KindOf, lookForHarm: (testTimeOf: TestTimeOf) => void) {
    this.#kindOf = kindOf;
    this.#lookForHarm = lookForHarm;
  }

  /**
   * Call this method with each new list of findings, including the suspicions. Each fault starts one search, and another
   * one if it is dated later, as when a finding takes the place of a suspicion.
   */
  update(findings: readonly Finding[], graph: Graph, exceptions: ExceptionSwitch = allExceptions): void {
    const faults = faultsOf(findings, this.#kindOf).filter((fault) => isDated(fault) && doubtOf(fault) !== null);
    const newFaults = faults.filter(
      ({ finding, startMs }) => startMs > (this.#startsMs.get(finding.key) ?? 0) + clockNoiseMs,
    );
    this.#startsMs = new Map(faults.map(({ finding, startMs }) => [finding.key, startMs]));
    if (newFaults.length === 0) return;
    this.#lookForHarm((subject) => {
      const below = graph.reachableFrom([subject], maxSubjectsBelow);
      const deadlinesMs = newFaults
        .filter(({ subject: { id } }) => id !== subject && (below.has(id) || below.has(anyDiskOf(id) ?? '')))
        .map((fault) => harmDeadlineOf(fault, { graph, exceptions }));
      return deadlinesMs.length === 0 ? null : deadlinesMs.reduce((a, b) => Math.max(a, b));
    });
  }
}
