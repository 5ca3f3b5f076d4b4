/** Reads times and spans as people type them, such as `last night` or `friday 22:00 to 6am`, in the local time zone. */
import { type Parsed, parseDuration, readTime } from '@starling/runtime/basics';

/** Unix times. A moment has equal ends. */
export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Whether a time without a full date, such as `friday`, is the latest or the next such time. */
type Direction = 'past' | 'future';

const maxLength = 100;
/** The hours since midnight at which a part of a day begins and ends. A night lasts from one working day to the next. */
const partsOfDay: ReadonlyMap<string, readonly [from: number, to: number]> = new Map([
  ['', [0, 24]],
  ['morning', [0, 12]],
  ['afternoon', [12, 18]],
  ['evening', [18, 24]],
  ['night', [18, 33]],
]);
const weekdays = ['sunday', 'monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday'];
const months = 'january february march april may june july august september october november december'.split(' ');
const clockTime = /(?:^| )(?:at )?(?:(\d\d?)(?::([0-5]\d))?(?::([0-5]\d))? ?([ap]m)|(\d\d?):([0-5]\d)(?::([0-5]\d))?)$/;
const examples = 'Write "last night", "yesterday", "3h", "since friday", "22:00 to 6am" or "2026-12-24 to 2026-12-26"';

/** Returns the Unix time of a moment such as `22:00` or `14:00 UTC`, or of the start of a period such as `yesterday`. */
export function readMoment(text: string, nowMs: number, direction: Direction = 'past'): Parsed<number> {
  const failure = (reason: string): Parsed<number> => ({
    ok: false,
    reason: `"${text.slice(0, maxLength)}" ${reason}`,
  });
  if (text.length > maxLength) return failure('is too long');
  const exact = readTime(text, nowMs, direction);
  if (exact.ok) return exact;
  const period = readPeriod(wordsOf(text), nowMs, direction);
  const example = direction === 'past' ? '"yesterday", "monday 9am"' : '"tomorrow 2am"';
  if (period === null) return failure(`is no time. Write "3h", "22:00", ${example} or "2026-12-24 14:00 UTC"`);
  if (direction === 'past' && period.fromMs > nowMs) return failure('has not begun yet');
  return period.fromMs < 0 ? failure('begins too long ago') : { ok: true, value: period.fromMs };
}

/** A capital M after a number stays, so that `1M` is not taken for a minute. */
function wordsOf(text: string): string {
  const spaced = text.trim().replaceAll(/\s+/g, ' ');
  return /\d ?M\b/.test(spaced) ? spaced : spaced.toLowerCase();
}

/** A span that reaches into the future ends now. */
export function readSpan(text: string, nowMs: number): Parsed<Span> {
  const failure = (reason: string): Parsed<Span> => ({ ok: false, reason: `"${text.slice(0, maxLength)}" ${reason}` });
  if (text.length > maxLength) return failure('is too long');
  const words = wordsOf(text);
  const isOpenEnded = /^(?:since|from) /.test(words);
  const [first = '', second, ...rest] = words
    .replace(/^(?:since|from|between) /, '')
    .replace(/^(\d\d?:\d\d|\d\d? ?[ap]m)-(?=\d)/, '$1 to ')
    .split(/ (?:to|until|till|and|-) | ?(?:\.\.|–) ?/);
  const start = readPeriod(first, nowMs, 'past');
  const end = second === undefined || start === null ? start : readPeriod(second, nowMs, 'past', start.fromMs);
  if (start === null || end === null || rest.length > 0) return failure(`is no span of time. ${examples}`);
  const lastsUntilNow = second === undefined && (isOpenEnded || start.fromMs === start.toMs);
  const toMs = lastsUntilNow ? nowMs : Math.min(end.toMs, nowMs);
  if (start.fromMs >= nowMs) return failure('has not begun yet');
  if (start.fromMs < 0) return failure('begins too long ago');
  return start.fromMs < toMs ? { ok: true, value: { fromMs: start.fromMs, toMs } } : failure('ends before it begins');
}

/** @param afterMs the start of the span, if the text is its end. An end without a day is then the next such time. */
function readPeriod(text: string, nowMs: number, direction: Direction, afterMs?: number): Span | null {
  const today = new Date(nowMs);
  if (text === 'last night' || text === 'overnight' || text === 'tonight') {
    const hasNightBegun = text === 'tonight' && (direction === 'future' || today.getHours() >= 9);
    return hoursOf(addDays(today, hasNightBegun ? 0 : -1), 18, 33);
  }
  if (/^(?:(?:last|the|this) )?weekend$/.test(text)) {
    const friday = addDays(today, -((today.getDay() + 1) % 7) - 1);
    const isUnderWay = today.getDay() === 6 || today.getDay() === 0;
    const weeks = isUnderWay ? -Number(text.startsWith('last')) : Number(direction === 'future');
    return hoursOf(addDays(friday, 7 * weeks), 18, 81);
  }
  if (text === 'this week') return { fromMs: addDays(today, -((today.getDay() + 6) % 7)).getTime(), toMs: nowMs };
  const length = /^(?:the )?(?:last|past) (.+)$/
    .exec(text)?.[1]
    ?.replace(/^(?=\D)/, '1 ')
    .replace(/^1 month$/, '31d');
  const lengthMs = parseDuration(length ?? '');
  if (lengthMs !== null) return momentAt(nowMs - lengthMs);
  const local = readLocalPeriod(text, today, direction, afterMs);
  if (local !== null) return local;
  const time = readTime(text.toUpperCase().replace(/^[^:]*$/, text), nowMs, direction);
  return time.ok ? momentAt(time.value) : readDayWithZone(text, today, direction);
}

/** Reads a time such as `sun 25 oct 02:30 utc+2`, as a summary prints it for the hour that the clocks repeat. */
function readDayWithZone(text: string, today: Date, direction: Direction): Span | null {
  const [, dayText = '', clock] = /^(.+?) (\d\d?:\d\d(?::\d\d)? ?utc.*)$/.exec(text) ?? [];
  const day = clock === undefined ? null : readDay(dayText, today, direction);
  if (day === null) return null;
  const date = new Date(Date.UTC(day.getFullYear(), day.getMonth(), day.getDate())).toISOString().slice(0, 10);
  const time = readTime(`${date} ${clock}`, today.getTime());
  return time.ok ? momentAt(time.value) : null;
}

// oxlint-disable-next-line complexity
function readLocalPeriod(text: string, today: Date, direction: Direction, afterMs: number | undefined): Span | null {
  const spelt = text
    .replace(/\bnoon$/, '12:00')
    .replace(/\bmidnight$/, '0:00')
    .replace(/^(\d{4}-\d\d-\d\d)t/, '$1 ');
  const match = clockTime.exec(spelt);
  if (match === null) {
    const [, dayText = '', part = ''] = /^(.+?)(?: (morning|afternoon|evening|night))?$/.exec(spelt) ?? [];
    const day = readDay(dayText === 'this' && part !== '' ? 'today' : dayText, today, direction);
    const [from, to] = partsOfDay.get(part) ?? [0, 24];
    if (day === null) return null;
    // On a Friday morning, `friday night` is the night of last week.
    const isAhead = direction === 'past' && afterMs === undefined && hoursOf(day, from, to).fromMs > today.getTime();
    return hoursOf(isAhead && indexOfName(weekdays, dayText) >= 0 ? addDays(day, -7) : day, from, to);
  }
  const half = match[4];
  const [typedHour = 0, minute = 0, second = 0] = (half ? match.slice(1, 4) : match.slice(5)).map((n) =>
    Number(n ?? 0),
  );
  if (typedHour > (half ? 12 : minute + second === 0 ? 24 : 23)) return null;
  const hour = half ? (typedHour % 12) + (half === 'pm' ? 12 : 0) : typedHour;
  const on = (day: Date): number => new Date(day).setHours(hour, minute, second, 0);
  if (match.index > 0) {
    const dayText = spelt.slice(0, match.index).replace(/,$/, '');
    const day = readDay(dayText, today, direction);
    if (day === null) return null;
    // On a Monday at noon, the coming `monday 2am` is in the next week.
    const isWeekday = indexOfName(weekdays, dayText.replace(/^on /, '')) >= 0;
    const hasPassed = direction === 'future' && isWeekday && on(day) < today.getTime();
    return momentAt(on(hasPassed ? addDays(day, 7) : day));
  }
  if (afterMs === undefined && direction === 'past')
    return momentAt(on(on(today) <= today.getTime() ? today : addDays(today, -1)));
  const start = new Date(afterMs ?? today);
  return momentAt(on(on(start) > start.getTime() ? start : addDays(start, 1)));
}

/** Returns the nearest day that fits the text. A date such as `1/2` is rejected, since countries read it differently. */
function readDay(text: string, today: Date, direction: Direction): Date | null {
  if (text === 'tomorrow') return addDays(today, 1);
  if (text === 'today' || text === 'yesterday') return addDays(today, text === 'today' ? 0 : -1);
  const weekday = indexOfName(weekdays, text.replace(/^(?:last|on) /, ''));
  if (weekday >= 0 && direction === 'future' && !text.startsWith('last '))
    return addDays(today, (weekday - today.getDay() + 7) % 7);
  if (weekday >= 0) return addDays(today, -((today.getDay() - weekday + 7) % 7 || (text.startsWith('last ') ? 7 : 0)));
  const [, year, month, day] = /^(\d{4})-(\d\d)-(\d\d)$/.exec(text) ?? [];
  if (year !== undefined) return dateOf(Number(year), Number(month) - 1, Number(day));
  // A weekday may come first, as in the times that a summary prints.
  const [, dayBefore, name = '', dayAfter] = /^(?:(?:[a-z]{3},? )?(\d\d?) )?([a-z]+)(?: (\d\d?))?$/.exec(text) ?? [];
  const dateIn = (inYear: number): Date | null =>
    dateOf(inYear, indexOfName(months, name), Number(dayBefore ?? dayAfter));
  const date = dateIn(today.getFullYear());
  if (direction === 'future') return date !== null && date < addDays(today, 0) ? dateIn(today.getFullYear() + 1) : date;
  return date !== null && date > today ? dateIn(today.getFullYear() - 1) : date;
}

function indexOfName(names: readonly string[], text: string): number {
  return text.length < 3 ? -1 : names.findIndex((name) => name.startsWith(text));
}

function dateOf(year: number, month: number, day: number): Date | null {
  const date = new Date(year, month, day);
  return date.getMonth() === month && date.getDate() === day ? date : null;
}

/** Returns a local midnight. The calendar counts the days, because a day has 23 or 25 hours when the clocks change. */
function addDays(day: Date, days: number): Date {
  return new Date(day.getFullYear(), day.getMonth(), day.getDate() + days);
}

function hoursOf(day: Date, from: number, to: number): Span {
  return { fromMs: new Date(day).setHours(from, 0, 0, 0), toMs: new Date(day).setHours(to, 0, 0, 0) };
}

function momentAt(atMs: number): Span {
  return { fromMs: atMs, toMs: atMs };
}
