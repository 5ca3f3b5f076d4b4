/** What a node considers wrong with its machine: the form of a rule, and the default rules. */
import { causes } from '../causes.js';

/**
 * What is compared with the threshold: the mean of a gauge over `over`, the increase per second of a counter in that time, its
 * increase, the value that a gauge will have in a day if it continues to grow as it did in that time, or the seconds that have
 * passed since a Unix time.
 */
export const measures = ['mean', 'rate', 'increase', 'forecast', 'age'] as const;

export type Measure = (typeof measures)[number];

/** By attribute, patterns of which one must fit. A `*` stands for any text. */
export type AttributeFilter = Readonly<Record<string, readonly string[]>>;

export interface Rule {
  /** Name of the metric. The rule applies to each set of its attributes. */
  readonly metric: string;
  /** Only the series that fit `where`, and do not fit `except`. */
  readonly where?: AttributeFilter;
  readonly except?: AttributeFilter;
  /** By default the mean of a gauge, and the rate of a counter. */
  readonly measure?: Measure;
  /** The condition begins above this value, or below it. One of both is set. */
  readonly above?: number;
  readonly below?: number;
  /** Beyond this value, the condition is critical instead of a warning. */
  readonly critical?: number;
  /** Length of time that is judged, seconds. By default only the newest value of a gauge, and one minute of a counter. */
  readonly overSeconds?: number;
  /** How long values must be good before the condition ends, seconds. By default it depends on how often it has returned. */
  readonly keepSeconds?: number;
  /** If true, a series without a value is reported and keeps its condition. Otherwise the condition ends with its series. */
  readonly expectsValues?: boolean;
  /** The default rule of the same name, which applies while this one matches nothing. */
  readonly fallback?: Rule;
  /** For people. Placeholders: `{value}`, `{over}`, `{metric}`, `{time}`, `{reason}`, and attributes, such as `{hw.name}`. */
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
  'starling.mount.missing',
  'starling.mount.failing',
  'starling.route.missing',
  'starling.dns.failing',
  'starling.interface.slowed',
  'starling.systemd.unit_restarting',
  'starling.process.limit.utilization',
  'starling.time_left',
]);

/** A feature declares a default rule as the `rule` of a cause. */
export const defaultRules: Rules = Object.fromEntries(
  [...causes].flatMap(([name, { rule }]) => (rule === undefined ? [] : [[name, rule] as const])),
);
