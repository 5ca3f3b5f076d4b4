/** What a node considers wrong with its machine: the form of a rule, and the default rules. */
import { causes } from '../causes.js';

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

/** A list of patterns for each attribute. At least one pattern of each list must match. A `*` matches any text. */
export type AttributeFilter = Readonly<Record<string, readonly string[]>>;

export interface Rule {
  /** Name of the metric. The rule applies to each set of its attributes. */
  readonly metric: string;
  /** The rule evaluates only the series that match `where` and do not match `except`. */
  readonly where?: AttributeFilter;
  readonly except?: AttributeFilter;
  /** What is compared with the threshold. The default is the mean for a gauge, and the rate for a counter. */
  readonly measure?: Measure;
  /** The threshold. Exactly one of `above` and `below` is set. */
  readonly above?: number;
  readonly below?: number;
  /** Beyond this value, the condition is critical instead of a warning. */
  readonly critical?: number;
  /** The evaluation window in seconds. The default is the newest value for a gauge, and one minute for a counter. */
  readonly overSeconds?: number;
  /**
   * How long values must be good before the condition resolves, in seconds. The default grows if the condition flaps.
   */
  readonly keepSeconds?: number;
  /**
   * If true, a series without a value is reported and keeps its condition. Otherwise the condition ends with its
   * series.
   */
  readonly expectsValues?: boolean;
  /** The default rule of the same name, which applies while this rule matches nothing. */
  readonly fallback?: Rule;
  /**
   * The condition's text. Placeholders are `{value}`, `{over}`, `{metric}`, `{time}`, `{reason}`, and attributes such
   * as `{hw.name}`.
   */
  readonly text: string;
}

export type Rules = Readonly<Record<string, Rule>>;

/** Series of these metrics may exist only during a fault, so a rule does not expect them. */
export const faultMetrics: ReadonlySet<string> = new Set([
  'starling.systemd.unit_failed',
  'starling.memory.limit_kills',
  'starling.name.shared',
  'starling.source.failed',
  'starling.source.unmeasured',
  'starling.series.omitted',
  'starling.port.closed',
  'starling.port.stalled',
  'starling.port.gone',
  'starling.mount.missing',
  'starling.mount.gone',
  'starling.mount.failing',
  'starling.route.missing',
  'starling.dns.failing',
  'starling.interface.slowed',
  'starling.systemd.unit_restarting',
  'starling.systemd.unit_cycling',
  'starling.process.limit.utilization',
  'starling.time_left',
]);

/** A feature declares a default rule as the `rule` of a cause. */
export const defaultRules: Rules = Object.fromEntries(
  [...causes].flatMap(([name, { rule }]) => (rule === undefined ? [] : [[name, rule] as const])),
);
