/** Output for people. A pipe or a file gets times in UTC, so that scripts see one form. */
import { printableJson, timeOf as utcTimeOf } from '@starling/contract';

export const jsonFlag = { json: { help: 'print JSON' } } as const;

/** Returns a time such as `15:22 UTC+1`, which `--since` reads too. The date is added if it is not the date of `now`. */
export function timeOf(iso: string, now: string): string {
  const offsetOf = (time: string): number => -new Date(time).getTimezoneOffset();
  const offsetMinutes = process.stdout.isTTY ? offsetOf(iso) : 0;
  if (!offsetMinutes || Number.isNaN(offsetOf(now))) return utcTimeOf(iso, now);
  const shifted = (time: string): string => new Date(Date.parse(time) + 60_000 * offsetOf(time)).toISOString();
  const hours = Math.floor(Math.abs(offsetMinutes) / 60);
  const minutes = Math.abs(offsetMinutes) % 60;
  return `${utcTimeOf(shifted(iso), shifted(now))}${offsetMinutes < 0 ? '-' : '+'}${hours}${minutes === 0 ? '' : `:${minutes}`}`;
}

/** Returns a function that prints a line for people. With `--json`, it prints to standard error, beside the JSON. */
export function linePrinter(isJson: boolean): (line: string) => void {
  return (line) => void (isJson ? process.stderr : process.stdout).write(`${line}\n`);
}

export function printResult(isJson: boolean, result: object, text: string): void {
  process.stdout.write(isJson ? `${printableJson(result)}\n` : text);
}
