/**
 * The only readers of durations, times and sizes. Flags, settings, queries and files all use these readers, so a spelling
 * that works in one place works everywhere. Each reader also accepts the form in which Starling prints the quantity.
 */
import { dayMs, hourMs, minuteMs, parseDuration } from './basics/index.ts';
import type { Result } from '@starling/gossip/format';

export { parseDuration, parseTimeAgo, readTime } from './basics/index.ts';

/** Returns a reader for durations within the given range. The reader's value is in milliseconds. */
export function readDuration(minMs: number, maxMs: number): (text: string) => Result<number> {
  return (text) => {
    const durationMs = parseDuration(text);
    if (durationMs === null) return { ok: false, reason: `"${text}" is not a duration, such as 500ms, 1s or 2h` };
    if (durationMs >= minMs && durationMs <= maxMs) return { ok: true, value: durationMs };
    const range = Number.isFinite(maxMs)
      ? `between ${formatDuration(minMs)} and ${formatDuration(maxMs)}`
      : `at least ${formatDuration(minMs)}`;
    return { ok: false, reason: `${text} is not ${range}` };
  };
}

/** Writes a duration in the form that nodes of every release read, such as `1h30m`. */
export function formatDuration(durationMs: number): string {
  let restMs = Math.round(durationMs);
  let text = '';
  for (const [unit, unitMs] of Object.entries({ d: dayMs, h: hourMs, m: minuteMs, s: 1_000, ms: 1 })) {
    if (restMs >= unitMs) text += `${Math.floor(restMs / unitMs)}${unit}`;
    restMs %= unitMs;
  }
  return text || '0s';
}

/**
 * Returns the bytes of `512`, `500MB`, `1.5 GiB`, `2Gi` or `10G`, and null for any other text. `kB`, `MB` and `GB` are powers
 * of 1,000. `KiB`, `Ki` and a single letter are powers of 1,024, as in df, systemd and Docker. `Mb` is rejected: it means bits.
 */
export function parseSize(text: string): number | null {
  const match = /^(\d+(?:\.\d+)?|\.\d+)\s*(?:([kmgtp])(i?)(b?)|b|bytes?)?$/i.exec(text.trim());
  if (match === null) return null;
  const [, number = '', prefix, binary, unit] = match;
  if (prefix === undefined) return Number(number);
  if (unit === 'b' && prefix === prefix.toUpperCase()) return null;
  const base = binary === '' && unit !== '' ? 1_000 : 1_024;
  return Math.round(Number(number) * base ** ('kmgtp'.indexOf(prefix.toLowerCase()) + 1));
}

/** Writes a size exactly, in the largest binary unit that divides it, such as `64 KiB`. */
export function formatSize(bytes: number): string {
  const units = ['bytes', 'KiB', 'MiB', 'GiB', 'TiB'];
  const power = [4, 3, 2, 1].find((exponent) => bytes > 0 && bytes % 1_024 ** exponent === 0) ?? 0;
  return `${bytes / 1_024 ** power} ${units[power] ?? ''}`;
}
