/** What one place publishes about a service besides up and down, and its form in a record (PROTOCOL 4.22). */
import { type Field, field } from '@starling/telemetry/records';

export interface Degradation {
  /** False while the place only suspects the fault. A suspicion supports another place's report, but decides nothing. */
  readonly isConfirmed: boolean;
  /** The Unix time of the first evidence, by the clock of the place. */
  readonly sinceMs: number;
}

export interface Quality {
  /** The usual duration of a passing attempt; 0 while the place is still learning it. */
  readonly usualMs: number;
  /** `typicalMs` is the median duration of the latest passing attempts. */
  readonly slow: (Degradation & { readonly typicalMs: number }) | null;
  /** `share` is the fraction of the latest attempts that failed. */
  readonly unreliable: (Degradation & { readonly share: number }) | null;
}

export const goodQuality: Quality = { usualMs: 0, slow: null, unreliable: null };

/** Returns true if a degradation has appeared, was confirmed or has ended. A place should publish such a change at once. */
export function hasLevelChanged(before: Quality, after: Quality): boolean {
  return (
    before.slow?.isConfirmed !== after.slow?.isConfirmed ||
    before.unreliable?.isConfirmed !== after.unreliable?.isConfirmed
  );
}

const duration = field.integer(2 ** 21 - 1);
const seconds = field.mapped<number, number>(
  field.integer(2 ** 35 - 1),
  (timeMs) => Math.floor(timeMs / 1_000),
  (time) => 1_000 * time,
);
const percent = field.mapped<number, number>(
  field.integer(100),
  (share) => 100 * share,
  (value) => value / 100,
);

export const qualityField: Field<Quality> = field.object<Quality>({
  usualMs: duration,
  slow: field.optional(field.object({ isConfirmed: field.boolean, sinceMs: seconds, typicalMs: duration }), null),
  unreliable: field.optional(field.object({ isConfirmed: field.boolean, sinceMs: seconds, share: percent }), null),
});
