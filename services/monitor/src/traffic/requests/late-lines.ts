/**
 * A server that buffers its log writes the lines of several minutes at once. The rule needs bad answers in five steps, so
 * each line must count in the step in which its request has ended.
 */
import { stepMs } from './counts.ts';

/** Older lines all count in the first step. */
const maxSteps = 120;
/** Matches a time such as `04/Jan/2027:08:00:00` or `2027-01-04T08:00:00`. The zone of one log cancels out. */
const logTime = /(\d\d)\/(\w{3})\/(\d{4}):(\d\d:\d\d:\d\d)|\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/;

/** Returns the text of each step, oldest first. The last step ends with the newest line, and has the lines without a time. */
export function splitIntoSteps(log: string, stepCount: number): string[] {
  const lines = Array.from(log.matchAll(/[^\n]*\n/g), ([text]) => ({ text, atMs: timeOf(text) }));
  const texts = Array.from({ length: Math.min(stepCount, maxSteps) }, () => '');
  const newestMs = lines.reduce((latestMs, { atMs }) => (atMs > latestMs ? atMs : latestMs), 0);
  for (const { text, atMs } of lines) {
    const age = Math.floor((newestMs - atMs) / stepMs) || 0;
    texts[Math.max(0, texts.length - 1 - age)] += text;
  }
  return texts;
}

function timeOf(line: string): number {
  const [iso, day, month, year, time] = logTime.exec(line) ?? [];
  return Date.parse(day === undefined ? `${iso}Z` : `${day} ${month} ${year} ${time} GMT`);
}
