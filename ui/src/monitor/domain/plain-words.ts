/** Words for the first screens, written from facts, for a reader who does not know Starling's terms. */
import { decodeOwner, type Finding, type IncidentRow, type RowOptions, rowsOfIncident } from '@starling/monitor/api';

/** Returns the program behind a port. The bare number of a user, as in `user 64741`, tells a reader nothing. */
export function plainOwnerOf(owner: string): string {
  return /^\d+$/.test(decodeOwner(owner).user ?? '') ? '' : owner;
}

/** Returns the rows of findings that are shown together. A hint has no findings, and so no rows. */
export function plainRowsOf(findings: readonly Finding[], options: RowOptions): IncidentRow[] {
  const [first, ...others] = findings;
  return first === undefined ? [] : rowsOfIncident([first, ...others], options);
}
