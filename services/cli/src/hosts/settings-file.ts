/** Files with one `NAME=value` per line, as systemd reads them with `EnvironmentFile`. */
import { existsSync } from 'node:fs';
import { assignment, readSettingsFile, readSettingsText, splitValue, type Variables } from '@starling/runtime';
import { CommandError } from '../usage.ts';

export type { Variables };

export function readSettingsIfPresent(path: string): string {
  return existsSync(path) ? readSettingsText(path) : '';
}

/** Errors never quote a line, which may contain a secret. @throws CommandError */
export function parseSettingsFile(text: string, path: string): Variables {
  const variables = readSettingsFile(text, path);
  if (!variables.ok) throw new CommandError(variables.reason);
  return variables.value;
}

/** Describes each line that a later line overrides. The values are left out, since they may be secrets. */
export function describeDoubtfulLines(text: string, path: string): string[] {
  const earlier = new Map<string, { readonly line: number; readonly value: string }>();
  const warnings: string[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    const [, name, value = ''] = assignment.exec(line) ?? [];
    if (name === undefined) continue;
    const before = earlier.get(name);
    if (before !== undefined && before.value !== value.trim())
      warnings.push(`${path}, line ${before.line} has no effect, because line ${index + 1} sets ${name} again.`);
    earlier.set(name, { line: index + 1, value: value.trim() });
  }
  return warnings;
}

/**
 * Returns the variables of `environment` that systemd has made from the lines of a settings file, without the comments of the
 * file. `EnvironmentFile` passes a comment after a value on as a part of that value, and keeps spaces inside quotes.
 */
export function withoutFileComments(text: string, environment: NodeJS.ProcessEnv): Variables {
  const variables: Record<string, string> = {};
  for (const line of text.split('\n')) {
    const [, name = '', written = ''] = assignment.exec(line) ?? [];
    const { value, comment } = splitValue(written);
    const passedComment = comment.trim().replaceAll(/\\(.)/g, '$1');
    const inherited = environment[name];
    if (inherited?.endsWith(passedComment) !== true) continue;
    const rest = inherited.slice(0, inherited.length - passedComment.length).trim();
    if (passedComment !== '' || rest === value) variables[name] = rest;
  }
  return variables;
}

/** Sets these variables, and keeps all other lines and all comments. */
export function updateSettingsFile(text: string, variables: Variables): string {
  const lines = text === '' ? [] : text.replace(/\n$/, '').split('\n');
  const lineCount = lines.length;
  for (const [name, value] of Object.entries(variables)) {
    const index = lines.map((line) => assignment.exec(line)?.[1]).lastIndexOf(name);
    if (index === -1) lines.push(`${name}=${quotedIfNeeded(value, '')}`);
    else lines[index] = withValue(lines[index] ?? '', value);
  }
  return lines.join('\n') + (text.endsWith('\n') || lines.length > lineCount ? '\n' : '');
}

function withValue(line: string, value: string): string {
  const present = line.slice(line.indexOf('=') + 1);
  const { value: presentValue, comment } = splitValue(present);
  if (presentValue === value) return line;
  const spaces = comment === present ? '' : present.slice(0, present.length - present.trimStart().length);
  return `${line.slice(0, line.length - present.length)}${spaces}${quotedIfNeeded(value, comment)}${comment}`;
}

/** Without quotes, a `#` in the value could be taken for a comment, and a comment for a part of a path. */
function quotedIfNeeded(value: string, comment: string): string {
  return splitValue(value).comment !== '' || (comment !== '' && /^[./]/.test(value)) ? `"${value}"` : value;
}
