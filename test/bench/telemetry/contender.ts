/**
 * Measures one contender in its network namespace. In `live`, a reader asks for all numbers every 1.5 s. In `scraped`, nobody
 * reads during the rounds, and Prometheus tells afterwards what a reader would have got at those moments.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../support/eventually.ts';
import type { Values } from '../comparison.ts';
import { cpuMsOf, loopbackBytesOf } from '../proc.mjs';
import { whileProfiling } from '../profiles.ts';
import { compete } from '../side-by-side.ts';
import { type Reading, tally } from './fresh-numbers.ts';
import { intervalsMs, type ProcessOptions, startProcesses } from './processes.ts';
import { Reader } from './reader.ts';

export interface ContenderOptions extends ProcessOptions {
  readonly quick: boolean;
  readonly rounds: number;
}

interface Usage {
  readonly cpuMs: number;
  readonly bytes: number;
}

interface Step extends Usage {
  /** Returns what the reader has at this step. */
  readonly read: () => Promise<Reading>;
}

const stepMs = intervalsMs.live;
/** A round of `scraped` has whole intervals of the scrapes. */
const stepsOfRound = { live: 12, scraped: 20 };
const stepsOfQuickRound = { live: 3, scraped: 10 };
/** In these 30 s, V8 compiles the busy code, and Starling closes surplus connections. */
const warmUpSteps = 20;
const startTimeoutMs = 300_000;

await compete<ContenderOptions>(async (options, stack) => {
  const { contender, trial, quick, rounds } = options;
  const pids = startProcesses(options, stack);
  const reader = new Reader();
  const read = (): Promise<Reading> => {
    if (trial === 'scraped') return reader.readPrometheusAt(Date.now());
    return contender === 'starling' ? reader.readNode() : reader.readPrometheus();
  };
  await waitUntilNumbersFlow(options, read);

  const takeStep = async (): Promise<Step> => {
    const atMs = Date.now();
    const reading = trial === 'live' ? await read() : undefined;
    return {
      cpuMs: pids.reduce((sum, pid) => sum + cpuMsOf(pid), 0),
      bytes: loopbackBytesOf('self') - reader.bytes,
      read: async () => reading ?? reader.readPrometheusAt(atMs),
    };
  };
  return async () => {
    const length = (quick ? stepsOfQuickRound : stepsOfRound)[trial];
    await takeSteps(quick ? 0 : warmUpSteps, takeStep);
    const steps = await whileProfiling(pids, () => takeSteps(1 + rounds * length, takeStep));
    const results = [];
    for (let round = 0; round < rounds; round++)
      results.push(await valuesOfRound(steps.slice(round * length, (round + 1) * length + 1), options));
    return results;
  };
});

/** Resolves when the reader has had two measurements of every program. */
async function waitUntilNumbersFlow({ programs }: ContenderOptions, read: () => Promise<Reading>): Promise<void> {
  const firstMs = new Map<string, number>();
  const flowing = new Set<string>();
  let lastError = '';
  const areFlowing = async (): Promise<boolean> => {
    const reading = await read().catch((error: Error) => void (lastError = `; the last error was: ${error.message}`));
    for (const [name, { measuredAtMs }] of reading?.programs ?? [])
      if (firstMs.getOrInsert(name, measuredAtMs) < measuredAtMs) flowing.add(name);
    return flowing.size === programs;
  };
  const describe = (): string =>
    `fresh numbers come from ${programs} programs, and not only ${flowing.size}${lastError}`;
  await eventually(describe, areFlowing, startTimeoutMs, stepMs);
}

/** A slow step does not delay the later steps. */
async function takeSteps(count: number, takeStep: () => Promise<Step>): Promise<Step[]> {
  const startMs = performance.now();
  const steps = [];
  for (let i = 1; i <= count; i++) {
    await sleep(Math.max(0, startMs + i * stepMs - performance.now()));
    steps.push(await takeStep());
  }
  return steps;
}

/** @param steps begins with the last step before the round */
async function valuesOfRound(steps: readonly Step[], options: ContenderOptions): Promise<Values> {
  const { freshNumbers, series, ageMs } = tally(await Array.fromAsync(steps, (step) => step.read()));
  if (freshNumbers === 0) throw new Error(`${options.contender} has delivered no fresh number in a whole round`);
  const increaseOf = (field: keyof Usage): number => (steps.at(-1)?.[field] ?? 0) - (steps[0]?.[field] ?? 0);
  return {
    cpuUs: (1_000 * increaseOf('cpuMs')) / freshNumbers,
    bytes: increaseOf('bytes') / freshNumbers,
    ageSeconds: ageMs / 1_000,
    freshNumbers,
    delivered: series / (options.programs * options.series),
  };
}
