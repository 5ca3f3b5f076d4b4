/**
 * Reads the settings of a program, declared as a table, from environment variables and command-line flags. Flags take
 * precedence. A value is taken as it is, or rejected. All errors are reported together.
 */
import { firstErrors } from './first-errors.ts';
import { parseArgs } from 'node:util';
import type { Result } from '@starling/gossip/format';

export interface SettingDefinition<T> {
  /** Without the prefix `STARLING_`. */
  readonly name: string;
  /** Text used if the setting is unset. */
  readonly fallback: string | null;
  readonly isRequired: boolean;
  readonly read: (text: string) => Result<T>;
  /** The value is free text, which may contain quotes. */
  readonly isText?: true;
  /** `read` takes line ends as separators, since the value may come from a Secret that was made from a file. */
  readonly hasLines?: true;
  /** Description for docs/reference/settings.md. */
  readonly meaning: string;
}

type Table = Readonly<Record<string, SettingDefinition<unknown>>>;
type Environment = Readonly<Record<string, string | undefined>>;

type ValueOf<Definition> = Definition extends SettingDefinition<infer Value> ? Value : never;

/** Null if the setting is invalid, and if it is unset and has no fallback. */
export type SettingValues<T extends Table> = { readonly [Key in keyof T]: ValueOf<T[Key]> | null };

/** The values of a table without errors: only settings that are neither required nor have a fallback can be null. */
export type ValidSettingValues<T extends Table> = {
  readonly [Key in keyof T]:
    ValueOf<T[Key]> | (T[Key] extends { readonly fallback: string } | { readonly isRequired: true } ? never : null);
};

const prefix = 'STARLING_';

export function setting<T, Fallback extends string | null>(
  name: string,
  fallback: Fallback,
  read: (text: string) => Result<T>,
  meaning: string,
) {
  return { name, fallback, isRequired: false, read, meaning } as const;
}

/** A setting without which the program does not start. */
export function requiredSetting<T>(name: string, read: (text: string) => Result<T>, meaning: string) {
  return { name, fallback: null, isRequired: true, read, meaning } as const;
}

export function variableOf(name: string): string {
  return prefix + name;
}

/** The name of the program is omitted: the flag of `STARLING_GATEWAY_LISTEN` is `--listen`. */
export function flagOf(name: string): string {
  return `--${name
    .replace(/^GATEWAY_/, '')
    .toLowerCase()
    .replaceAll('_', '-')}`;
}

/**
 * Describes characters that the operator did not mean, or returns null: some programs that read variables from a file
 * keep the quotes around values, and the `\r` of lines that were written on Windows.
 */
export function strayCharacterError(text: string): string | null {
  const shown = withoutUrls(text);
  if (/\S\s*\n\s*\S/.test(text)) return 'it has several lines. Write one line, with commas between the items of a list';
  if (/[\p{Cc}\u200b\u2060\ufeff]/u.test(text))
    return `"${escapeInvisible(shown)}" contains invisible characters (\\u000a and \\u000d are line ends). Remove them`;
  if (text !== text.trim()) return `"${shown}" begins or ends with a space. Remove it`;
  // The id of a metric has quotes inside its braces.
  if (/(?:^|[,=])\s*["'`\u2018-\u201f]|["'`\u2018-\u201f]\s*(?:,|$)/.test(text.replaceAll(/\{[^{}]*\}/g, '{}')))
    return `the quotes in ${shown} would be part of the value. Remove them`;
  return null;
}

/** Errors are logged, and a URL may contain a secret. Removes everything after the scheme, since its end is unclear. */
function withoutUrls(text: string): string {
  return text.replace(/((?:http|smtp)s?:).*/is, '$1...');
}

function escapeInvisible(text: string): string {
  return text.replace(
    /[\p{Cc}\u200b\u2060\ufeff]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** The answer to `--help`: every flag with its variable, default and meaning. Null if `args` do not ask for it. */
export function settingsHelp(table: Table, args: readonly string[]): string | null {
  if (!args.includes('--help')) return null;
  const lines = Object.values(table).map(({ name, fallback, isRequired, meaning }) => {
    const value = isRequired ? ' (required)' : fallback ? ` (default: ${fallback})` : '';
    return `  ${flagOf(name)}, ${variableOf(name)}${value}\n      ${meaning}\n`;
  });
  return `Settings, as flags or environment variables:\n\n${lines.join('')}`;
}

/** One start should name every mistake that a person has made, since each further start may be a rollout. */
const maxListedErrors = 30;

/** The error message for invalid settings. */
export function settingsMessage(errors: readonly string[]): string {
  const lines = firstErrors(errors, maxListedErrors).map((error) => `  - ${error}`);
  return `Invalid settings:\n${lines.join('\n')}\nAll settings: docs/reference/settings.md`;
}

/** Variables that match `ignored` have the prefix `STARLING_`, but belong to another program. */
export function readTable<T extends Table>(
  table: T,
  environment: Environment,
  args: readonly string[],
  ignored: RegExp,
): { readonly values: SettingValues<T>; readonly errors: string[] } {
  const errors: string[] = [];
  const flags = readFlags(table, args, errors);
  const variables = new Set(Object.values(table).map(({ name }) => variableOf(name)));
  for (const variable of Object.keys(environment)) {
    if (variable.startsWith(prefix) && !ignored.test(variable) && !variables.has(variable))
      errors.push(`${variable} is not a setting${suggestName(variable, variables)}`);
  }
  const values = Object.fromEntries(
    Object.entries(table).map(([key, definition]) => [key, readOne(definition, flags, environment, errors)]),
  );
  return { values: values as SettingValues<T>, errors };
}

/** Describes input that is valid but has no effect: a variable without the prefix, or the earlier values of a repeated flag. */
export function describeIgnoredSettings(table: Table, environment: Environment, args: readonly string[]): string[] {
  const definitions = Object.values(table);
  const flags = readFlags(table, args, []);
  const warnings = definitions
    .filter(({ name, read }) => new Set(flags.get(name)).size > 1 && joinList(flags.get(name) ?? [], read) === null)
    .map(({ name }) => `${flagOf(name)} is given more than once, but takes only one value. The last one counts`);
  for (const [variable, value] of Object.entries(environment)) {
    if (variable.startsWith(prefix) || !value) continue;
    const written = variable.toUpperCase();
    const meant = definitions.find(
      ({ name }) =>
        [name, name.replace(/^GATEWAY_/, '')].includes(written) ||
        (written.endsWith(name) && editDistance(written, variableOf(name), 2) <= 2),
    );
    if (meant !== undefined && environment[variableOf(meant.name)] !== value)
      warnings.push(
        `The variable ${variable} has no effect. If it is meant for Starling, name it ${variableOf(meant.name)}`,
      );
  }
  return warnings;
}

/** Joins the values of a repeated flag with commas. Returns null unless the setting reads the result as a list or a map. */
function joinList(values: readonly string[], read: SettingDefinition<unknown>['read']): string | null {
  const joined = [...new Set(values)].join(',');
  const result = read(joined);
  return result.ok && typeof result.value === 'object' ? joined : null;
}

function readOne(
  { name, fallback, isRequired, isText, hasLines, read, meaning }: SettingDefinition<unknown>,
  flags: ReadonlyMap<string, readonly string[]>,
  environment: Environment,
  errors: string[],
): unknown {
  const given = flags.get(name) ?? [];
  const flag = (given.length > 1 ? joinList(given, read) : null) ?? given.at(-1);
  // An empty variable counts as unset.
  const text = flag ?? (environment[variableOf(name)] || fallback);
  if (text === null) {
    if (isRequired) errors.push(`${variableOf(name)} must be set. ${meaning}`);
    return null;
  }
  const lines = hasLines ? text.split('\n').map((line) => line.trim()) : [text];
  const reason = lines
    .map((line) => (isText && !/\p{Cc}/u.test(line) ? null : strayCharacterError(line)))
    .find(Boolean);
  const result = reason ? { ok: false as const, reason } : read(text);
  if (result.ok) return result.value;
  errors.push(`${flag === undefined ? variableOf(name) : flagOf(name)}: ${result.reason}`);
  return null;
}

/** Returns all values of each flag, by the name of its setting. */
function readFlags(table: Table, args: readonly string[], errors: string[]): Map<string, string[]> {
  const names = new Map(Object.values(table).map(({ name }) => [flagOf(name), name]));
  const options = Object.fromEntries(
    [...names.keys()].map((flag) => [flag.slice('--'.length), { type: 'string' as const }]),
  );
  const given = new Map<string, string[]>();
  // Strict parsing would stop at the first error.
  const { tokens } = parseArgs({ args: [...args], options, strict: false, tokens: true });
  let afterUnknown = -1;
  for (const token of tokens) {
    if (token.kind === 'option-terminator') continue;
    if (token.kind === 'positional') {
      if (token.index !== afterUnknown) errors.push(`unexpected argument "${withoutUrls(token.value)}"`);
      continue;
    }
    const name = names.get(token.rawName);
    if (name === undefined) {
      errors.push(`${token.rawName} is not a flag${suggestName(token.rawName, names.keys())}`);
      // The next argument is probably its value.
      if (token.value === undefined) afterUnknown = token.index + 1;
    } else if (token.value === undefined) errors.push(`${token.rawName} needs a value`);
    else given.set(name, [...(given.get(name) ?? []), token.value]);
  }
  return given;
}

/** Suggests the most similar name if the difference is small enough for a typing error. */
export function suggestName(name: string, names: Iterable<string>): string {
  const maxDistance = Math.min(3, Math.floor(name.replace(/^(?:STARLING_|--)/, '').length / 3));
  const best = [...names]
    .filter((other) => Math.abs(other.length - name.length) <= maxDistance)
    .map((other) => ({ other, distance: editDistance(name, other, maxDistance) }))
    .sort((a, b) => a.distance - b.distance)[0];
  return best !== undefined && best.distance <= maxDistance ? `; did you mean ${best.other}?` : '';
}

/** Returns the Levenshtein distance, or any number above `max` as soon as the distance is known to exceed `max`. */
function editDistance(a: string, b: string, max: number): number {
  let row = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 1; i <= a.length; i++) {
    // A cell that is further than `max` from the diagonal exceeds `max`, so only the band around the diagonal is computed.
    const next = new Array<number>(b.length + 1).fill(max + 1).fill(i, 0, 1);
    let smallest = i;
    for (let j = Math.max(1, i - max); j <= Math.min(b.length, i + max); j++) {
      const distance = Math.min(
        (next[j - 1] as number) + 1,
        (row[j] as number) + 1,
        (row[j - 1] as number) + (a[i - 1] === b[j - 1] ? 0 : 1),
      );
      next[j] = distance;
      if (distance < smallest) smallest = distance;
    }
    if (smallest > max) return max + 1;
    row = next;
  }
  return row[b.length] as number;
}
