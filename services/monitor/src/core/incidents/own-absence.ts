/** The last time in which this node observed nothing. All times are Unix times. */
export interface OwnAbsence {
  /** When the node last ran before a stall. For a start, this is the time of that start. */
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Old evidence, such as the last result of a probe, can outlast a return by this time. */
const staleEvidenceMs = 20_000;

/** Returns true if a start or an end at this time may only be the moment at which the node noticed an earlier event. */
export function isDatedByReturn(atMs: number, { fromMs, untilMs }: OwnAbsence): boolean {
  return atMs >= fromMs && atMs <= untilMs + staleEvidenceMs;
}
