/** A project says how its tests run, and test/stages.ts says when. A file belongs to the first project that includes it. */
import { defaultExclude, defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { testPath } from './test/support/installed.mjs';
import { LongestFirst } from './test/support/sequencer.ts';

type Options = NonNullable<TestProjectInlineConfiguration['test']>;

process.env['PATH'] = testPath;
// Commands in tests must never ask the gateway that the developer has saved with `starling connect`.
process.env['XDG_CONFIG_HOME'] = `${import.meta.dirname}/test-results/config`;
// A missing fixture must fail here as it does in CI. `vitest run --update` writes the fixture.
process.env['UPDATE_SNAPSHOT'] ??= 'none';
// With this cache, Node.js strips the types of a file only after the file has changed.
process.env['NODE_COMPILE_CACHE'] ??= `${import.meta.dirname}/node_modules/.cache/node`;

const timeout = (minutes: number): Options => ({ testTimeout: minutes * 60_000, hookTimeout: minutes * 60_000 });

/** These tests only compute. A large young generation spares them most garbage collections. */
const virtual: Options = { execArgv: ['--max-semi-space-size=64'], setupFiles: ['test/support/fast-check.ts'] };
const processes: Options = {
  globalSetup: ['test/support/build.ts'],
  // A failure among real nodes may not repeat, so its summary line shows the values instead of "Array(4)".
  chaiConfig: { truncateThreshold: 400 },
};
const withRelease: Options = {
  ...processes,
  globalSetup: ['test/support/build.ts', 'test/processes/compatibility/released-build.ts'],
};
/** The timeout is long so that the deadline of a step expires first, with an error that names the step. */
const hosts: Options = { ...processes, ...timeout(30), isolate: true };
const browser: Options = { ...processes, isolate: true };
const packages: Options = { ...processes, ...timeout(5) };
/** The concurrent tests on a cluster mostly wait. */
const cluster: Options = { ...processes, ...timeout(15), isolate: true, maxConcurrency: 16 };

const integration = 'test/processes/integration';
const kubernetes = 'test/hosts/kubernetes';

const projects = {
  // These two files write fixtures, and no stage runs them.
  fixture: { ...withRelease, ...timeout(10), include: ['test/processes/compatibility/write-fixture.ts'] },
  recording: { ...hosts, include: ['test/hosts/compose/write-recording.ts'] },

  smoke: { ...processes, globalSetup: ['test/support/build-node.ts'], include: [`${integration}/quic-gossip.test.ts`] },
  'slow-unit': {
    ...virtual,
    ...timeout(4),
    include: [
      '{services/*/src,ui/src,test/documents}/**/*.{slow,system}.test.ts',
      'services/{cli/src/hosts,gossip/src/admission,monitor/src/watchers,{node,telemetry}/src/kubernetes}/**/*.test.ts',
      'test/protocol/{property,vectors,fuzz}/**/*.test.ts',
    ],
  },
  unit: {
    ...virtual,
    include: [
      '{services/*/src,ui/src,scripts}/**/*.test.ts',
      'test/{.,documents,support,hosts/field,fleet/numbers}/*.test.ts',
    ],
  },
  chart: { ...timeout(7), include: ['test/documents/chart/*.test.ts'] },
  'long-stories': {
    ...virtual,
    ...timeout(40),
    include: [
      'test/{fleet,protocol}/**/*.long.test.ts',
      'test/fleet/week/*.test.ts',
      'test/protocol/simulation/constant-cost.test.ts',
    ],
  },
  fleet: { ...virtual, ...timeout(40), include: ['test/{fleet,protocol}/**/*.test.ts'] },

  machine: { include: ['test/processes/machine/*.test.ts'] },
  conformance: { isolate: true, include: ['test/processes/conformance/*.test.ts'] },
  'long-processes': { ...withRelease, ...timeout(10), include: ['test/{bench,processes/[ci]*}/*.long.test.ts'] },
  outages: {
    ...hosts,
    include: [
      'test/hosts/incidents/{shop,disk}.test.ts',
      'test/hosts/compose/readme.test.ts',
      `${integration}/{partition,history,changes,alertmanager,mail,expired-certificate,on-call,sources}.test.ts`,
    ],
  },
  demo: { ...packages, include: ['test/processes/package/{readme,install,components}.test.ts'] },
  'without-monitor': { ...timeout(10), include: ['test/processes/package/without-monitor.test.ts'] },
  macos: { ...packages, include: ['test/processes/package/macos.test.ts'] },
  packages: { ...packages, include: ['test/processes/package/*.test.ts', `${integration}/arm64.test.ts`] },
  integration: {
    ...processes,
    ...timeout(4),
    include: [
      `${integration}/*.test.ts`,
      'test/bench/*.test.ts',
      'test/processes/compatibility/{samples,surface}.test.ts',
    ],
  },
  compatibility: { ...withRelease, ...timeout(4), include: ['test/processes/compatibility/*.test.ts'] },
  'long-browser': { ...browser, include: ['test/processes/ui/*.long.test.ts'] },
  browser: { ...browser, include: ['test/processes/ui/*.test.ts'] },
  incidents: { ...hosts, include: ['test/hosts/incidents/**/*.test.ts'] },
  lives: { ...hosts, include: ['test/hosts/lives/*.test.ts'] },
  compose: { ...hosts, include: ['test/hosts/compose/*.test.ts'] },

  cluster: {
    ...cluster,
    include: [`${kubernetes}/{variants,certificates,upgrade,absence,readme,renewal,admission}.test.ts`],
  },
  'long-cluster': { ...cluster, include: [`${kubernetes}/*.test.ts`] },
} satisfies Record<string, Options>;

export type ProjectName = keyof typeof projects;

export default defineConfig({
  test: {
    ...timeout(3),
    // Node.js runs the sources itself. Vite would turn each use of an import into a call, which halves the fleet's speed.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    // A new process for each file would load all modules again.
    isolate: false,
    // Vitest's default of one second is too short for a busy machine.
    expect: { poll: { timeout: 30_000 } },
    setupFiles: ['test/support/cpu-time.ts'],
    sequence: { sequencer: LongestFirst },
    projects: Object.entries(projects).map(([name, options], index, all) => ({
      extends: true,
      test: {
        ...options,
        name,
        exclude: [...defaultExclude, ...all.slice(0, index).flatMap(([, { include }]) => include)],
      },
    })),
  },
});
