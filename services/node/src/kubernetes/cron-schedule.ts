/** Reads the schedule of a CronJob. */
import { Cron } from 'croner';

/**
 * Returns the Unix time at which the second run after a given time is due, or undefined if the schedule is not understood.
 * @param timeZone without a zone, Kubernetes uses the zone of its controller, which is nearly always UTC
 */
export function secondRunAfter(afterMs: number, schedule: string, timeZone?: string): number | undefined {
  try {
    const zone = timeZone === undefined ? { utcOffset: 0 } : { timezone: timeZone };
    // In Kubernetes, a question mark means the same as a star.
    return new Cron(schedule.replaceAll('?', '*'), zone).nextRuns(2, new Date(afterMs))[1]?.getTime();
  } catch {
    return undefined;
  }
}
