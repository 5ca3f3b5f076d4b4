import { defineConfig } from 'vitest/config';
import { testPath } from './test/support/installed.mjs';

process.env['PATH'] = testPath;

/**
 * One project for each kind of test; docs/testing.md says what belongs where. `nodes` marks tests that start the program of
 * the node, and `release` those that need a build of the last release.
 */
const source = {
  resolve: { conditions: ['source', 'module', 'node', 'default'] },
  ssr: { resolve: { conditions: ['source', 'module', 'node', 'default'] } },
};
const project = (
  name: string,
  include: string[],
  limits: { timeoutMs: number; isolated?: boolean; properties?: boolean; nodes?: boolean; release?: boolean },
) => ({
  ...source,
  test: {
    name,
    include,
    environment: 'node',
    testTimeout: limits.timeoutMs,
    hookTimeout: limits.timeoutMs,
    setupFiles: limits.properties === true ? ['test/support/fast-check.ts'] : [],
    globalSetup: [
      ...(limits.nodes === true ? ['test/support/node-bundle.ts'] : []),
      ...(limits.release === true ? ['test/compatibility/released-build.ts'] : []),
    ],
    // To load all modules again for each file takes half of the time of the unit tests.
    isolate: limits.isolated === true,
  },
});

export default defineConfig({
  test: {
    projects: [
      project('unit', ['services/*/src/**/*.test.ts', 'ui/src/**/*.test.ts', 'test/documents/**/*.test.ts'], {
        timeoutMs: 60_000,
        properties: true,
      }),
      project('property', ['test/property/**/*.test.ts', 'test/vectors/**/*.test.ts', 'test/fuzz/**/*.test.ts'], {
        timeoutMs: 240_000,
        properties: true,
      }),
      project('simulation', ['test/simulation/**/*.test.ts', 'test/scenarios/**/*.test.ts'], { timeoutMs: 240_000 }),
      project('conformance', ['test/conformance/**/*.test.ts'], { timeoutMs: 60_000, isolated: true }),
      project('integration', ['test/integration/**/*.test.ts'], { timeoutMs: 180_000, isolated: true, nodes: true }),
      project('ui', ['test/ui/**/*.test.ts'], { timeoutMs: 180_000, isolated: true, nodes: true }),
      project('compatibility', ['test/compatibility/**/*.test.ts'], {
        timeoutMs: 240_000,
        isolated: true,
        nodes: true,
        release: true,
      }),
      project('incidents', ['test/incidents/**/*.test.ts'], { timeoutMs: 300_000, isolated: true, nodes: true }),
      project('machine', ['test/machine/**/*.test.ts'], { timeoutMs: 60_000 }),
      project('chart', ['test/chart/**/*.test.ts'], { timeoutMs: 120_000 }),
      project('package', ['test/package/**/*.test.ts'], { timeoutMs: 300_000 }),
      project('kubernetes', ['test/kubernetes/**/*.test.ts'], { timeoutMs: 900_000, isolated: true }),
    ],
  },
});
