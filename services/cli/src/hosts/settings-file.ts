/** Files with one `NAME=value` per line, as systemd reads them with `EnvironmentFile`. */
import {
  assignment,
  garbledReason,
  isGarbled,
  readSettingsFile,
  readVariable,
  type Variables,
} from '@starling/runtime';
import { CommandError } from '../usage.js';

export type { Variables };

/** Errors never quote a line, which may contain a secret. @throws CommandError */
export function parseSettingsFile(text: string, path: string): Variables {
  const variables = readSettingsFile(text, path);
  if (!variables.ok) throw new CommandError(variables.reason);
  return variables.value;
}

/** Describes each line that is garbled or that a later line overrides. The values are left out, since they may be secrets. */
export function describeDoubtfulLines(text: string, path: string): string[] {
  const earlier = new Map<string, { readonly line: number; readonly value: string }>();
  const warnings: string[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    const [, name, value = ''] = assignment.exec(line) ?? [];
    if (name === undefined) continue;
    if (isGarbled(value)) warnings.push(`${path}, line ${index + 1}: ${garbledReason}.`);
    const before = earlier.get(name);
    if (before !== undefined && before.value !== value.trim())
      warnings.push(`${path}, line ${before.line} has no effect, because line ${index + 1} sets ${name} again.`);
    earlier.set(name, { line: index + 1, value: value.trim() });
  }
  return warnings;
}

/**
 * Returns the variable for the program. An inherited variable wins over the file, unless systemd has made it from the same
 * line: systemd drops the quotes around a value, and appends a comment that follows the quotes.
 */
export function effectiveValueOf(fileValue: string, inherited = ''): string {
  if (inherited !== '' && inherited !== fileValue && !inherited.startsWith(`${fileValue}#`)) return inherited;
  // Without the quotes, the program would take the rest of such a value for a comment.
  return /\s#/.test(fileValue) ? `"${fileValue}"` : fileValue;
}

/** Sets these variables, and keeps all other lines and all comments. */
export function updateSettingsFile(text: string, variables: Variables): string {
  const lines = text === '' ? [] : text.replace(/\n$/, '').split('\n');
  const lineCount = lines.length;
  for (const [name, value] of Object.entries(variables)) {
    const index = lines.map((line) => assignment.exec(line)?.[1]).lastIndexOf(name);
    if (index === -1) lines.push(`${name}=${value}`);
    else lines[index] = withValue(lines[index] ?? '', value);
  }
  return lines.join('\n') + (text.endsWith('\n') || lines.length > lineCount ? '\n' : '');
}

function withValue(line: string, value: string): string {
  const present = line.slice(line.indexOf('=') + 1);
  const read = readVariable(present);
  if (read.ok && read.value === value) return line;
  const start = present.length - present.trimStart().length;
  const quotedLength = /^(?:"[^"]*"|'[^']*')/.exec(present.slice(start))?.[0].length ?? 0;
  const rest = present.slice(quotedLength === 0 ? 0 : start + quotedLength);
  const commentAt = rest.search(/\s#(?!\d)/);
  const comment = commentAt === -1 ? '' : rest.slice(rest.slice(0, commentAt).trimEnd().length);
  const spaces = comment === present ? '' : present.slice(0, start);
  // Without quotes, the comment could be taken for a part of a path.
  const written = comment !== '' && /^[./]/.test(value) ? `"${value}"` : value;
  return `${line.slice(0, -present.length || undefined)}${spaces}${written}${comment}`;
}
