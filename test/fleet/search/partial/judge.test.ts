/** The judge must notice wrong answers about harm to some visitors. These runs are written by hand, and start no fleet. */
import { expect, it } from 'vitest';
import { judge, type Verdict } from '../judge.ts';
import type { Step } from '../scenario.ts';
import { type Part, systemOf } from '../system.ts';

const endMs = 1_200_000;
const failing = 'Warning: requests to shop.example on host-1 are failing: 8 % with a server error';
const resolved = 'Resolved: requests to shop.example on host-1 succeed again';

interface Options {
  readonly act?: Step['act'];
  readonly parts?: readonly Part[];
  readonly gapMs?: number;
  readonly toMs?: number;
}

/** A fault begins at 100 s, and harms one request after each gap. The chat has a text for each second. */
function verdictOf(chat: Readonly<Record<number, string>>, options: Options = {}): Verdict {
  const { act = 'break-checkout', parts = ['nginx'], gapMs = 2_000, toMs = endMs } = options;
  const system = systemOf(parts);
  const defects = ['host-2/app'];
  const fromMs = 100_000;
  return judge({
    system,
    deeds: [{ step: { at: 100, act, on: 'all' }, role: 'fault', defects, fromMs, toMs }],
    harms: [{ service: system.checks['shop'] ?? '', share: 0.08, cutSets: [defects], fromMs, toMs }],
    harmedAtMs: Array.from({ length: (toMs - fromMs) / gapMs }, (_, index) => fromMs + (index + 1) * gapMs),
    messages: Object.entries(chat).map(([at, text]) => ({ atMs: Number(at) * 1_000, sender: 'host-1', text })),
    startMs: 0,
    endMs,
  });
}

function violated(...args: Parameters<typeof verdictOf>): string[] {
  return verdictOf(...args).violations.map(({ property }) => property);
}

it('the deadline of a partial harm follows from the number of harmed requests', () => {
  expect(violated({ 370: failing })).toEqual([]);
  expect(violated({ 371: failing })).toEqual(['told']);
  expect(violated({ 610: failing }, { gapMs: 10_000 })).toEqual([]);
  expect(verdictOf({}, { gapMs: 60_000 })).toMatchObject({ violations: [], trials: { told: 0 } });
});

it('harm beyond the stated limits fails no seed, but counts as a miss', () => {
  const miss = { violations: [], partials: { all: 1, told: 0 } };
  expect(verdictOf({}, { act: 'slow-pages' })).toMatchObject(miss);
  expect(verdictOf({}, { parts: ['nginx', 'dead-path'] })).toMatchObject(miss);
  expect(violated({}, { act: 'slow-pages', parts: ['traefik'] })).toEqual(['told']);
});

it('the requests are called good again only after the repair, and soon after it', () => {
  expect(violated({ 300: failing, 1_150: resolved })).toEqual(['truthful']);
  expect(violated({ 300: failing }, { toMs: 800_000 })).toEqual(['truthful']);
  expect(violated({ 300: failing, 900: resolved }, { toMs: 800_000 })).toEqual([]);
});
