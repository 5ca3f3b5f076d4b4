/** `npm run bench` judges its figures rightly, and every part loads. parts.long.test.ts runs the parts. */
import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { moduleOfPart, parts } from './parts.mjs';
import { describeFigure, isRegression } from './verdict.mjs';

it.each([
  [2.5, 2, 'OVER  CPU: 2.5 % (at most 1, missed by 1.5, last release 2)'],
  [0.9, 0.5, 'WORSE CPU: 0.9 % (at most 1, last release 0.5)'],
  [0.05, 0.01, 'ok    CPU: 0.05 % (at most 1, last release 0.01)'],
])('a figure of %d against %d is worse only beyond the noise, whatever its goal', (value, baseline, line) => {
  expect(describeFigure({ name: 'CPU', unit: '%', atMost: 1, value, baseline })).toBe(line);
});

it('a figure that was measured beside the last release is worse at a tenth more', () => {
  const figure = { name: 'CPU', unit: '%', atMost: 10, baseline: 1, isSideBySide: true };
  expect([1.09, 1.11, Number.NaN].map((value) => isRegression({ ...figure, value }))).toEqual([false, true, true]);
});

it('the part doors has a request for every route, arguments for every command, and a query for every page', () => {
  const script = `
    import { untimedCommands } from './test/bench/doors/commands.mjs';
    import { untimedPages } from './test/bench/doors/pages.mjs';
    import { untimedRoutes } from './test/bench/doors/routes.mjs';
    console.log(JSON.stringify([...untimedRoutes(), ...untimedCommands(), ...untimedPages()]));`;
  const run = spawnSync(process.execPath, ['--input-type=module', '--eval', script], { encoding: 'utf8' });
  expect(run.stdout, run.stderr).toBe('[]\n');
});

it('every part of the benchmark finds all that it imports', () => {
  // Unlike vitest, Node.js refuses a module that imports a missing name.
  const script = parts.map((name, i) => `import { measure as part${i} } from '${moduleOfPart(name)}';`).join('\n');
  const run = spawnSync(process.execPath, ['--input-type=module', '--eval', script], { encoding: 'utf8' });
  expect(run.status, run.stderr).toBe(0);
});
