import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { V8Tuning, type Workload } from './v8-tuning.ts';

function startTuning() {
  const flags: string[] = [];
  let nowMs = 0;
  let cpuTimeMs = 5_000;
  const tuning = new V8Tuning({ setFlag: (flag) => flags.push(flag), cpuTimeMs: () => cpuTimeMs });
  tuning.switchIfBusy(nowMs);
  /** Returns the seconds in which the tuning switched. */
  const work = (seconds: number, coreShare: number, expected?: Workload): number[] => {
    const switches: number[] = [];
    for (let second = 1; second <= seconds; second++) {
      nowMs += 1_000;
      cpuTimeMs += 1_000 * coreShare;
      if (tuning.switchIfBusy(nowMs, expected)) switches.push(second);
    }
    return switches;
  };
  return { flags, work, tuning };
}

it('a node with little work and short bursts keeps the compilers off', () => {
  const { flags, work } = startTuning();
  for (let round = 0; round < 10; round++) expect([...work(1, 1), ...work(600, 0.04)]).toEqual([]);
  expect(flags).toContain('--no-turbofan');
  expect(flags).not.toContain('--turbofan');
});

it('a node that joins a large network switches once and within seconds, even after a long idle time', () => {
  const { flags, work } = startTuning();
  work(86_400, 0.005);
  expect(work(60, 1)).toEqual([3]);
  expect(flags).toEqual(expect.arrayContaining(['--sparkplug', '--turbofan', '--no-optimize-for-size']));
});

it('a node with a steady load of a tenth of a core switches within a minute', () => {
  expect(startTuning().work(60, 0.1)).toHaveLength(1);
});

it('a busy node returns to little memory after a calm minute, and can become busy again', () => {
  const { flags, work } = startTuning();
  work(3, 1);
  flags.length = 0;
  work(600, 0.04);
  expect(flags).toEqual([]);
  work(60, 0.01);
  expect(flags).toEqual(expect.arrayContaining(['--no-turbofan', '--optimize-for-size']));
  expect(work(60, 1)).toEqual([3]);
});

it('a node that expects much work switches at once, and stays busy until a calm minute has followed', () => {
  const { flags, tuning } = startTuning();
  expect([tuning.switchIfBusy(1, 'busy'), tuning.switchIfBusy(2, 'busy')]).toEqual([true, false]);
  expect(flags.splice(0)).toContain('--turbofan');
  tuning.switchIfBusy(600_000, 'busy');
  tuning.switchIfBusy(659_000);
  expect(flags).toEqual([]);
  tuning.switchIfBusy(660_000);
  expect(flags).toContain('--no-turbofan');
});

it('a node with steady work keeps the quick compilers and its heap, and has TurboFan only while it is busy', () => {
  const { flags, work } = startTuning();
  const steadyFlags = ['--sparkplug', '--maglev', '--no-turbofan', '--no-optimize-for-size'];
  flags.length = 0;
  expect(work(600, 0.05, 'steady')).toEqual([1]);
  expect(flags).not.toContain('--turbofan');
  expect(flags.splice(0)).toEqual(expect.arrayContaining(steadyFlags));
  expect(work(600, 0.1, 'steady')).toEqual([]);
  expect(flags).not.toContain('--no-turbofan');
  expect(flags.splice(0)).toContain('--turbofan');
  work(120, 0.05, 'steady');
  expect(flags.splice(0)).toEqual(expect.arrayContaining(steadyFlags));
  work(1, 0.01);
  expect(flags).toEqual(expect.arrayContaining(['--no-sparkplug', '--optimize-for-size']));
});

it('a long loop gets the compilers only until its end, and no larger heap', () => {
  const { flags, tuning } = startTuning();
  flags.length = 0;
  const endLoop = tuning.beginLongLoop();
  expect(flags.splice(0)).toEqual(['--sparkplug', '--maglev', '--turbofan']);
  endLoop();
  expect(flags).toEqual(['--no-sparkplug', '--no-maglev', '--no-turbofan']);
});

it('a busy node keeps the compilers after a long loop', () => {
  const { flags, work, tuning } = startTuning();
  const endLoop = tuning.beginLongLoop();
  work(3, 1);
  endLoop();
  expect(flags.findLast((flag) => flag.endsWith('turbofan'))).toBe('--turbofan');
});

it('this version of V8 knows all flags', () => {
  const { flags, work } = startTuning();
  work(3, 1);
  const knownFlags = execFileSync(process.execPath, ['--v8-options'], { encoding: 'utf8' });
  for (const flag of flags) expect(knownFlags).toContain(`  --${flag.replace(/^--(no-)?|=.*/g, '')} (`);
});
