/** `npm run bench` works: each part runs for a moment. What it measures then means nothing. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parts } from './parts.mjs';

it.for(parts)('the part %s of the benchmark runs and returns figures', (part, { skip }) => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-bench-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'figures.json');
  const run = spawnSync(process.execPath, ['test/bench/run.mjs', '--quick', '--only', part, '--json', file], {
    encoding: 'utf8',
    timeout: 170_000,
  });
  expect(run.status, run.stderr).toBe(0);
  const { figures } = JSON.parse(readFileSync(file, 'utf8')) as { figures: { part: string; value: number }[] };
  // Its packages may be out of reach; the output then has the reason.
  const skipReason = /skipped: (its packages .*)/.exec(run.stdout)?.[1];
  skip(skipReason !== undefined, skipReason);
  expect(new Set(figures.map((figure) => figure.part))).toEqual(new Set([part]));
  // Differences of memory may be negative after so short a time.
  expect(figures.filter(({ value }) => !Number.isFinite(value) || value === 0)).toEqual([]);
});
