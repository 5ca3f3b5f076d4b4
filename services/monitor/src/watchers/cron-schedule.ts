/** Reads the schedule of a CronJob. */
import { Cron } from 'croner';

/**
 * Returns the Unix time at which the second run after a given time is due, or undefined if the schedule is not understood.
 * @param timeZone without a zone, Kubernetes uses the zone of its controller, which is nearly always UTC
 */
export function secondRunAfter(afterMs: number, schedule: string, timeZone?: string): number | undefined {
  const [every, hours = 0, minutes = 0, seconds = 0] =
    /^@every (?=\d)(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?$/.exec(schedule) ?? [];
  if (every !== undefined) return afterMs + 2_000 * (3_600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
  try {
    const zone = timeZone === undefined ? { utcOffset: 0 } : { timezone: timeZone };
    // In Kubernetes, a question mark means the same as a star, and a step may follow a single number.
    return new Cron(schedule.replaceAll('?', '*'), { ...zone, sloppyRanges: true })
      .nextRuns(2, new Date(afterMs))[1]
      ?.getTime();
  } catch {
    return undefined;
  }
}
