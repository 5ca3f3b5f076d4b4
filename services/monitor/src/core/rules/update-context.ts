import type { Now } from '@starling/gossip';
import type { LabelIndex } from './label-index.ts';
import type { PairBudget } from './pair-budget.ts';
import type { Origin } from './services/service-values.ts';

/** What all rules share while they evaluate one measurement. */
export interface UpdateContext {
  readonly now: Now;
  /** True if this measurement covers all metrics of the machine, so that an absent series is really missing. */
  readonly isComplete: boolean;
  readonly origin: Origin;
  readonly budget: PairBudget;
  readonly index: LabelIndex;
  /** The metric sources, such as exporters, that cannot be read at present, named as in `Reading.sources`. */
  readonly failedSources: ReadonlySet<string>;
}
