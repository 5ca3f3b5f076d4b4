/**
 * Asks the features to look at this machine when a new finding anywhere awaits its cause. Causes are slower than their
 * victims: a check fails within seconds, while the ports of a machine are scanned only twice a minute.
 */
import type { NodeId } from '@starling/gossip/format';
import type { Finding } from '@starling/monitor/api';
import type { KindOf } from '../findings/finding-kind.ts';
import type { Graph } from './graph.ts';
import { parseSubject, type Subject } from './subject.ts';

export class CauseSearch {
  readonly #kindOf: KindOf;
  readonly #lookForCause: (subjects: readonly Subject[]) => void;
  /** The kind that each symptom had at its last search, by the key of the symptom. */
  #searchedKinds: ReadonlyMap<string, string> = new Map();

  constructor(kindOf: KindOf, lookForCause: (subjects: readonly Subject[]) => void) {
    this.#kindOf = kindOf;
    this.#lookForCause = lookForCause;
  }

  /**
   * Call this method with each new list of grouped findings. Each symptom starts one search, even if it has a cause. A
   * symptom that changes its kind, as an unreliable check that goes down, may have a new cause and starts another search.
   */
  update(findings: readonly Finding[], graph: Graph, self: NodeId): void {
    const awaiting = findings.filter(({ awaitsCause, cause }) => awaitsCause === true || this.#kindOf(cause).isSymptom);
    const starts = awaiting.flatMap(({ key, cause, about }) =>
      this.#searchedKinds.get(key) === cause ? [] : (about ?? []),
    );
    this.#searchedKinds = new Map(awaiting.map(({ key, cause }) => [key, cause]));
    const subjects = [...graph.reachableFrom(starts)]
      .map(parseSubject)
      .filter(({ node }) => node === self || node === '');
    if (subjects.length > 0) this.#lookForCause(subjects);
  }
}
