/** Reads the options of `starling job`. A mistake becomes a warning and switches off only its option, so the job is still watched. */
import { parseArgs } from 'node:util';
import { readDuration, suggestName } from '@starling/runtime';
import { Cron } from 'croner';

export const jobFlags = {
  every: { value: 'duration', help: 'the longest time between two runs' },
  cron: { value: 'schedule', help: 'the five fields of the crontab entry, in quotes; replaces --every' },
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

/** Returns the Unix time by which the next run after the given time starts. */
export type Schedule = (afterMs: number) => number;

/** An option is undefined if it is absent or invalid. */
export interface JobOptions {
  readonly schedule?: Schedule | undefined;
  readonly graceMs?: number | undefined;
  readonly maxDurationMs?: number | undefined;
  readonly successCodes?: readonly number[] | undefined;
  readonly failuresToReport?: number | undefined;
}

export interface JobCall extends JobOptions {
  readonly name: string;
  readonly textfiles: string | undefined;
  readonly dir: string | undefined;
  readonly warnings: readonly string[];
}

const maxPeriodMs = 400 * 86_400_000;

/**
 * @param words the words between `job` and `--`
 * @param timeZone the zone of a cron schedule; by default the zone of this process
 */
export function readJobCall(words: readonly string[], timeZone?: string): JobCall {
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
  const schedule = read('cron', (text) => parseCron(text, timeZone)) ?? read('every', parsePeriod);
  if (texts.has('cron') && texts.has('every')) warnings.push('--cron replaces --every');
  if (texts.has('grace') && !texts.has('cron') && !texts.has('every')) warnings.push('--grace needs --every or --cron');
  return {
    name,
    schedule,
    graceMs: read('grace', (text) => parseDuration(text, 0)),
    maxDurationMs: read('max-duration', (text) => parseDuration(text, 1_000)),
    successCodes: read('success', (text) => text.split(',').map((code) => parseInteger(code.trim(), 0, 255))),
    failuresToReport: read('failures', (text) => parseInteger(text, 1, 1_000)),
    textfiles: texts.get('textfiles'),
    dir: texts.get('dir'),
    warnings,
  };
}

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
    const earlier = name === 'success' ? texts.get(name) : undefined;
    if (!flags.includes(name)) warnings.push(`${rawName} is no option of a run${suggestName(name, flags)}`);
    else if (value === undefined) warnings.push(`${rawName} needs a value`);
    else texts.set(name, earlier === undefined ? value : `${earlier},${value}`);
  }
  if (positionals.length > 1) warnings.push('the words after the name are ignored. Put a value with spaces in quotes');
  return { name: positionals[0] ?? '', texts, warnings };
}

function parsePeriod(text: string): Schedule {
  const periodMs = parseDuration(text, 1_000);
  return (afterMs) => afterMs + periodMs;
}

function parseCron(text: string, timeZone: string | undefined): Schedule {
  const fields = text.trim().split(/\s+/);
  if (fields.length !== 5 && !/^@(?!reboot)\w+$/.test(text))
    throw new Error('it needs five fields in quotes, such as "*/5 7-22 * * *", or a word such as @daily');
  // As in cron, a day must match both of its fields only if one of these fields begins with a star.
  const domAndDow = [fields[2], fields[4]].some((field) => field?.startsWith('*'));
  const cron = new Cron(text.trim(), { domAndDow, ...(timeZone && { timezone: timeZone }) });
  if (cron.nextRun() === null) throw new Error('no date matches the schedule');
  return (afterMs) => cron.nextRun(new Date(afterMs))?.getTime() ?? afterMs + maxPeriodMs;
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
