/**
 * Computes when a job runs next, from the lines of its crontab or systemd timer.
 *
 * The wrapper cannot ask the scheduler for its time zone. A run that starts on the schedule shows the zone. If the start
 * fits several zones or no zone, as in a run by hand, the latest of the next runs counts.
 */
import { Cron } from 'croner';
import { type ClockPattern, parseCalendarEvent } from './calendar-event.ts';
import { isZoneName, type TimeZone, timeZoneOf } from './time-zones.ts';

/** Returns the Unix time by which the next run after `afterMs` starts. `startMs` is when the present run started. */
export type Schedule = (afterMs: number, startMs: number) => number;

export const maxPeriodMs = 400 * 86_400_000;
/** A systemd timer starts up to a minute late by default. */
const maxStartDelayMs = 120_000;

interface Line {
  readonly pattern: ClockPattern;
  /** The zone that the line itself names. */
  readonly zone?: TimeZone;
}

/** @throws Error if one of the lines cannot be read */
export function parseSchedule(texts: readonly string[], zones: readonly TimeZone[]): Schedule {
  const lines = texts.map((text) => parseLine(text.trim().replace(/^OnCalendar=/, '')));
  if (lines.some(({ pattern }) => pattern(Date.now()) === null)) throw new Error('no date matches the schedule');
  const nextIn = (zone: TimeZone, afterMs: number): number =>
    Math.min(...lines.map((line) => nextRunMs(line.pattern, line.zone ?? zone, afterMs)));
  return (afterMs, startMs) => {
    const fitting = zones.filter((zone) => nextIn(zone, startMs - maxStartDelayMs) <= startMs);
    return Math.max(...(fitting.length > 0 ? fitting : zones).map((zone) => nextIn(zone, afterMs)));
  };
}

function parseLine(text: string): Line {
  const fields = text.split(/\s+/);
  if (fields.length === 5 || /^@(?!reboot)\w+$/.test(text)) {
    // As in cron, a day must match both of its fields only if one of these fields begins with a star.
    const domAndDow = [fields[2], fields[4]].some((field) => field?.startsWith('*'));
    const cron = new Cron(text, { domAndDow, utcOffset: 0 });
    return { pattern: (afterMs) => cron.nextRun(new Date(afterMs))?.getTime() ?? null };
  }
  const lastField = fields.at(-1) ?? '';
  try {
    if (fields.length === 1 || !/^[a-z]/i.test(lastField) || !isZoneName(lastField))
      return { pattern: parseCalendarEvent(text) };
    return { pattern: parseCalendarEvent(fields.slice(0, -1).join(' ')), zone: timeZoneOf(lastField) };
  } catch (cause) {
    const forms = 'five fields in quotes, such as "*/5 7-22 * * *", or the OnCalendar of a timer, such as "Mon 03:00"';
    throw new Error(`${(cause as Error).message}. It needs ${forms}`, { cause });
  }
}

function nextRunMs(pattern: ClockPattern, zone: TimeZone, afterMs: number): number {
  const presentOffsetMs = zone(afterMs);
  for (let clockMs = pattern(afterMs + presentOffsetMs); clockMs !== null; clockMs = pattern(clockMs)) {
    const offsetMs = zone(clockMs - presentOffsetMs);
    // A time that the start of summer time skips is not expected, since only some schedulers make up for that run.
    if (zone(clockMs - offsetMs) === offsetMs) return clockMs - offsetMs;
  }
  return afterMs + maxPeriodMs;
}
