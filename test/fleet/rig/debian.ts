/**
 * Files and program outputs of a real Debian 12 machine (Linux 6.1, systemd 252, cgroup v2) that ran nginx, PostgreSQL and
 * Redis. `unit` and `process` hold the files of the control group and of the process of Redis.
 */
import { readFileSync } from 'node:fs';

type Texts = Readonly<Record<string, string>>;

interface Recording {
  readonly files: Texts;
  readonly links: Texts;
  readonly unit: Texts;
  readonly process: Texts;
  readonly listSockets: string;
  readonly unitProperties: string;
}

export const debian = JSON.parse(readFileSync(new URL('debian-12.json', import.meta.url), 'utf8')) as Recording;

/** Returns the content of a recorded file of `name value` lines, in which the named values are computed at each read. */
export function withValues(recorded: string | undefined, values: Readonly<Record<string, () => number>>): () => string {
  const pattern = new RegExp(`^(${Object.keys(values).join('|')})(:?\\s+)\\d+`, 'm');
  const parts = (recorded ?? '').split(pattern);
  if (parts.length !== 1 + 3 * Object.keys(values).length) throw new Error(`The recording lacks ${pattern}`);
  return () => {
    let text = parts[0]!;
    for (let i = 1; i < parts.length; i += 3)
      text += `${parts[i]}${parts[i + 1]}${Math.round(values[parts[i]!]!())}${parts[i + 2]}`;
    return text;
  };
}
