/** init, invite, join and revoke with `--dir`, and real nodes. Each test continues where the one before has ended. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { createPrivateKey, sign } from 'node:crypto';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { RevocationsResponse, SelfResponse } from '@starling/contract';
import type { MonitorNodesResponse } from '@starling/monitor/api';
import { encodeRevocations, revocationsKind } from '@starling/telemetry/kinds';
import { signEntry } from '@starling/gossip/format';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import { HostFolder } from '../../../services/cli/src/hosts/host-folder.ts';
import { checkSeed } from '../../../services/cli/src/hosts/seed-check.ts';
import { eventually } from '../../support/eventually.ts';
import { runOnExit } from '../../support/run-on-exit.ts';
import { requestApi } from './node-process.ts';

const command = join(import.meta.dirname, '..', '..', '..', 'services', 'cli', 'bin', 'starling.mjs');
const deadlineMs = 90_000;
const folder = mkdtempSync(join(tmpdir(), 'starling-hosts-'));
const env = { PATH: process.env['PATH'] ?? '' };
const { tokenFile } = new HostFolder(join(folder, 'web-1'));
const withToken = () => ({ authorization: `Bearer ${readFileSync(tokenFile, 'utf8').trim()}` });
/** `pod` has a certificate under another root. */
const names = ['web-1', 'web-2', 'web-3', 'pod'];
const ports = new Map<string, { gossip: number; api: number }>();
const running = new Map<string, ChildProcess>();
let url = '';

function starling(line: string, input = '') {
  return new Promise<{ code: number; stdout: string; stderr: string }>((resolve) => {
    const options = {
      cwd: folder,
      env: line.includes('--url') ? { ...env, STARLING_GATEWAY_TOKEN_FILE: tokenFile } : env,
    };
    execFile(process.execPath, [command, ...line.split(' ')], options, (error, stdout, stderr) =>
      resolve({ code: Number(error?.code ?? 0), stdout, stderr }),
    ).stdin?.end(input);
  });
}

function start(key: string, line: string): void {
  const child = spawn(process.execPath, [command, ...line.split(' ')], { cwd: folder, env, stdio: 'ignore' });
  child.once(
    'exit',
    runOnExit(() => child.kill('SIGKILL')),
  );
  running.set(key, child);
}

function startNode(name: string): void {
  const { gossip, api } = ports.get(name)!;
  start(
    name,
    `node --dir ${name} --listen 127.0.0.1:${gossip} --api-listen 127.0.0.1:${api} --metrics-listen 127.0.0.1:0 --probes false --expectations false`,
  );
}

async function stop(...keys: string[]): Promise<void> {
  const ends = keys.map((key) => running.get(key)!).filter((child) => child.kill());
  await Promise.all(ends.map((child) => new Promise((resolve) => child.once('exit', resolve))));
}

const certificateOf = (name: string) => new HostFolder(join(folder, name)).clientCertificate();

async function get<T>(name: string, path: string): Promise<T | null> {
  const answer = await requestApi(ports.get(name)!.api, path, certificateOf(name)).catch(() => null);
  return answer?.status === 200 ? (JSON.parse(answer.body) as T) : null;
}

/** `gone` must not be listed in any state. */
async function untilListed(name: string, alive: string[], gone = ''): Promise<MonitorNodesResponse> {
  let listed = '';
  const probe = async () => {
    const answer = await get<MonitorNodesResponse>(name, '/v1/nodes');
    listed = String(
      answer?.nodes
        .filter((node) => node.state === 'alive' || node.name === gone)
        .map((node) => node.name)
        .sort(),
    );
    return listed === String([...alive].sort()) && answer;
  };
  return eventually(() => `${name} lists ${listed}`, probe, deadlineMs, 200);
}

const checkSeedAs = (name: string, seed: string) =>
  checkSeed({ text: seed, host: '127.0.0.1', port: ports.get(seed)!.gossip }, certificateOf(name));

beforeAll(async () => {
  const [page, ...free] = await freePorts(1 + 2 * names.length);
  names.forEach((name, i) => ports.set(name, { gossip: free[2 * i]!, api: free[2 * i + 1]! }));
  url = `http://127.0.0.1:${page}`;
  const seeds = [...ports.values()].map(({ gossip }) => `127.0.0.1:${gossip}`).join(',');
  await Promise.all(['operator', 'cluster'].map((dir) => starling(`init --seeds ${seeds} --dir ${dir}`)));
  copyFileSync(join(folder, 'cluster/ca.crt'), join(folder, 'operator/trust/cluster.crt'));
  const joinAs = async (name: string, flags: string) => {
    const { stdout } = await starling(`invite ${name} ${flags}`);
    expect(await starling(`join - --dir ${name}`, stdout)).toMatchObject({ code: 0, stderr: '' });
  };
  await Promise.all([
    joinAs('web-1', '--dir operator --page'),
    ...['web-2', 'web-3', 'unused'].map((name) => joinAs(name, '--dir operator')),
    joinAs('pod', '--dir cluster'),
  ]);
});

afterAll(async () => {
  await stop(...running.keys());
  rmSync(folder, { recursive: true, force: true });
});

describe('Invited hosts', () => {
  it('learn why a seed is no peer', async () => {
    startNode('web-1');
    await untilListed('web-1', ['web-1']);
    expect(await checkSeedAs('web-1', 'web-1')).toMatchObject({ state: 'self' });
    expect(await checkSeedAs('web-2', 'web-1')).toMatchObject({ state: 'accepted' });
    expect((await checkSeedAs('web-1', 'web-2')).text).toContain('has its port closed');
    expect((await checkSeedAs('pod', 'web-1')).text).toContain('a root that this host does not trust');
  });

  it('form one network with a node under a second root, and show it without a gateway', async () => {
    // What the chart does for certificates.trust.bundle and node.operatorKeys.
    copyFileSync(join(folder, 'operator/ca.crt'), join(folder, 'pod/trust/hosts.crt'));
    const { operatorKeys } = JSON.parse(readFileSync(join(folder, 'operator/network.json'), 'utf8'));
    writeFileSync(join(folder, 'pod/node.env'), `STARLING_OPERATOR_KEYS=${String(operatorKeys)}\n`, { flag: 'a' });
    names.slice(1).forEach(startNode);
    start('page', `gateway --dir web-1 --listen ${new URL(url).host} --metrics-listen 127.0.0.1:0`);
    for (const name of names) await untilListed(name, names);
    const { stdout } = await starling('status --dir pod');
    expect(stdout).toMatch(/\nweb-3 [^]*Answered by the machine pod/);
  });

  it.each([
    ['verify web-3', 0, /^web-3 \(\w+\): verified\n/],
    ['history --events', 0, /web-3 joined/],
    ['network --json', 0, /"name": ?"web-2"/],
    ['rules --all', 0, /filesystem-full/],
    ['silence list', 0, /^Nothing is silenced/],
    ['forget web-3', 1, /web-3 has not failed/],
    ['notify test', 1, /STARLING_NOTIFY/],
  ])('answer "%s" without a gateway', async (command, code, text) => {
    const result = await starling(`${command} --dir web-2`);
    expect([result.stdout + result.stderr, result.code]).toEqual([expect.stringMatching(text), code]);
  });

  it('still find the node of a folder after a second start in it has failed', async () => {
    const { code } = await starling(
      `node --dir web-2 --probes false --api-listen 127.0.0.1:${ports.get('web-1')!.api}`,
    );
    expect(code).toBe(69);
    expect((await starling('status --dir web-2')).stdout).toContain('Answered by the machine web-2');
  });

  it('are told apart from an invitation that no node uses', async () => {
    await eventually(
      'the gateway answers',
      async () => (await fetch(`${url}/v1/self`, { headers: withToken() }).catch(() => null))?.ok,
      deadlineMs,
    );
    const { stdout } = await starling(`invitations --dir operator --url ${url}`);
    expect(stdout).toMatch(/\nunused +unused /);
    expect(stdout).toMatch(/\nweb-2 +used by web-2 /);
  });

  it('ignore a list that a member has signed', async () => {
    const [member, victim] = await Promise.all(['web-3', 'web-2'].map((name) => get<SelfResponse>(name, '/v1/self')));
    const key = createPrivateKey(readFileSync(join(folder, 'web-3/data/identity.key')));
    const value = encodeRevocations([{ name: 'web-2', node: victim!.node.id, key: null, atMs: 0 }]);
    const signer = { id: member!.node.id, sign: (message: Uint8Array) => sign(null, message, key) };
    const scope = { cluster: 'starling', kind: revocationsKind };
    const entry = signEntry(scope, { key: 'list', expiresAtMs: null, value }, signer, { nowMs: Date.now() });
    const text = Buffer.from(revocationsKind.encode([entry])).toString('base64url');
    const answer = await fetch(`${url}/v1/revocations?entry=${text}`, { method: 'POST', headers: withToken() });
    expect([answer.status, await answer.text()]).toEqual([409, expect.stringContaining('STARLING_OPERATOR_KEYS')]);
    expect((await get<RevocationsResponse>('web-1', '/v1/revocations'))?.revocations).toEqual([]);
  });
});

describe('A revoked host', () => {
  it('is out at once', async () => {
    await stop('web-2');
    await untilListed('web-1', ['web-1', 'web-3', 'pod']);
    const { stdout } = await starling(`revoke web-3 --dir operator --url ${url}`);
    expect(stdout).toMatch(/^Revoked web-3: node \w+, key \w+\napplied by /);
    for (const name of ['web-1', 'pod']) await untilListed(name, ['web-1', 'pod'], 'web-3');
    expect(await checkSeedAs('web-3', 'pod')).toMatchObject({ state: 'rejected' });
    const { status } = await requestApi(ports.get('pod')!.api, '/v1/nodes', certificateOf('web-3'));
    expect(status).toBe(403);
  });

  it('may be an invitation that was never used', async () => {
    expect(await checkSeedAs('unused', 'web-1')).toMatchObject({ state: 'accepted' });
    expect((await starling(`revoke unused --dir operator --url ${url}`)).stdout).toMatch(/^Revoked unused: key /);
    expect(await checkSeedAs('unused', 'web-1')).toMatchObject({ state: 'rejected' });
  });

  it('stays out with a new identity, after a restart of all, and at a node that was away', async () => {
    await stop('web-1', 'web-3', 'pod');
    rmSync(join(folder, 'web-3/data'), { recursive: true });
    ['web-2', 'web-3'].forEach(startNode);
    await untilListed('web-2', ['web-2', 'web-3']);
    startNode('web-1');
    await untilListed('web-2', ['web-1', 'web-2'], 'web-3');
    await untilListed('web-1', ['web-1', 'web-2'], 'web-3');
    for (const seed of ['web-1', 'web-2'])
      expect((await checkSeedAs('web-3', seed)).text).toContain('says that this host is revoked');
    const textsOfRevoked = async () =>
      (await get<MonitorNodesResponse>('web-3', '/v1/nodes'))?.findings?.map(({ text }) => text);
    await eventually(
      'web-3 knows why',
      async () => /because it was revoked/.test(String(await textsOfRevoked())),
      deadlineMs,
    );
  });
});
