import { expect, it } from 'vitest';
import { viewOfSnapshot } from './network-view.ts';
import { maxAgeMs, maxGapMs, maxKeptNodes, maxRequested, maxViews, ViewHistory } from './view-history.ts';
import { nodeOf, snapshotOf } from './sample-network.fixture.ts';

const viewAt = (atMs: number, size = 1) =>
  viewOfSnapshot(snapshotOf(Array.from({ length: size }, (_, i) => nodeOf(i))), atMs);

it('returns the view that was current at a time, and none for times without data', () => {
  const history = new ViewHistory();
  expect(history.at(5)).toBeNull();
  const backMs = 3_001 + maxGapMs;
  for (const atMs of [1_000, 1_500, 2_000, 3_000, backMs, backMs + 1_000]) history.append(viewAt(atMs));
  expect(
    [999, 1_900, 2_999, 3_000, 3_001, backMs, backMs + 2_000, backMs * 3].map((atMs) => history.at(atMs)?.readAtMs),
  ).toEqual([...[undefined, 1_000, 2_000, 3_000, undefined, backMs, backMs + 1_000, undefined]]);
});

it('keeps the newest views, and none that stands for a later moment', () => {
  const history = new ViewHistory();
  const size = maxKeptNodes / 15;
  const one = viewAt(0, size);
  for (let atMs = 1_000; atMs <= 60_000; atMs += 1_000) history.append({ ...one, readAtMs: atMs });
  expect([45_500, 46_000, 59_500].map((atMs) => history.at(atMs)?.readAtMs)).toEqual([undefined, 46_000, 59_000]);
});

it('returns requested views for their moment only, and keeps few', () => {
  const history = new ViewHistory();
  const nowMs = 2 * maxAgeMs;
  history.append(viewAt(nowMs));
  const moments = Array.from({ length: maxRequested + 1 }, (_, i) => nowMs - (i + 1) * 60_000);
  expect(moments.every((atMs) => history.canRequest(atMs))).toBe(true);
  for (const atMs of moments) history.addRequested(viewAt(atMs));
  expect(moments.map((atMs) => history.at(atMs)?.readAtMs)).toEqual([undefined, ...moments.slice(1)]);
  expect(moments.map((atMs) => history.canRequest(atMs))).toEqual([true, ...moments.slice(1).map(() => false)]);
  expect(history.at((moments[1] ?? 0) + 1_000)).toBeNull();
});

it('requests nothing from before the last day, from the future, or from before the nodes have data', () => {
  const history = new ViewHistory();
  expect(history.canRequest(0)).toBe(false);
  const nowMs = 2 * maxAgeMs;
  history.append(viewAt(nowMs));
  const canRequest = (...agesMs: number[]) => agesMs.map((ageMs) => history.canRequest(nowMs - ageMs));
  expect(canRequest(maxAgeMs + 60_000, maxAgeMs, 60_000, -60_000)).toEqual([false, true, true, false]);
  history.addRequested(viewAt(nowMs - 3_600_000, 0));
  expect(canRequest(maxAgeMs, 3_600_000, 3_599_000)).toEqual([false, false, true]);
  expect(history.known()).toEqual({ fromMs: nowMs - 3_599_999, toMs: nowMs });
});

it('keeps a limited number of views, even when each follows a gap', () => {
  const history = new ViewHistory();
  for (let i = 0; i < maxViews + 10; i++) history.append(viewAt(i * 2 * maxGapMs));
  const known = Array.from({ length: maxViews + 10 }, (_, i) => history.at(i * 2 * maxGapMs));
  expect(known.filter((view) => view !== null)).toHaveLength(maxViews);
});
