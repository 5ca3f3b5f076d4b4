/** What the overview says about a machine besides its present values: its uptime and its trends. */
import { printable } from '@starling/contract';
import { formatSpan } from './format.ts';

/** Returns a text such as `up 3 d · ports 22, 80, 443`. A fact that the machine does not report is left out. */
export function summaryOf(uptimeSeconds: number | null, furtherFacts: readonly string[]): string {
  const facts = [...(uptimeSeconds === null ? [] : [`up ${uptimeText(uptimeSeconds)}`]), ...furtherFacts];
  return printable(facts.join(' · '));
}

function uptimeText(seconds: number): string {
  if (seconds >= 2 * 86_400) return `${Math.floor(seconds / 86_400)} d`;
  if (seconds >= 2 * 3_600) return `${Math.floor(seconds / 3_600)} h`;
  return seconds >= 60 ? `${Math.floor(seconds / 60)} min` : formatSpan(seconds);
}

export interface Trend {
  /** An SVG path in a box of 100 by 100 units. The top of the box is a share of 1, and a gap has no line. */
  readonly path: string;
  /** The trend in words, such as `from 31 % to 92 %`. */
  readonly text: string;
}

/** More points would only make a line of 50 pixels look restless. */
const trendPoints = 30;

/** Returns null if fewer than two points are known. `shares` has one value for each step, oldest first. */
export function trendOf(shares: readonly (number | null)[]): Trend | null {
  const width = Math.ceil(shares.length / trendPoints);
  const points = Array.from({ length: Math.ceil(shares.length / width) }, (_, i) => {
    const known = shares.slice(i * width, (i + 1) * width).filter((share) => share !== null);
    return known.length === 0 ? null : Math.round((100 * known.reduce((sum, share) => sum + share)) / known.length);
  });
  const percents = points.filter((point) => point !== null);
  if (percents.length < 2) return null;
  const segments = points.map((point, i) => {
    if (point === null) return '';
    const command = (points[i - 1] ?? null) === null ? 'M' : 'L';
    return `${command}${Math.round((100 * i) / (points.length - 1))} ${100 - Math.min(100, point)}`;
  });
  return { path: segments.join(''), text: `from ${percents[0]} % to ${percents.at(-1)} %` };
}
