/** Times in the time zone of the reader, for the web UI and the terminal. */
import { dayMs } from '@starling/runtime/basics';

/** Returns a local time such as `Tue 29 Dec 22:10`. */
export function formatLocalTime(iso: string): string {
  const [weekday, month, day] = new Date(iso).toDateString().split(' ');
  return `${weekday} ${Number(day)} ${month} ${formatLocalClock(iso)}`;
}

/** Returns a text such as `Tue 29 Dec 22:10 to 22:19`. The end repeats the day only if it lies on another day. */
export function formatLocalPeriod({ start, end }: { readonly start: string; readonly end?: string | null }): string {
  if (end === undefined) return formatLocalTime(start);
  if (end === null) return `${formatLocalTime(start)}, still open`;
  const isSameDay = new Date(start).toDateString() === new Date(end).toDateString();
  return `${formatLocalTime(start)} to ${isSameDay ? formatLocalClock(end) : formatLocalTime(end)}`;
}

function formatLocalClock(iso: string): string {
  return new Date(iso).toTimeString().slice(0, 5) + offsetIfAmbiguous(Date.parse(iso));
}

/** Returns a text such as ` UTC+2` for a time that the local clock shows twice because it goes back, and else an empty text. */
export function offsetIfAmbiguous(atMs: number): string {
  const offsetAt = (timeMs: number): number => -new Date(timeMs).getTimezoneOffset();
  const minutes = offsetAt(atMs);
  const isRepeatedAt = (other: number): boolean =>
    other !== minutes && offsetAt(atMs + (minutes - other) * 60_000) === other;
  if (![atMs - dayMs, atMs + dayMs].map(offsetAt).some(isRepeatedAt)) return '';
  const size = Math.abs(minutes);
  return ` UTC${minutes < 0 ? '-' : '+'}${Math.floor(size / 60)}${size % 60 === 0 ? '' : `:${size % 60}`}`;
}
