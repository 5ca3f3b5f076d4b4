/** A threshold rule, which each node evaluates on its own machine. */

/**
 * What a rule compares with its threshold:
 * - `mean`: the mean of a gauge over the window `over`.
 * - `rate`: the increase per second in the window.
 * - `increase`: the total increase in the window.
 * - `forecast`: the value that a gauge will have in a day if it keeps growing as it did in the window.
 * - `age`: the seconds since the Unix time that the metric holds.
 */
export const measures = ['mean', 'rate', 'increase', 'forecast', 'age'] as const;

export type Measure = (typeof measures)[number];

/**
 * Selects series by their attributes. Each listed attribute must match one of its patterns, in which `*` matches any
 * text.
 */
export type AttributeFilter = Readonly<Record<string, readonly string[]>>;

export interface Rule {
  /** The name of the metric. The rule is evaluated separately for each series, unless it has one of the next three fields. */
  readonly metric: string;
  /** Evaluates this quantile of a histogram for each service, such as 0.99. */
  readonly quantile?: number;
  /** Evaluates for each service the part of a counter's events that match this filter. */
  readonly share?: AttributeFilter;
  /** Evaluates for each service the sum of a counter's rates, or of a gauge's values. */
  readonly sum?: boolean;
  /** Attribute filters: the rule evaluates only the series that match `where` and do not match `except`. */
  readonly where?: AttributeFilter;
  readonly except?: AttributeFilter;
  /**
   * How the rule aggregates values before comparing them with its threshold. The default is the mean, or the rate for a
   * counter.
   */
  readonly measure?: Measure;
  /** The threshold. Exactly one of `above` and `below` is set. */
  readonly above?: number;
  readonly below?: number;
  /** A second threshold, beyond which the condition is critical instead of a warning. */
  readonly critical?: number;
  /**
   * The time window, in seconds, over which values are aggregated. By default, a rule uses only the newest value of a
   * gauge, and the last minute of a counter.
   */
  readonly overSeconds?: number;
  /**
   * How many seconds values must stay good before the condition resolves. By default, the delay grows if the condition flaps.
   */
  readonly keepSeconds?: number;
  /**
   * If true, a series that disappears is reported, and its condition keeps firing. If false, the condition ends with the
   * series.
   */
  readonly expectsValues?: boolean;
  /**
   * The original built-in rule, set if the user has changed that rule to use another metric. A machine that does not
   * have the user's metric evaluates the original rule instead.
   */
  readonly fallback?: Rule;
  /**
   * The condition's text. Placeholders are `{value}`, `{over}`, `{metric}`, `{time}`, `{reason}`, and attributes such as
   * `{hw.name}`.
   */
  readonly text: string;
}

export type Rules = Readonly<Record<string, Rule>>;
