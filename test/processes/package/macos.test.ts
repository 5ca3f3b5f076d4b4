/** The first commands on a Mac, as far as Linux can show them. No test has run on a real Mac. */
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { beforeAll, describe, expect, it } from 'vitest';
import { eventually } from '../../support/eventually.ts';
import { expectMixedNetwork, timeout } from '../integration/other-platform.ts';
import { emptyFolder, environment, install, root, run, scratch, start, startDeadlineMs } from './installed-package.ts';

const likeMacos = join(root, 'test', 'support', 'like-macos.sh');
const reason = spawnSync(likeMacos, ['true']).status === 0 ? '' : ' (skipped: the namespace needs root on Linux)';

describe.skipIf(reason !== '')(`with only 127.0.0.1 and without /proc/sys${reason}`, () => {
  it('npm test passes, and each skipped test says why', { timeout: 900_000 }, async () => {
    // A user has none of the variables of this run. With CI=true, for example, every skip would fail.
    const variables = Object.entries(environment).filter(([name]) => !/^(?:CI$|STARLING_TEST_|VITEST)/.test(name));
    const env = { ...Object.fromEntries(variables), PATH: environment.PATH };
    const { stdout, stderr } = spawnSync(likeMacos, ['npm', 'test', '--silent'], {
      cwd: root,
      env,
      encoding: 'utf8',
      maxBuffer: 2 ** 26,
    });
    const lines = stripVTControlCharacters(stdout).trim().split('\n');
    const skips = lines.filter((line) => line.startsWith('skipped: '));

    expect(lines.filter((line) => line.startsWith('failed: '))).toEqual([]);
    expect(lines.at(-1), stderr).toMatch(/^[1-9]\d* passed, 0 failed/);
    expect(skips).toContainEqual(expect.stringContaining('only Linux has the address 127.0.0.2'));
    expect(skips.filter((line) => !line.includes('(skipped: '))).toEqual([]);
  });

  it('the demo starts its nodes and its shop', async () => {
    const starling = join(root, 'services', 'cli', 'bin', 'starling.mjs');
    const folder = emptyFolder();
    const demo = start(folder, likeMacos, [process.execPath, starling, 'demo', '--nodes', '3']);
    await eventually(demo.output, () => demo.output().includes('Open http://127.0.0.1:8080'), startDeadlineMs);

    const inNamespace = ['--net', `--target=${demo.pid}`, process.execPath, starling];
    const verifyNode = async () => (await run(folder, 'nsenter', [...inNamespace, 'verify', 'node-2'])).stdout;
    await expect.poll(verifyNode, { timeout: startDeadlineMs, interval: 1_000 }).toMatch(/^node-2 .*: verified\n/);
    expect(demo.output()).toContain('The shop runs as shop, app-1');
    expect(await demo.stop()).toBe(0);
  });
});

describe.skipIf(process.platform !== 'linux')('the tarball that npm has installed for a Mac', () => {
  let tarball = '';
  beforeAll(async () => {
    const { stdout } = await run(root, 'npm', ['pack', '--silent', '--pack-destination', scratch]);
    tarball = join(scratch, stdout.trim());
  });

  // Linux cannot load a binary for macOS. So its error shows which file the node chose, and the node must fall back.
  it.each(['arm64', 'x64'])(
    'has only the QUIC binary for %s, and its node uses TCP if that binary does not load',
    { timeout },
    async (cpu) => {
      const packages = join(await install(tarball, ['--os=darwin', `--cpu=${cpu}`]), '..', '..');
      expect(readdirSync(join(packages, '@matrixai'))).toEqual([`quic-darwin-${cpu}`]);

      const imitation = `Object.defineProperties(process,{platform:{value:'darwin'},arch:{value:'${cpu}'}})`;
      const mac = await expectMixedNetwork({
        script: join(packages, 'starling-telemetry', 'services', 'node', 'dist', 'bundle.js'),
        settings: { NODE_OPTIONS: `--import=data:text/javascript,${imitation}` },
      });
      expect(mac.output).toContain(`quic-darwin-${cpu}/node.napi.node: invalid ELF header`);
    },
  );
});
