/** What a feature declares about each kind of finding that it reports. docs/extending.md has an example. */
import type { Rule } from './conditions/rules.js';

/** A predicate for one subject, and its plural: `['has a full disk', 'have full disks']`. */
export type Phrases = readonly [one: string, several: string];

/**
 * Where the fault is:
 * - `absence`: a node or a zone does not report, whatever the reason.
 * - `network`: on the paths between machines.
 * - `machine`: on one machine, or in a workload on that machine.
 * - `service`: in a service that machines use or offer, such as DNS, a web server or the Kubernetes API.
 * - `monitoring`: in Starling or its configuration.
 */
export type CauseClass = 'absence' | 'network' | 'machine' | 'service' | 'monitoring';

export interface Cause {
  readonly class: CauseClass;
  /** The wording in headlines. A finding may bring more exact phrases of its own. */
  readonly phrases: Phrases;
  /** What Starling has observed, in one or two full sentences. Backticks mark code. */
  readonly meaning: string;
  /** What the operator should do next, in one or two full sentences. Backticks mark code. */
  readonly advice: string;
  /** Inhibition: a finding of this cause hides the findings of the listed causes on the nodes of its subject. */
  readonly replaces?: readonly string[];
  /** The entry of `evidence` whose worst value an incident keeps; by default `value`. */
  readonly valueName?: string;
  /**
   * True for a passing state that is no incident to people. Lists of incidents omit the cause unless it is asked for.
   */
  readonly isTransient?: true;
  /** True if a healthy machine can meet the rule too. The conditions of the rule are then non-alerting findings. */
  readonly isQuiet?: true;
  /** The default rule that reports this cause. The rule has the name of the cause. */
  readonly rule?: Rule;
}

/** The key is the name of the cause, such as `filesystem-full`. Silences and alert routes rely on released names. */
export type Causes = Readonly<Record<string, Cause>>;
