import type { GapReasonName } from '@starling/monitor/api';
import type { SourcePlan } from './sources.ts';

/** A running router of this machine. */
export interface Router {
  /** The program, the container or the workload, as people know it. The pods of one workload share their name and counters. */
  readonly name: string;
  /** Tells the pods of one workload apart. */
  readonly instance: string;
  /** The unit or the container; otherwise empty. */
  readonly unit: string;
  /** The ports of the machine that lead to the router. */
  readonly ports: readonly number[];
  readonly isPod: boolean;
  readonly plan: SourcePlan;
  /** The owner's name for the requests of a source that is of no known router. */
  readonly countedName?: string;
}

/** Why a search may have missed routers. */
export interface SearchGap {
  readonly reason: GapReasonName;
  readonly text: string;
}

export interface RouterFinder {
  /** Null if the last search was complete. */
  readonly gap: SearchGap | null;
  /** Resolves to null while the routers are unknown. */
  find(): Promise<readonly Router[] | null>;
}
