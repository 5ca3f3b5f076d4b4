/** The words and the strips of checks. */
import { dayMs } from '@starling/contract';
import { type CheckInfo, type ChecksResponse, declarerOf } from '@starling/monitor/api';
import { formatSince } from '../../domain/format.ts';

/** What each digit of a strip stands for. */
const slotResults = ['none', 'passed', 'failed', 'mixed'] as const;

/** Neighbouring slots with the same result. */
export interface StripRun {
  readonly start: number;
  readonly length: number;
  readonly result: (typeof slotResults)[number];
}

type Site = Pick<CheckInfo, 'name' | 'entrance'>;

/** A container's published port has no host name, so its site has a name such as `blog1-proxy:8001`, which is no address. */
export function isNamedAfterContainer({ name, entrance }: Site): boolean {
  const declarer = entrance && declarerOf(entrance);
  return declarer?.kind === 'container' && name.startsWith(`${declarer.name.replace('/', '-')}:`);
}

/** Rounds down, so that a service that had an outage never shows 100 %. */
export function availabilityText(share: number | null | undefined): string {
  if (share === null || share === undefined) return '–';
  return share === 1 ? '100 %' : `${(Math.floor(share * 10_000 + 1e-6) / 100).toFixed(2)} %`;
}

export function runsOf(strip: string): StripRun[] {
  return [...strip.matchAll(/(.)\1*/g)].map(({ 0: run, 1: digit, index }) => ({
    start: index,
    length: run.length,
    result: slotResults[Number(digit)] ?? 'none',
  }));
}

/** The strip in words, for a screen reader and a tooltip. */
export function describeStrip(
  strip: string,
  { slotSeconds }: Pick<ChecksResponse, 'slotSeconds'>,
  nowMs: number,
): string {
  const slotMs = 1_000 * slotSeconds;
  const startOf = (slot: number): number => (Math.floor(nowMs / slotMs) - (strip.length - 1 - slot)) * slotMs;
  const timeOf = (slot: number): string => (slot === strip.length ? 'now' : formatSince(startOf(slot), nowMs));
  const failures = [...strip.matchAll(/[23]+/g)].map(
    ({ 0: run, index }) => `${timeOf(index)} and ${timeOf(index + run.length)}`,
  );
  if (failures.length > 0) return `Failures between ${failures.join(', between ')}`;
  return strip.includes('1') ? `No failure since ${timeOf(strip.indexOf('1'))}` : 'No result yet';
}

export function certificateText({ notAfter }: NonNullable<CheckInfo['certificate']>, nowMs: number): string {
  const leftMs = Date.parse(notAfter) - nowMs;
  if (leftMs <= 0) return `certificate expired on ${notAfter.slice(0, 10)}`;
  const days = Math.floor(leftMs / dayMs);
  const left = days >= 2 ? `${days} days` : `${Math.floor(leftMs / 3_600_000)} h`;
  return `certificate until ${notAfter.slice(0, 10)} (${left})`;
}
