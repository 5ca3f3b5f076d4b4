/** The npm package, installed from its tarball. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodesResponse } from '@starling/contract';
import { beforeAll, describe, expect, it } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { eventually } from '../../support/eventually.ts';
import {
  emptyFolder,
  expectLiveCluster,
  expectPage,
  getJson,
  install,
  root,
  run,
  scratch,
  start,
  startDeadlineMs,
} from './installed-package.ts';
import { expectTypes, expectWorkingExample } from './library-example.ts';
import { expectWorkingBundles, expectWorkingThreads, expectWorkingUnitTest } from './library-hosting.ts';

const manifestOf = (folder: string) =>
  JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8')) as {
    version: string;
    optionalDependencies?: object;
  };
const { version, optionalDependencies } = manifestOf('.');

it('The package depends on the Linux binary that belongs to the bundled QUIC loader', () => {
  expect(optionalDependencies).toMatchObject({
    '@matrixai/quic-linux-x64': manifestOf('node_modules/@matrixai/quic').version,
  });
});

it('The lock file has every binary that the QUIC loader names', () => {
  const { packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')) as { packages: object };
  const binaries = Object.keys(manifestOf('node_modules/@matrixai/quic').optionalDependencies ?? {});
  expect(binaries).toContain('@matrixai/quic-darwin-arm64');
  expect(binaries.filter((name) => !(`node_modules/${name}` in packages))).toEqual([]);
});

describe('The tarball of npm pack', () => {
  let tarball = '';
  let starling = '';
  beforeAll(async () => {
    const { stdout } = await run(root, 'npm', ['pack', '--silent', '--pack-destination', scratch]);
    tarball = join(scratch, stdout.trim());
    starling = await install(tarball);
  });

  it('runs a cluster with the page', async () => {
    await expectLiveCluster(starling);
  });

  it('runs the example of the library as printed, and has its types', async () => {
    const project = join(starling, '..', '..', '..');
    await Promise.all([expectWorkingExample(project), expectTypes(project)]);
  });

  it('runs the unit test of the library as printed', async () => {
    await expectWorkingUnitTest(join(starling, '..', '..', '..'));
  });

  it('has a library that runs after esbuild has bundled it, as ESM and as CommonJS', async () => {
    await expectWorkingBundles(join(starling, '..', '..', '..'));
  });

  // Node.js crashes if several threads load the QUIC library.
  it('has a library that uses TCP in worker threads, and says why', async () => {
    await expectWorkingThreads(join(starling, '..', '..', '..'));
  });

  it('installs globally, and states its version', async () => {
    const command = await install(tarball, ['--global']);
    expect((await run(scratch, command, ['--version'])).stdout).toBe(`${version}\n`);
  });

  it('has the rules and dashboards for Prometheus', () => {
    const installed = join(starling, '..', '..', 'starling-telemetry');
    for (const folder of ['docs/monitoring', 'charts/starling/dashboards'])
      expect(readdirSync(join(installed, folder))).toEqual(readdirSync(join(root, folder)));
  });

  it('leaves a lock file that npm ci accepts', async () => {
    await expect(run(join(starling, '..', '..', '..'), 'npm', ['ci', '--dry-run'])).resolves.toBeDefined();
  });

  it.each(['help', 'help status', 'fly', 'status'])('does not advise npx or npm for "starling %s"', async (line) => {
    const { stdout, stderr } = await run(scratch, starling, line.split(' ')).catch(
      (error: { stdout: string; stderr: string }) => error,
    );
    expect(stdout + stderr).toMatch(/starling (help|status|demo)/);
    expect(stdout + stderr).not.toMatch(/\bnp[xm]\b/);
  });

  it('runs a node and a gateway, which stop gracefully', async () => {
    const certs = join(await expectLiveCluster(starling), '.starling', 'certs');
    const [gossip, api, nodeMetrics, page, gatewayMetrics] = (await freePorts(5)).map((port) => `127.0.0.1:${port}`);
    const common = (name: string) => [`--trust-dir=${certs}/trust`, `--certificate-dir=${certs}/${name}`];
    const node = start(scratch, starling, [
      ...[
        'node',
        ...common('node-1'),
        '--name=node-1',
        '--probes=false',
        '--expectations=false',
        `--data-dir=${emptyFolder()}`,
      ],
      ...[`--listen=${gossip}`, `--api-listen=${api}`, `--metrics-listen=${nodeMetrics}`],
    ]);
    const gateway = start(scratch, starling, [
      ...['gateway', ...common('gateway'), `--targets=node-1=https://${api}`],
      ...[`--listen=${page}`, `--metrics-listen=${gatewayMetrics}`],
    ]);
    await eventually(
      () => `${node.output()}${gateway.output()}`,
      async () => (await getJson<NodesResponse>(`http://${page}/v1/nodes`))?.counts.alive === 1,
      startDeadlineMs,
    );
    await expectPage(`http://${page}`);
    expect([await gateway.stop(), await node.stop()]).toEqual([0, 0]);
  });
});
