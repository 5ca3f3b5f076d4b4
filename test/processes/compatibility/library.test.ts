/** Programs that embed the network, with the library's bundle, beside a node of the last release. The tests build on one another. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { NodeResponse, PeersResponse } from '@starling/contract';
import type { MonitorNodesResponse } from '@starling/monitor/api';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import type * as Library from '../../../services/network/src/library/index.ts';
import { hasQuic } from '../../support/transport-endpoint.ts';
import { deadlineMs, today } from './programs.ts';
import { released } from './released-build.ts';
import { lastRelease, root, skipReason } from './releases.ts';
import { type RunningNode, Site } from './site.ts';

const bundle = pathToFileURL(join(root, 'services', 'network', 'dist', 'bundle.js')).href;
const poll = { timeout: deadlineMs, interval: 250 };

let site: Site;
let relay: RunningNode;
let library: typeof Library;
let reader: Program;
let writer: Program;
const networks: Library.Network[] = [];

interface Program extends Library.Network {
  readonly listen: string;
  readonly errors: string[];
  /** What the program has got in the topic `heat`, such as `writer (left): 21`. */
  readonly seen: string[];
}

async function admit(name: string): Promise<void> {
  writeFileSync(site.file('invitation'), await site.starling(today, `invite ${name} --dir operator`));
  await site.starling(today, `join invitation --dir ${name}`);
}

/** Lets the program dial the node, whose port is chosen after the invitations were written. */
function setSeed(name: string): void {
  const file = site.file(name, 'node.env');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/^STARLING_SEEDS=.*/m, `STARLING_SEEDS=${relay.address}`));
}

async function start(name: string): Promise<Program> {
  const listen = `127.0.0.1:${(await freePorts(1))[0]}`;
  const errors: string[] = [];
  const seen: string[] = [];
  const network = await library.startNetwork({
    dir: site.file(name),
    listen,
    onError: ({ message }) => errors.push(message),
  });
  networks.push(network);
  network.subscribe('heat', ({ origin, value }) =>
    seen.push(`${origin.name} (${origin.state}): ${Buffer.from(value)}`),
  );
  return { ...network, listen, errors, seen };
}

const view = async () => (await relay.get<MonitorNodesResponse>('/v1/nodes')) as MonitorNodesResponse;
const stateAtRelay = async (name: string) => (await view()).nodes.find((node) => node.name === name)?.state;
const namesAt = (program: Program) => program.members().map(({ name }) => name);

describe.skipIf(skipReason !== '')(`Programs beside a node of ${lastRelease}${skipReason}`, () => {
  beforeAll(async () => {
    library = await import(bundle);
    site = await Site.open(mkdtempSync(join(tmpdir(), 'starling-library-')), 0);
    await site.starling(today, 'init --seeds 127.0.0.1:9740 --dir operator');
    const programs = ['writer', 'reader', 'victim'];
    for (const name of ['relay', ...programs]) await admit(name);
    relay = await site.startNode(released, 'relay');
    programs.forEach(setSeed);
  });

  afterAll(async () => {
    await Promise.all(networks.map((network) => network.stop()));
    await site.close();
    rmSync(site.folder, { recursive: true, force: true });
  });

  it('the node shows a program as a healthy member, and keeps its last value for a program that starts later', async () => {
    writer = await start('writer');
    await expect.poll(() => stateAtRelay('writer'), poll).toBe('alive');
    const { peers } = (await relay.get<PeersResponse>('/v1/peers')) as PeersResponse;
    if (!hasQuic) expect(peers[0]?.tcpReason).toBe('no-quic');
    expect((await view()).findings?.filter(({ sentence }) => sentence.includes('writer'))).toEqual([]);
    for (let value = 1; value <= 1_000; value++) await writer.publish('heat', Buffer.from(String(value)));
    await writer.stop();
    await expect(writer.publish('heat', Buffer.of())).rejects.toThrow('The network has stopped.');
    await expect.poll(() => stateAtRelay('writer'), poll).toBe('left');
    reader = await start('reader');
    await expect.poll(() => reader.seen, poll).toEqual([expect.stringMatching(/^writer \(\w+\): 1000$/)]);
    expect([...writer.errors, ...reader.errors]).toEqual([]);
  });

  it('a failed start names its cause, and leaves the folder usable with the same identity', async () => {
    const startIn = (name: string, listen = reader.listen) => library.startNetwork({ dir: site.file(name), listen });
    await expect(startIn('operator')).rejects.toThrow(/node\.env does not exist.*starling join --dir/);
    await expect(startIn('reader')).rejects.toThrow('is in use by another running member');
    await expect(startIn('writer')).rejects.toThrow(
      `${reader.listen} is taken by another process. Choose another with the option listen`,
    );
    await expect(startIn('writer', 'nowhere')).rejects.toThrow('The option listen is invalid');
    const before = reader.members().find(({ name }) => name === 'writer');
    writer = await start('writer');
    expect(before).toMatchObject({ id: writer.id, labels: { 'starling.mode': 'library' } });
    await writer.publish('heat', Buffer.from('again'));
    await expect.poll(() => reader.seen.at(-1), poll).toBe('writer (alive): again');
  });

  it('a program takes a renewed certificate, and the node reports the death of another program', async () => {
    const script = `import(${JSON.stringify(bundle)}).then(({ startNetwork }) => startNetwork({ dir: 'victim', listen: '127.0.0.1:0' }))`;
    const victim = spawn(process.execPath, ['-e', script], { cwd: site.folder, stdio: 'inherit' });
    onTestFinished(() => void victim.kill('SIGKILL'));
    const certificate = async () => (await relay.get<NodeResponse>('/v1/nodes/reader'))?.node.certificate?.fingerprint;
    const first = await certificate();
    expect(first).toBeDefined();
    await admit('reader');
    await expect.poll(() => namesAt(reader), poll).toContain('victim');
    victim.kill('SIGKILL');
    await expect.poll(() => stateAtRelay('victim'), poll).toBe('failed');
    await expect.poll(() => reader.members().find(({ name }) => name === 'victim')?.state, poll).toBe('failed');
    await expect.poll(certificate, poll).not.toBe(first);
  });

  it('a program obeys a revocation and confirms it, and the revoked program learns why it is alone', async () => {
    expect(await site.starling(today, `revoke writer --dir operator --url ${relay.url}`)).toContain('applied by');
    await expect.poll(() => namesAt(reader), poll).not.toContain('writer');
    await expect.poll(() => reader.seen.at(-1), poll).toBe('writer (left): ');
    await expect.poll(() => writer.errors, poll).toEqual([expect.stringMatching(/reaches no other member.*revoked/)]);
  });

  it('"starling leave" retires a running program', async () => {
    await site.starling(today, 'leave --dir reader');
    expect(reader.errors).toEqual([expect.stringContaining('"starling leave" has retired this member')]);
    await expect
      .poll(async () => (await relay.get<NodeResponse>('/v1/nodes/reader'))?.node.stopReason, poll)
      .toBe('retired');
  });
});
