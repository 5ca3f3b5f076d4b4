/** The manual's way for a host on the internet: a real node and a real gateway of `invite --page`, behind nginx. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { HostFolder } from '../../../services/cli/src/hosts/host-folder.ts';
import { runInProcess } from '../../support/command-in-process.ts';
import { eventually } from '../../support/eventually.ts';
import { findProgram } from '../../support/installed.mjs';
import { sectionOf } from '../../support/manual-sections.ts';
import { runOnExit } from '../../support/run-on-exit.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const starling = join(root, 'services', 'cli', 'bin', 'starling.mjs');
const nginx = findProgram('nginx');

function startUntilTestEnds(program: string, args: readonly string[]): void {
  const child = spawn(program, args, { env: { PATH: process.env['PATH'] ?? '' }, stdio: 'ignore' });
  const forget = runOnExit(() => child.kill('SIGKILL'));
  const ended = new Promise((resolve) => child.once('exit', resolve)).then(forget);
  onTestFinished(async () => {
    child.kill();
    await ended;
  });
}

/** Returns a configuration of nginx around the `location` of the manual. */
function nginxConfiguration(folder: string, proxyPort: number, gatewayPort: number): string {
  const manual = sectionOf('operate/access.md', 'Behind a reverse proxy');
  const location = /location \/starling\/ \{[^}]*\}/.exec(manual)?.[0].replace(':8080', `:${gatewayPort}`);
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${folder};`);
  return `daemon off; master_process off; pid ${folder}/pid; events {}
    http { access_log off; ${paths.join(' ')} server { listen 127.0.0.1:${proxyPort}; ${location} } }`;
}

it.skipIf(nginx === undefined)('nobody reads through nginx without the token', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'starling-proxy-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const [gossipPort, apiPort, gatewayPort = 0, proxyPort = 0] = await freePorts(4);
  const operator = ['--dir', join(folder, 'operator')];
  const host = new HostFolder(join(folder, 'web-1'));
  const pageUrl = 'https://monitor.example.org/starling/';
  await runInProcess(['init', '--seeds', `127.0.0.1:${gossipPort}`, '--page-url', pageUrl, ...operator]);
  const { stdout: invitation } = await runInProcess(['invite', 'web-1', '--page', ...operator]);
  writeFileSync(join(folder, 'invitation'), invitation);
  await runInProcess(['join', join(folder, 'invitation'), '--dir', host.path]);
  writeFileSync(host.settingsFile('node'), `STARLING_API_LISTEN=127.0.0.1:${apiPort}\nSTARLING_PROBES=false\n`, {
    flag: 'a',
  });
  const flags = ['--dir', host.path, '--metrics-listen', '127.0.0.1:0', '--listen'];
  startUntilTestEnds(process.execPath, [starling, 'node', ...flags, `127.0.0.1:${gossipPort}`, '--entrances', 'off']);
  startUntilTestEnds(process.execPath, [starling, 'gateway', ...flags, `127.0.0.1:${gatewayPort}`]);
  writeFileSync(join(folder, 'nginx.conf'), nginxConfiguration(folder, proxyPort, gatewayPort));
  startUntilTestEnds(nginx ?? '', ['-p', folder, '-c', 'nginx.conf', '-e', 'stderr']);

  const url = `http://127.0.0.1:${proxyPort}/starling`;
  const readStatuses = (headers: Record<string, string>): Promise<number[]> =>
    Promise.all(
      ['policy', 'nodes', 'changes'].map(async (name) => (await fetch(`${url}/v1/${name}`, { headers })).status),
    );
  const withToken = { authorization: `Bearer ${readFileSync(host.tokenFile, 'utf8').trim()}` };
  const isReadable = async (): Promise<boolean> =>
    String(await readStatuses(withToken).catch(() => [])) === '200,200,200';
  await eventually('the token opens the API', isReadable, 90_000, 200);
  expect(await readStatuses({})).toEqual([401, 401, 401]);

  await runInProcess(['connect', url, '--token-file', host.tokenFile, ...operator]);
  expect(await runInProcess(['invitations', ...operator])).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('used by web-1'),
  });
});
