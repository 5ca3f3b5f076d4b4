/** Finds the names in STARLING_SCRAPE_SELECT that no exporter has. */
import { suggestName } from '@starling/runtime';
import type { SourceReport } from './source.ts';

/** Maximum number of names that one round of scrapes keeps for suggestions. */
const maxOfferedNames = 5_000;

export class ScrapeSelection {
  readonly #selected: ReadonlySet<string>;
  /** The selected names that an exporter has had since the start. */
  readonly #matched = new Set<string>();
  readonly #offered = new Set<string>();
  /** The search for a similar name is costly, so each name gets its reason once. */
  readonly #reasons = new Map<string, string>();

  constructor(selected: readonly string[]) {
    this.#selected = new Set(selected);
  }

  /** The parser calls this method with every name on the page of an exporter. */
  has(name: string): boolean {
    const isSelected = this.#selected.has(name);
    const needsNames = this.#matched.size + this.#reasons.size < this.#selected.size;
    if (isSelected) {
      this.#matched.add(name);
      this.#reasons.delete(name);
    } else if (needsNames && this.#offered.size < maxOfferedNames) this.#offered.add(name);
    return isSelected;
  }

  /** Ends a round of scrapes. Unless `haveAllAnswered`, a missing name may belong to an exporter that has failed. */
  reports(haveAllAnswered: boolean): SourceReport[] {
    for (const name of haveAllAnswered ? this.#selected : [])
      if (!this.#matched.has(name) && !this.#reasons.has(name))
        this.#reasons.set(name, `no exporter has this metric${suggestName(name, this.#offered)}`);
    this.#offered.clear();
    // A program may create a metric only with its first event, so only a name that cannot exist is a failure.
    return [...this.#reasons].map(([name, reason]) =>
      /[*?{}|^$]/.test(name)
        ? {
            kind: 'selection',
            name,
            state: 'failed',
            reason: 'STARLING_SCRAPE_SELECT takes whole names, without patterns or labels',
          }
        : { kind: 'selection', name, state: 'unmeasured', reason },
    );
  }
}
