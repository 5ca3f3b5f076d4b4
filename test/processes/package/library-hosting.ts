/** Runs `starling-telemetry/network` in a bundle and in worker threads, from a folder in which the package is installed. */
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { commandsOf, unitTest } from '../../support/library-manual.ts';
import { mountScript, release, ReleaseApi } from '../../support/release-api.ts';
import { hasQuic } from '../../support/transport-endpoint.ts';
import { emptyFolder, environment, run } from './installed-package.ts';

const esbuild = 'esbuild@0.28.2';
const fallback = 'This member uses TCP instead of QUIC.';

/** Starts a test network and, if it gets a folder, one more member. CommonJS has no top-level `await`. */
const program = `
  import { startNetwork, startTestNetwork } from 'starling-telemetry/network';

  async function main([dir, listen]) {
    const errors = [];
    const onError = ({ message }) => errors.push(message);
    // This call comes first, because the test network could initialize the bundled library for it.
    const others = dir === undefined ? [] : [await startNetwork({ dir, listen, onError })];
    const [a, b] = await startTestNetwork(2, { onError });
    await a.publish('heat', Buffer.from('21'));
    const heard = await new Promise((resolve) => b.subscribe('heat', ({ value }) => resolve(Buffer.from(value).toString())));
    await Promise.all([a, b, ...others].map((network) => network.stop()));
    const hasBinary = process.report.getReport().sharedObjects.some((path) => path.includes('@matrixai/quic'));
    console.log(JSON.stringify({ heard, errors, hasBinary }));
  }
  const [dir] = process.argv.slice(2);
  if (dir !== 'pod') main(process.argv.slice(2));
  else startNetwork({ kubernetes: ${JSON.stringify(release)}, dataDir: 'data' }).then((network) => network.stop());`;

const overQuic = { heard: '21', errors: [], hasBinary: true };
const overTcp = (...reasons: string[]) => ({
  heard: '21',
  errors: reasons.map((reason) => expect.stringMatching(`^${fallback}.*${reason}`)),
  hasBinary: false,
});

/** Runs the unit test of the manual. The test must end by itself, and must write no file. */
export async function expectWorkingUnitTest(folder: string): Promise<void> {
  const file = join(folder, 'heat.test.mjs');
  writeFileSync(file, unitTest);
  const empty = emptyFolder();
  const env = { ...environment, HOME: empty, TMPDIR: empty };
  expect((await run(empty, process.execPath, ['--test-reporter=tap', file], env)).stdout).toContain('# pass 2\n');
  expect((await run(empty, 'ls', ['-A'])).stdout).toBe('');
}

/** Bundles a program with the commands of the manual, and runs the bundle far from the installed package. */
export async function expectWorkingBundles(folder: string): Promise<void> {
  const [port] = await freePorts(1);
  const env = { ...environment, XDG_CONFIG_HOME: emptyFolder() };
  const shell = (command: string) => run(folder, 'bash', ['-o', 'pipefail', '-c', command], env);
  const member = join(emptyFolder(), 'member');
  await run(folder, 'npm', ['install', '--prefer-offline', esbuild]);
  await shell(`npx starling init --seeds 127.0.0.1:${port}`);
  await shell(`npx starling invite member --program | npx starling join - --dir ${member}`);
  writeFileSync(join(folder, 'app.js'), program);
  const commands = [...commandsOf('npx esbuild', []), ...commandsOf('mkdir -p dist', [])];
  expect(commands).toHaveLength(2);
  for (const [format, file] of Object.entries({ esm: 'app.mjs', cjs: 'app.cjs' })) {
    for (const command of commands)
      expect((await shell(command.replace('=esm', `=${format}`).replace('app.mjs', file))).stderr).not.toMatch(/WARN/);
    const dist = join(emptyFolder(), 'dist');
    renameSync(join(folder, 'dist'), dist);
    const start = async (): Promise<unknown> =>
      JSON.parse((await run(dist, process.execPath, [file, member, `127.0.0.1:${port}`])).stdout);
    if (hasQuic) expect(await start(), format).toEqual(overQuic);
    await expectWorkingPod(dist, file);
    rmSync(join(dist, 'node_modules'), { recursive: true });
    const reason = hasQuic ? 'the package @matrixai/quic-\\S+ is missing' : 'cannot be loaded';
    expect(await start(), format).toEqual(overTcp(reason, reason));
  }
}

/** The bundled library must get a certificate from an API server on loopback. */
async function expectWorkingPod(dist: string, file: string): Promise<void> {
  const api = await ReleaseApi.start();
  onTestFinished(() => api.close());
  api.apply();
  writeFileSync(join(dist, 'mount.cjs'), mountScript(api));
  await run(dist, process.execPath, ['--require=./mount.cjs', file, 'pod'], { ...environment, ...api.variables });
  expect(api.calls).toContainEqual(expect.stringMatching(/^POST .* 201$/));
}

/** Runs members in four worker threads, and then in the main thread. No worker may load the QUIC binary. */
export async function expectWorkingThreads(folder: string): Promise<void> {
  const main = `
    import { once } from 'node:events';
    import { Worker } from 'node:worker_threads';

    await Promise.all([1, 2, 3, 4].map(() => once(new Worker('./member.mjs'), 'exit')));
    await import('./member.mjs');`;
  writeFileSync(join(folder, 'member.mjs'), program);
  writeFileSync(join(folder, 'threads.mjs'), main);
  const { stdout } = await run(folder, process.execPath, ['threads.mjs']);
  const reports: unknown[] = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  const inWorker = overTcp('worker thread');
  expect(reports).toEqual([inWorker, inWorker, inWorker, inWorker, hasQuic ? overQuic : overTcp('cannot be loaded')]);
}
