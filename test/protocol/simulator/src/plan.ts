/** A plan: a named sequence of faults with its sizes and its checks. */
import type { Run } from './run.ts';

export interface Plan {
  readonly name: string;
  /** One line for `--plan list`. */
  readonly about: string;
  /** Defaults of the command line. */
  readonly nodes: number;
  readonly seconds: number;
  /** Sizes and number of seeds for `--nightly`. */
  readonly nightly: { readonly nodes: number; readonly seconds?: number; readonly seeds: number };
  /** Metrics in each sample; 30 by default. */
  readonly metrics?: number;
  /** 1,000 by default. */
  readonly sampleIntervalMs?: number;
  /** If true, the values stay the same, and the nodes of a small network become idle. */
  readonly isIdle?: boolean;
  run(run: Run): void;
}
