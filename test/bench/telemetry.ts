/**
 * Starling's main job beside Prometheus 3: programs publish numbers, and one reader gets all of them. Both are installed as
 * their users install them, and are used only through their public interfaces. telemetry/contender.ts has the method.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { findProgram } from '../support/installed.mjs';
import { type Comparison, figuresOf } from './comparison.ts';
import { canCountBytes } from './idle.mjs';
import { installStarling } from './peers/install.mjs';
import { runSideBySide } from './side-by-side.ts';
import { noNamespace, skipPart } from './skip.mjs';
import type { ContenderOptions } from './telemetry/contender.ts';
import type { Figure } from './verdict.mjs';

interface Options extends Pick<ContenderOptions, 'quick' | 'rounds' | 'profiles'> {
  readonly trials: readonly string[];
  readonly members?: readonly number[];
  readonly series?: readonly number[];
  /** `all` adds nothing to `fastest` here. */
  readonly field: 'rivals' | 'fastest' | 'all';
}

export const statesOwnBaseline = true;

/** The goals of each trial hold for programs with this many series. */
const seriesOfGoal = { live: 128, scraped: 1_200 };
export const telemetryTrials = ['live', 'scraped'] as const;

const counted = {
  live: 'Live, against prometheus: the reader asks a node, or a Prometheus that scrapes every 1.5 s, for all numbers every 1.5 s.',
  scraped: 'Scraped, against prometheus: every 15 s, Prometheus scrapes one node, or else each program.',
  both:
    'For numbers, the CPU time is that of all programs, the node and Prometheus. The bytes are all IP packets between these processes. ' +
    'A number counts once for each measurement that the reader gets. Only the programs of prometheus-gzip compress their ' +
    'pages. Prometheus stores every number, and its scrapes are neither encrypted nor signed.',
};

export async function measure(options: Options): Promise<Figure[]> {
  const { quick, rounds, profiles, field, members = quick ? [3] : field === 'all' ? [10, 50] : [10] } = options;
  if (!canCountBytes()) return skipPart(noNamespace);
  const prometheus = findPrometheus3();
  if (prometheus === undefined) return skipPart('Prometheus 3 is missing (node test/support/tools.mjs promtool)');

  using folder = mkdtempDisposableSync(join(tmpdir(), 'starling-bench-'));
  // The first folder is for the node.
  installStarling(folder.path, 1 + Math.max(...members));
  const contenders = ['starling', 'prometheus', ...(field === 'rivals' ? [] : ['prometheus-gzip'])];
  const figures = [];
  for (const trial of telemetryTrials.filter((name) => options.trials.includes(name)))
    for (const programs of members)
      for (const series of options.series ?? (field === 'all' && !quick ? [128, 1_200] : [seriesOfGoal[trial]])) {
        const setting = { trial, programs, series, quick, rounds, profiles, prometheus, installation: folder.path };
        const results = await runSideBySide<ContenderOptions>(
          join(import.meta.dirname, 'telemetry/contender.ts'),
          contenders.map((contender) => ({ ...setting, contender })),
        );
        const size = `${programs} programs with ${series} series`;
        process.stdout.write(`  ${trial}, ${size}: measured at a load of ${loadavg()[0]?.toFixed(1)}\n`);
        figures.push(...figuresOf(comparisonOf(trial, series), results, size));
      }
  return figures;
}

function comparisonOf(trial: ContenderOptions['trial'], series: number): Comparison {
  const hasGoal = series === seriesOfGoal[trial];
  return {
    rivals: ['prometheus'],
    counted: [counted[trial], counted.both],
    ratios: [
      { quantity: 'cpuUs', name: `CPU time of a ${trial} number`, unit: 'µs', atMost: hasGoal ? 1.5 : undefined },
      { quantity: 'bytes', name: `bytes of a ${trial} number`, unit: 'B', atMost: hasGoal ? 0.5 : undefined },
      { quantity: 'ageSeconds', name: `mean age of a ${trial} number`, unit: 's' },
    ],
  };
}

function findPrometheus3(): string | undefined {
  const program = findProgram('prometheus');
  if (program === undefined) return undefined;
  return spawnSync(program, ['--version'], { encoding: 'utf8' }).stdout.includes('version 3.') ? program : undefined;
}
