/** What the overview says about a machine besides its present values: its uptime, its ports and its trends. */
import { printable } from '@starling/contract';
import type { ExpectationInfo } from '@starling/monitor/api';
import { formatSpan } from './format.ts';
import { plainOwnerOf } from '../monitor/domain/plain-words.ts';

/** A row has room for this many ports. */
const maxPorts = 5;

/** Returns a text such as `up 3 d · ports 22, 80, 443`. A fact that the machine does not report is left out. */
export function summaryOf(uptimeSeconds: number | null, expectations: readonly ExpectationInfo[]): string {
  const ports = portsOf(expectations);
  const closed = ports.filter(({ state }) => state === 'missing');
  const open = ports.filter(({ state }) => state !== 'missing');
  const facts = [
    ...(uptimeSeconds === null ? [] : [`up ${uptimeText(uptimeSeconds)}`]),
    ...(closed.length === 0 ? [] : [`${listPorts(closed)} closed`]),
    ...(open.length === 0 ? [] : [listPorts(open)]),
  ];
  return printable(facts.join(' · '));
}

function listPorts(ports: readonly ExpectationInfo[]): string {
  const names = ports.slice(0, maxPorts).map(({ name }) => name);
  const rest = ports.length > maxPorts ? ` and ${ports.length - maxPorts} more` : '';
  return `${ports.length === 1 ? 'port' : 'ports'} ${names.join(', ')}${rest}`;
}

/** Returns one line for each port, with the program that listens on the port. */
export function describePorts(expectations: readonly ExpectationInfo[]): string {
  return portsOf(expectations)
    .map(({ name, owner }) => printable(`${name} ${plainOwnerOf(owner)}`.trim()))
    .join('\n');
}

function portsOf(expectations: readonly ExpectationInfo[]): ExpectationInfo[] {
  return expectations.filter(({ kind, state }) => kind === 'port' && state !== 'retired' && state !== 'stopped');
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
