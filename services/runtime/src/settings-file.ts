/** Reads a file with one `NAME=value` per line, as systemd reads it with `EnvironmentFile`. */
import type { Result } from '@starling/gossip/format';
import { readVariable } from './settings.js';

export type Variables = Readonly<Record<string, string>>;

export const assignment = /^\s*([A-Za-z_]\w*)\s*=(.*)$/;

/** Errors never quote a line, which may contain a secret. */
export function readSettingsFile(text: string, path: string): Result<Variables> {
  const variables: Record<string, string> = {};
  for (const [index, line] of text.split('\n').entries()) {
    if (/^\s*(?:[#;]|$)/.test(line)) continue;
    const [, name, value = ''] = assignment.exec(line) ?? [];
    // systemd reads this file too, and skips a line with "export".
    const advice = /^\s*export\s/.test(line) ? ', without "export"' : '';
    if (name === undefined) return { ok: false, reason: `${path}, line ${index + 1}: expected NAME=value${advice}.` };
    const read = readVariable(value);
    if (!read.ok) return { ok: false, reason: `${path}, line ${index + 1}: ${read.reason}.` };
    variables[name] = read.value;
  }
  return { ok: true, value: variables };
}
