/** Corrects the start of a downtime after a crash. A crashed node knows only the time of its last save. */
import { limits } from '@starling/gossip';
import { datedCrashId, type Incident } from './recap.ts';

/** The last save of a node can follow its last record by one pause between two measurements. */
const maxUnheardMs = 1.2 * limits.idleIntervalMs;

/**
 * Dates a crash by the Unix time at which other nodes last heard the crashed run. Returns any other incident unchanged.
 * A time long before the last save belongs to another run, or comes from a node that was out of touch.
 */
export function withCrashDate(incident: Incident, lastHeardMs: number | undefined): Incident {
  const { type, sinceMs, untilMs } = incident;
  if (type !== 'lost' || untilMs === null || lastHeardMs === undefined) return incident;
  if (lastHeardMs < sinceMs - maxUnheardMs || lastHeardMs >= untilMs) return incident;
  return { ...incident, sinceMs: Math.max(sinceMs, Math.round(lastHeardMs)), id: datedCrashId };
}
