import { type DestinationStream, type Level, type Logger, pino, stdTimeFunctions } from 'pino';
import { parseJson, printable } from './basics/index.ts';

export type Log = Logger;
export type { Level };

export interface LogOptions {
  readonly level: Level | 'silent';
  readonly format: 'json' | 'pretty';
}

/** Creates a log that writes JSON lines, or readable lines for a terminal. */
export function createLog({ level, format }: LogOptions, output: DestinationStream): Log {
  const destination = format === 'json' ? output : { write: (line: string) => output.write(prettyLine(line)) };
  return pino(
    { level, base: null, timestamp: stdTimeFunctions.isoTime, formatters: { level: (label) => ({ level: label }) } },
    destination,
  );
}

/** Converts a JSON line to `12:00:00.000 INFO  text key=value`, followed by the stack of an error. Other lines stay as they are. */
function prettyLine(line: string): string {
  const entry = parse(line);
  if (entry === null) return line;
  const { time, level, msg, err, ...rest } = entry;
  const fields = Object.entries(rest).map(
    ([key, value]) => ` ${key}=${printable(typeof value === 'string' ? value : JSON.stringify(value))}`,
  );
  const stack =
    typeof err === 'object' && err !== null && 'stack' in err
      ? `\n${String(err.stack).split('\n').map(printable).join('\n')}`
      : '';
  return `${String(time).slice(11, 23)} ${String(level).toUpperCase().padEnd(5)} ${printable(String(msg ?? ''))}${fields.join('')}${stack}\n`;
}

function parse(line: string): Record<string, unknown> | null {
  const value = parseJson(line);
  return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : null;
}
