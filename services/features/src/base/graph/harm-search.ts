/**
 * Asks the features to test what lies above a new fault. A check that passes after a fault has begun proves that the fault
 * does no harm, so that the fault cannot take the blame for the next outage.
 */
import type { Finding } from '@starling/contract';
import type { KindOf } from '../../finding-kind.js';
import { doubtOf, harmDeadlineOf } from './evidence.js';
import type { Graph } from './graph.js';
import { anyDiskOf, type SubjectId } from './subject.js';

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
  update(findings: readonly Finding[], graph: Graph): void {
    const faults = findings.filter((finding) => finding.since !== null && doubtOf(finding, this.#kindOf) !== null);
    const startOf = ({ since }: Finding): number => Date.parse(since ?? '');
    const newFaults = faults.filter((fault) => startOf(fault) > (this.#startsMs.get(fault.key) ?? 0) + clockNoiseMs);
    this.#startsMs = new Map(faults.map((fault) => [fault.key, startOf(fault)]));
    if (newFaults.length === 0) return;
    this.#lookForHarm((subject) => {
      const below = graph.reachableFrom([subject], maxSubjectsBelow);
      const deadlinesMs = newFaults
        .filter(({ about = subject }) => about !== subject && (below.has(about) || below.has(anyDiskOf(about) ?? '')))
        .map((fault) => harmDeadlineOf(fault, graph, this.#kindOf));
      return deadlinesMs.length === 0 ? null : deadlinesMs.reduce((a, b) => Math.max(a, b));
    });
  }
}
