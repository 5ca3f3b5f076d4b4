/** The time zones in which a job may be scheduled. Schedulers use the host's rules, and Node.js may have older rules. */
import { execFileSync } from 'node:child_process';

/** Returns by how many milliseconds the clocks of a zone are ahead of UTC at a Unix time. */
export type TimeZone = (unixMs: number) => number;

/** Offsets change only at a full quarter of an hour. */
const quarterHourMs = 900_000;

/**
 * Returns the host's zone, and the zones that the job's environment names. Debian's cron ignores both variables, cronie
 * follows `CRON_TZ`, and schedulers in containers follow `TZ`.
 */
export function candidateZones(env: NodeJS.ProcessEnv): TimeZone[] {
  return [...new Set([undefined, env['CRON_TZ'] || undefined, env['TZ'] || undefined])].map(timeZoneOf);
}

/** @param name a value of the variable `TZ`; undefined for the zone of the host */
export function timeZoneOf(name: string | undefined): TimeZone {
  const offsets = new Map<number, number>();
  return (unixMs) => {
    const quarterMs = unixMs - (unixMs % quarterHourMs);
    const offsetMs = offsets.get(quarterMs) ?? offsetFromHost(name, quarterMs) ?? offsetFromNode(name, quarterMs);
    offsets.set(quarterMs, offsetMs);
    return offsetMs;
  };
}

export function isZoneName(name: string): boolean {
  try {
    return new Intl.DateTimeFormat('en', { timeZone: name }).resolvedOptions().timeZone !== '';
  } catch {
    return false;
  }
}

function offsetFromHost(name: string | undefined, unixMs: number): number | undefined {
  try {
    const answer = execFileSync('date', ['-d', `@${unixMs / 1_000}`, '+%z'], {
      env: { PATH: '/usr/bin:/bin', TZ: name },
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: 2_000,
    });
    const offsetMs = parseOffset(answer);
    // `date` also answers with the offset of UTC if the host has no file for the named zone.
    return offsetMs === 0 && name !== undefined ? undefined : offsetMs;
  } catch {
    return undefined;
  }
}

function offsetFromNode(name: string | undefined, unixMs: number): number {
  if (name !== undefined && !isZoneName(name)) return 0;
  return parseOffset(new Date(unixMs).toLocaleString('en', { timeZone: name, timeZoneName: 'longOffset' })) ?? 0;
}

function parseOffset(text: string): number | undefined {
  const [, sign, hours, minutes] = /([+-])(\d\d):?(\d\d)\s*$/.exec(text) ?? [];
  return sign === undefined ? undefined : Number(`${sign}60000`) * (60 * Number(hours) + Number(minutes));
}
