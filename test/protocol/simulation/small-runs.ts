/** Every plan at a small size; `npm run sim -- --nightly` runs large ones. In two parts, which run at the same time. */
import { expect, it } from 'vitest';
import { simulate } from '../simulator/src/simulate.ts';
import { planOf } from './plan-of.ts';
import { isThorough } from '../../support/repetitions.ts';

type Sizes = Readonly<
  Record<string, { readonly nodes: number; readonly seconds: number; readonly seeds: readonly number[] }>
>;

export const otherPlans: Sizes = {
  steady: { nodes: 24, seconds: 20, seeds: [1] },
  'half-crashes': { nodes: 24, seconds: 40, seeds: [1] },
  lossy: { nodes: 20, seconds: 20, seeds: [1] },
  pauses: { nodes: 20, seconds: 40, seeds: [1] },
  'short-stalls': { nodes: 10, seconds: 60, seeds: [1, 2, 3, 4] },
  'long-stalls': { nodes: 10, seconds: 75, seeds: [1, 2, 3, 4] },
  slow: { nodes: 30, seconds: 40, seeds: [1] },
  'wrong-clocks': { nodes: 16, seconds: 40, seeds: [1, 2] },
  'partition-heals': { nodes: 16, seconds: 60, seeds: [1] },
  questions: { nodes: 20, seconds: 30, seeds: [1] },
  events: { nodes: 12, seconds: 38, seeds: [1] },
  'short-lives': { nodes: 7, seconds: 100, seeds: [1, 2, 3, 4, 5, 6] },
  'program-budget': { nodes: 8, seconds: 6, seeds: [1] },
  'program-flood': { nodes: 12, seconds: 15, seeds: [1] },
  zones: { nodes: 24, seconds: 45, seeds: [1] },
  branches: { nodes: 14, seconds: 120, seeds: [1] },
  'branches-of-three': { nodes: 20, seconds: 180, seeds: [1] },
  newcomer: { nodes: 200, seconds: 25, seeds: [1] },
  'late-joiner': { nodes: 3, seconds: 600, seeds: [1, 2, 3, 4] },
  'churn-observer': { nodes: 30, seconds: 130, seeds: [1] },
  joining: { nodes: 6, seconds: 10, seeds: [1] },
  'joining-in-zones': { nodes: 24, seconds: 10, seeds: [1] },
  collector: { nodes: 6, seconds: 10, seeds: [1] },
  'collector-in-zones': { nodes: 36, seconds: 40, seeds: [1] },
  'collector-routers': { nodes: 36, seconds: 40, seeds: [1] },
  malicious: { nodes: 24, seconds: 40, seeds: [1, 2] },
  accusers: { nodes: 14, seconds: isThorough ? 30 : 12, seeds: [1] },
  eclipse: { nodes: 20, seconds: 120, seeds: [1] },
  'eclipse-routers': { nodes: 12, seconds: 80, seeds: [1] },
  lives: { nodes: 6, seconds: 240, seeds: [1, 2, 3, 4, 5, 6] },
  swarm: { nodes: 12, seconds: 40, seeds: [1, 2, 3, 4, 5, 6] },
};

export const constantCostPlans: Sizes = {
  'at-rest': { nodes: 12, seconds: 1_800, seeds: [1] },
  cost: { nodes: 36, seconds: 40, seeds: [1] },
  // 100 of them run.
  detection: { nodes: 110, seconds: 50, seeds: [1] },
  watched: { nodes: 30, seconds: 110, seeds: [1] },
};

export function testPlans(sizes: Sizes): void {
  it.each(
    Object.entries(sizes).flatMap(([name, { nodes, seconds, seeds }]) =>
      seeds.slice(0, isThorough ? undefined : 2).map((seed) => ({ name, nodes, seconds, seed })),
    ),
  )('$name holds with $nodes nodes and seed $seed', ({ name, nodes, seconds, seed }) => {
    const report = simulate({ plan: planOf(name), nodes, seconds, seed });
    expect(report.failures, report.command).toEqual([]);
    if (name !== 'steady') return;
    // Without faults each record reaches each node about once, over few hops.
    expect(report.figures['copies per delivery']).toBeLessThan(1.15);
    expect(report.figures['hops p99 / log2 N']).toBeLessThan(1.5);
  });
}
