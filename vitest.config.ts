import { defineConfig } from 'vitest/config';
import { compiledFile, importCompiled } from './test/support/compiled.js';
import { testPath } from './test/support/installed.mjs';
import { NamedFilesFirst } from './test/support/sequencer.js';

process.env['PATH'] = testPath;
// Commands in tests must never ask the gateway that the developer has saved with `starling connect`.
process.env['XDG_CONFIG_HOME'] = `${import.meta.dirname}/test-results/config`;
// A missing fixture must fail here as it does in CI. `vitest run --update` writes the fixture.
process.env['UPDATE_SNAPSHOT'] ??= 'none';

interface ProjectOptions {
  readonly timeoutMs: number;
  /** Whether the tests import the sources. Other tests import the compiled code, which is faster but cannot be mocked. */
  readonly sources?: boolean;
  /** Whether each file gets a new process, which has to load all modules again. Tests that measure their own memory need one. */
  readonly isolated?: boolean;
  /** Whether the tests use fast-check. */
  readonly properties?: boolean;
  /** Whether the tests start the program of the node. */
  readonly nodes?: boolean;
  /** Whether the tests only compute. A large young generation spares them most collections of garbage. */
  readonly computing?: boolean;
  /** Whether the tests need builds of the releases. */
  readonly release?: boolean;
}

/** Returns the project for one kind of test. A project says how its tests run, and test/stages.mjs says when they run. */
function project(name: string, include: string[], options: ProjectOptions) {
  const { timeoutMs, sources = false, isolated = false, properties = false, nodes = false, release = false } = options;
  const conditions = sources ? ['source', 'module', 'node', 'default'] : ['node', 'default'];
  return {
    resolve: { conditions },
    ssr: { resolve: { conditions } },
    plugins: sources ? [] : [importCompiled],
    test: {
      name,
      include,
      environment: 'node',
      testTimeout: timeoutMs,
      hookTimeout: timeoutMs,
      // The concurrent tests on a cluster mostly wait.
      maxConcurrency: name === 'kubernetes' ? 16 : 5,
      // Vitest's default of one second is too short for a busy machine.
      expect: { poll: { timeout: 30_000 } },
      // A failure among real nodes may not repeat, so its summary line shows the values instead of "Array(4)".
      ...(nodes ? { chaiConfig: { truncateThreshold: 400 } } : {}),
      setupFiles: ['test/support/cpu-time.ts', ...(properties ? ['test/support/fast-check.ts'] : [])],
      globalSetup: [
        ...(sources ? [] : ['test/support/compiled.ts']),
        ...(nodes ? ['test/support/node-bundle.ts'] : []),
        ...(release ? ['test/processes/compatibility/released-build.ts'] : []),
      ],
      server: { deps: { external: sources ? [] : [compiledFile] } },
      isolate: isolated,
      execArgv: options.computing === true ? ['--max-semi-space-size=64'] : [],
    },
  };
}

const compatibility: ProjectOptions = { timeoutMs: 240_000, nodes: true };
/** This file uses `vi.mock`, which needs the sources. So do the tables of the documents. */
const mockingTest = 'services/node/src/compose.test.ts';
/** These files run the code of the last release, which must first be installed and bundled. */
const releasedPrograms =
  'test/processes/compatibility/@(channels.long|events|library|mixed-network|policy|records|senders|stored-data).test.ts';

export default defineConfig({
  test: {
    sequence: { sequencer: NamedFilesFirst },
    projects: [
      project(
        'unit',
        [
          'services/*/src/**/*.test.ts',
          'ui/src/**/*.test.ts',
          'test/{hosts/field,support}/**/*.test.ts',
          `!${mockingTest}`,
        ],
        { timeoutMs: 180_000, properties: true },
      ),
      project('documents', ['test/documents/*.test.ts', mockingTest], {
        timeoutMs: 180_000,
        sources: true,
        properties: true,
      }),
      project('property', ['test/protocol/{property,vectors,fuzz}/**/*.test.ts'], {
        timeoutMs: 240_000,
        properties: true,
      }),
      // The stage `fleet` has only this project. Another would need new workers, whose start can time out at a low priority.
      project('fleet', ['test/fleet/**/*.test.ts', 'test/protocol/{simulation,scenarios}/**/*.test.ts'], {
        timeoutMs: 2_400_000,
        computing: true,
      }),
      project('conformance', ['test/processes/conformance/**/*.test.ts'], { timeoutMs: 60_000, isolated: true }),
      project('integration', ['test/processes/integration/**/*.test.ts'], { timeoutMs: 180_000, nodes: true }),
      project('ui', ['test/processes/ui/**/*.test.ts'], { timeoutMs: 180_000, isolated: true, nodes: true }),
      project('compatibility', ['test/processes/compatibility/*.test.ts', `!${releasedPrograms}`], compatibility),
      project('releases', [releasedPrograms], { ...compatibility, release: true }),
      project('fixture', ['test/processes/compatibility/write-fixture.ts'], {
        timeoutMs: 600_000,
        sources: true,
        release: true,
      }),
      // The timeout is long so that the deadline of a step expires first, with an error that names the step.
      project('incidents', ['test/hosts/incidents/**/*.test.ts'], { timeoutMs: 600_000, isolated: true, nodes: true }),
      project('lives', ['test/hosts/lives/**/*.test.ts'], { ...compatibility, timeoutMs: 900_000, isolated: true }),
      project('compose', ['test/hosts/compose/**/*.test.ts'], { timeoutMs: 1_800_000, isolated: true, nodes: true }),
      project('recording', ['test/hosts/compose/write-recording.ts'], { timeoutMs: 1_800_000, nodes: true }),
      project('bench', ['test/bench/*.test.ts'], { timeoutMs: 600_000, nodes: true }),
      project('machine', ['test/processes/machine/**/*.test.ts'], { timeoutMs: 60_000 }),
      project('chart', ['test/documents/chart/**/*.test.ts'], { timeoutMs: 400_000 }),
      project('package', ['test/processes/package/**/*.test.ts'], { timeoutMs: 300_000 }),
      project('kubernetes', ['test/hosts/kubernetes/**/*.test.ts'], { timeoutMs: 900_000, isolated: true }),
    ],
  },
});
