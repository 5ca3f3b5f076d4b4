/** Every part of `npm run bench` runs at its smallest size. The figures of such a run mean nothing. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { nodeProgram } from '../processes/integration/node-process.ts';
import type { Row } from './comparison.ts';
import { parts } from './parts.mjs';

it.for(parts)('the part %s of the benchmark runs and returns figures', async (part, test) => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-bench-'));
  test.onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'figures.json');
  // Some parts measure more if they get a second program, for which today's node stands in.
  const args = ['test/bench/run.mjs', '--quick', '--only', part, '--program', nodeProgram, '--json', file];
  const { stdout } = await promisify(execFile)(process.execPath, args, { signal: test.signal });
  const obstacle = /^ {2}(?:skipped: |.+: (?=without \S+, because))(.+)$/m.exec(stdout)?.[1];
  test.skip(obstacle !== undefined, obstacle);

  const { figures } = JSON.parse(readFileSync(file, 'utf8')) as { figures: { value: number | null; row?: Row }[] };
  expect(figures).not.toEqual([]);
  // JSON has null in place of NaN and Infinity.
  expect(figures.filter(({ value }) => value === null)).toEqual([]);
  // Each contender delivers the series that its programs have, and no others.
  if (part === 'telemetry')
    for (const { delivered } of figures.flatMap(({ row }) => Object.values(row?.results ?? {})))
      expect(delivered).toBe(1);
});
