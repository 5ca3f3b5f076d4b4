/** Reads the times in the flags of commands. All commands accept the words of `readMoment`, in the local time zone. */
import { parseDuration, parseTimeAgo, printable, readMoment } from '@starling/contract';
import { formatDuration } from '@starling/runtime';
import { UsageError } from './usage.ts';

/** Returns the start of the period in the form that the API takes. @throws UsageError */
export function readSince(text: string, maxDays: number, nowMs: number = Date.now(), flag: string = '--since'): string {
  const agoMs = parseTimeAgo(text);
  if (agoMs === null) return isoTimeOf(flag, text, nowMs, 'past');
  if (agoMs === 0 || agoMs > maxDays * 86_400_000) {
    const limit = Number.isFinite(maxDays) ? ` and at most ${maxDays === 1 ? '24h' : `${maxDays}d`}` : '';
    throw new UsageError(`${flag} must be above 0${limit}, not ${text}.`);
  }
  // A duration is sent as a duration, so that the clock of this machine does not matter.
  return formatDuration(agoMs);
}

/** Returns a delay or a coming time in the form that the API takes. @throws UsageError */
export function readStart(text: string, nowMs: number): string {
  const delayMs = parseDuration(text.replace(/^\s*in /i, ''));
  return delayMs === null ? isoTimeOf('--start', text, nowMs, 'future') : formatDuration(delayMs);
}

function isoTimeOf(flag: string, text: string, nowMs: number, direction: 'past' | 'future'): string {
  const time = readMoment(text, nowMs, direction);
  if (!time.ok) throw new UsageError(`${flag} ${printable(time.reason)}.`);
  return new Date(time.value).toISOString();
}
