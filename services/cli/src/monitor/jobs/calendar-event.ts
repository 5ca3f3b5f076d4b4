/** Reads the value of `OnCalendar=` of a systemd timer, such as `Mon..Fri *-*-* 03:00`. See systemd.time(7). */
import { dayMs } from '@starling/contract';

/**
 * Returns the first matching clock reading after the given reading, or null if there is none. A clock reading is a local
 * date and time, written as the Unix time that it would be in UTC.
 */
export type ClockPattern = (afterMs: number) => number | null;

/** The calendar repeats after 28 years. */
const maxSearchedDays = 28 * 366;
const weekdayNames = ['monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday', 'sunday'];
const shorthands = new Map([
  ['minutely', '*:*'],
  ['hourly', '*:00'],
  ['daily', '00:00'],
  ['weekly', 'Mon'],
  ['monthly', '*-01'],
  ['quarterly', '01/3-01'],
  ['semiannually', '01/6-01'],
  ['yearly', '01-01'],
  ['annually', '01-01'],
]);

/** @throws Error if the text, which must not end with a time zone, is no calendar event */
export function parseCalendarEvent(text: string): ClockPattern {
  const words = (shorthands.get(text.toLowerCase()) ?? text).split(/\s+/);
  const weekdays = /^[a-z]/i.test(words[0] ?? '') ? readWeekdays(words.shift() ?? '') : null;
  const date = /[-~]/.test(words[0] ?? '') ? (words.shift() ?? '') : '*-*-*';
  const time = words.shift() ?? '00:00';
  const [, year = '*', month = '', separator, day = ''] = /^(?:([^-~]+)-)?([^-~]+)([-~])([^-~]+)$/.exec(date) ?? [];
  const [hour = '', minute, second = '0', ...excess] = time.split(':');
  if (separator === undefined || minute === undefined || words.length + excess.length > 0)
    throw new Error('it is no calendar event');
  const countsFromEnd = separator === '~';
  const years = readValues(year.replaceAll(/(?<![\d/])\d\d(?!\d)/g, '20$&'), 1970, 2199);
  const months = readValues(month, 1, 12);
  const days = readValues(day, 1, 31, countsFromEnd);
  const minutes = readValues(minute, 0, 59);
  const seconds = readValues(second, 0, 59);
  const timesMs = readValues(hour, 0, 23).flatMap((hours) =>
    minutes.flatMap((mins) => seconds.map((secs) => 1_000 * (3_600 * hours + 60 * mins + secs))),
  );
  const matchesDay = (midnight: Date): boolean => {
    const lastDay = new Date(Date.UTC(midnight.getUTCFullYear(), midnight.getUTCMonth() + 1, 0)).getUTCDate();
    return (
      years.includes(midnight.getUTCFullYear()) &&
      months.includes(midnight.getUTCMonth() + 1) &&
      days.includes(countsFromEnd ? lastDay + 1 - midnight.getUTCDate() : midnight.getUTCDate()) &&
      (weekdays?.includes((midnight.getUTCDay() + 6) % 7) ?? true)
    );
  };
  return (afterMs) => {
    for (let searched = 0; searched < maxSearchedDays; searched++) {
      const midnightMs = (Math.floor(afterMs / dayMs) + searched) * dayMs;
      const timeMs = matchesDay(new Date(midnightMs)) ? timesMs.find((ms) => midnightMs + ms > afterMs) : undefined;
      if (timeMs !== undefined) return midnightMs + timeMs;
    }
    return null;
  };
}

/** Returns the days of a list such as `Mon..Wed,Sat`. Monday is 0. */
function readWeekdays(text: string): number[] {
  const numbered = text.replaceAll(/[a-z]+/gi, (word) => {
    const index = weekdayNames.findIndex((name) => [name, name.slice(0, 3)].includes(word.toLowerCase()));
    if (index < 0) throw new Error(`"${word}" is no day of the week`);
    return String(index);
  });
  return readValues(numbered.replace(/,$/, '').replaceAll('-', '..'), 0, 6);
}

/**
 * Returns the sorted numbers of a list such as `1,5..9,10/15`.
 * @param repeatsDown true for days that count from the end of the month, where `7/1` means 7 down to 1
 */
function readValues(text: string, min: number, max: number, repeatsDown = false): number[] {
  const all = Array.from({ length: max - min + 1 }, (_, index) => min + index);
  if (text === '*') return all;
  const tests = text.split(',').map((item) => {
    const [, start, end, step] = /^(\d+)(?:\.\.(\d+))?(?:\/(0*[1-9]\d*))?$/.exec(item) ?? [];
    const first = Number(start);
    const last = Number(end ?? (step === undefined ? first : max));
    if (!(first >= min && first <= last && last <= max)) throw new Error(`"${item}" is not within ${min}..${max}`);
    const isInRange = (value: number): boolean =>
      repeatsDown && end === undefined && step !== undefined ? value <= first : value >= first && value <= last;
    return (value: number): boolean => isInRange(value) && (value - first) % Number(step ?? 1) === 0;
  });
  return all.filter((value) => tests.some((test) => test(value)));
}
