/** Reads the options of `starling job`. A mistake becomes a warning and switches off only its option, so the job is still watched. */
import { parseArgs } from 'node:util';
import { readDuration, suggestName } from '@starling/runtime';
import { maxPeriodMs, parseSchedule, type Schedule } from './schedule.ts';
import type { TimeZone } from './time-zones.ts';

export const jobFlags = {
  every: { value: 'duration', help: 'the longest time between two runs' },
  cron: {
    value: 'schedule',
    list: true,
    help: 'the five fields of the crontab entry, or OnCalendar of the timer, in quotes; replaces --every',
  },
  grace: {
    value: 'duration',
    help: 'how late a run may finish; by default a tenth of the period (at least 1m) plus the duration of the last run',
  },
  'max-duration': {
    value: 'duration',
    help: 'how long a run may take; with a schedule, by default a day or the period, whichever is longer',
  },
  success: { value: 'codes', list: true, help: 'exit codes that count as success besides 0, such as 1,24' },
  failures: { value: 'count', help: 'how many runs in a row must fail before that is reported; by default 1' },
  textfiles: { value: 'folder', help: 'STARLING_TEXTFILES of the node; by default that of the node of this host' },
  dir: { value: 'folder', help: 'the folder of "join --dir", if the node of this host runs with one' },
} as const;

/** An option is undefined if it is absent or invalid. */
export interface JobOptions {
  readonly schedule?: Schedule | undefined;
  readonly graceMs?: number | undefined;
  readonly maxDurationMs?: number | undefined;
  readonly successCodes?: readonly number[] | undefined;
  readonly failuresToReport?: number | undefined;
  /** The mistakes in the options. A warning about one option begins with the flag. */
  readonly warnings: readonly string[];
}

export interface JobCall extends JobOptions {
  readonly name: string;
  readonly textfiles: string | undefined;
  readonly dir: string | undefined;
}

/**
 * @param words the words between `job` and `--`
 * @param zones the time zones in which the job may be scheduled
 */
export function readJobCall(words: readonly string[], zones: readonly TimeZone[]): JobCall {
  const { name, texts, warnings } = splitWords(words);
  const read = <Value>(flag: keyof typeof jobFlags, parse: (text: string) => Value): Value | undefined => {
    const text = texts.get(flag);
    try {
      return text === undefined ? undefined : parse(text);
    } catch (error) {
      warnings.push(`--${flag} is ignored: ${(error as Error).message.replace(/^Cron\w*: |\.$/g, '')}`);
      return undefined;
    }
  };
  const schedule = read('cron', (text) => parseSchedule(text.split('\n'), zones)) ?? read('every', parsePeriod);
  if (texts.has('cron') && texts.has('every')) warnings.push('--cron replaces --every');
  if (texts.has('grace') && !texts.has('cron') && !texts.has('every')) warnings.push('--grace needs --every or --cron');
  return {
    name,
    schedule,
    graceMs: read('grace', (text) => parseDuration(text, 0)),
    maxDurationMs: read('max-duration', (text) => parseDuration(text, 1_000)),
    successCodes: read('success', (text) => text.split(/[,\n]/).map((code) => parseInteger(code.trim(), 0, 255))),
    failuresToReport: read('failures', (text) => parseInteger(text, 1, 1_000)),
    textfiles: texts.get('textfiles'),
    dir: texts.get('dir'),
    warnings,
  };
}

/** The values of a repeated flag become the lines of one text. */
function splitWords(words: readonly string[]): { name: string; texts: Map<string, string>; warnings: string[] } {
  const flags = Object.keys(jobFlags);
  const options = Object.fromEntries(flags.map((flag) => [flag, { type: 'string' as const }]));
  const texts = new Map<string, string>();
  const positionals: string[] = [];
  const warnings: string[] = [];
  for (const token of parseArgs({ args: [...words], options, strict: false, tokens: true }).tokens) {
    if (token.kind === 'positional') positionals.push(token.value);
    if (token.kind !== 'option') continue;
    const { name, rawName, value } = token;
    const earlier = name === 'success' || name === 'cron' ? texts.get(name) : undefined;
    if (!flags.includes(name)) warnings.push(`${rawName} is no option of a run${suggestName(name, flags)}`);
    else if (value === undefined) warnings.push(`${rawName} needs a value`);
    else texts.set(name, earlier === undefined ? value : `${earlier}\n${value}`);
  }
  if (positionals.length > 1) warnings.push('the words after the name are ignored. Put a value with spaces in quotes');
  return { name: positionals[0] ?? '', texts, warnings };
}

function parsePeriod(text: string): Schedule {
  const periodMs = parseDuration(text, 1_000);
  return (afterMs) => afterMs + periodMs;
}

function parseDuration(text: string, minMs: number): number {
  const duration = readDuration(minMs, maxPeriodMs)(text);
  if (!duration.ok) throw new Error(duration.reason);
  return duration.value;
}

function parseInteger(text: string, min: number, max: number): number {
  if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
  throw new Error(`"${text}" is not a number from ${min} to ${max}`);
}
