/** Events and changed values between real programs, beside a node and a program of the last release. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import type { MonitorNodesResponse } from '@starling/monitor/api';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../../services/cli/src/cluster/free-ports.ts';
import type * as Library from '../../../services/network/src/library/index.ts';
import { deadlineMs, today } from './programs.ts';
import { released, releaseFolder } from './released-build.ts';
import { lastRelease, root, skipReason } from './releases.ts';
import { type RunningNode, Site } from './site.ts';

const bundle = pathToFileURL(join(root, 'services', 'network', 'dist', 'bundle.js')).href;
const releasedBundle = pathToFileURL(join(releaseFolder, 'services', 'network', 'dist', 'bundle.js')).href;
const poll = { timeout: deadlineMs, interval: 100 };
const keys = Array.from({ length: 1_000 }, (_, index) => `key-${index}`);

let site: Site;
let relay: RunningNode;
let library: typeof Library;

/** Starts a program in this process. On port 0, the program has no address, so it reaches the others only through its seed. */
async function start(name: string, seed: string, listen = '127.0.0.1:0'): Promise<Library.Network> {
  const errors: Error[] = [];
  const network = await library.startNetwork({
    dir: site.file(name),
    listen,
    seeds: [seed],
    onError: (error) => errors.push(error),
  });
  onTestFinished(async () => {
    await network.stop();
    expect(errors.filter(({ message }) => !message.includes('TCP'))).toEqual([]);
  });
  return network;
}

/** Runs a program in a process of its own, and returns the lines that the program prints. */
function run(from: string, name: string, seed: string, body: string): string[] {
  const settings = site.file(name, 'node.env');
  writeFileSync(settings, readFileSync(settings, 'utf8').replace(/^STARLING_SEEDS=.*/m, `STARLING_SEEDS=${seed}`));
  const script = `const { startNetwork } = await import(${JSON.stringify(from)});
    const network = await startNetwork({ dir: '${name}', listen: '127.0.0.1:0' });
    ${body}`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], {
    cwd: site.folder,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  const lines: string[] = [];
  createInterface(child.stdout).on('line', (line) => lines.push(line));
  return lines;
}

function follow(network: Library.Network): string[] {
  const seen: string[] = [];
  network.onBroadcast(
    'invalidated',
    ({ value }) => seen.push(Buffer.from(value).toString()),
    () => seen.push('gap'),
  );
  return seen;
}

describe.skipIf(skipReason !== '')(`Events and values beside ${lastRelease}${skipReason}`, () => {
  beforeAll(async () => {
    library = await import(bundle);
    site = await Site.open(mkdtempSync(join(tmpdir(), 'starling-events-')), 0);
    await site.starling(today, 'init --seeds 127.0.0.1:9740 --dir operator');
    for (const name of ['relay', 'database', 'cache', 'sender', 'receiver', 'old']) {
      writeFileSync(site.file('invitation'), await site.starling(today, `invite ${name} --dir operator`));
      await site.starling(today, `join invitation --dir ${name}`);
    }
    relay = await site.startNode(released, 'relay');
  });

  afterAll(async () => {
    await site.close();
    rmSync(site.folder, { recursive: true, force: true });
  });

  it('a cache that blocks for 3 s gets all of 1,000 invalidations in order', async () => {
    const address = `127.0.0.1:${(await freePorts(1))[0]}`;
    const database = await start('database', address, address);
    const lines = run(
      bundle,
      'cache',
      address,
      `network.onBroadcast('invalidated', ({ value }) => {
        const key = Buffer.from(value).toString();
        if (key === 'key-100') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3000);
        console.log(key);
      }, () => console.log('gap'));
      await network.joined;
      console.log('joined');`,
    );
    await expect.poll(() => lines, poll).toEqual(['joined']);
    // The keys are paced, so that batches keep leaving while the cache blocks.
    for (const key of keys) await Promise.all([database.broadcast('invalidated', Buffer.from(key)), setTimeout(5)]);
    await expect.poll(() => lines.at(-1), poll).toBe(keys.at(-1));
    expect(lines).toEqual(['joined', ...keys]);
    // The cache must still run to confirm the last events.
    await database.stop();
  });

  it('a node of the last release relays events, and shows no fault', async () => {
    const [sender, receiver] = await Promise.all([start('sender', relay.address), start('receiver', relay.address)]);
    const seen = follow(receiver);
    await expect.poll(() => receiver.members().find(({ id }) => id === sender.id)?.state, poll).toBe('alive');
    await Promise.all([sender.joined, receiver.joined]);
    await Promise.all(keys.map((key) => sender.broadcast('invalidated', Buffer.from(key))));
    await expect.poll(() => seen.length, poll).toBeGreaterThanOrEqual(keys.length);
    expect(seen).toEqual(keys);
    const view = (await relay.get<MonitorNodesResponse>('/v1/nodes')) as MonitorNodesResponse;
    expect(view.nodes.map(({ name, state }) => `${name} ${state}`).sort()).toEqual([
      'receiver alive',
      'relay alive',
      'sender alive',
    ]);
    expect(view.findings?.filter(({ sentence }) => /sender|receiver|reject/.test(sentence))).toEqual([]);
    expect(relay.output()).not.toMatch(/Limit reached|Rejected/);
  });

  it('a program of the last release that starts late reads the changed values, and its own values arrive', async () => {
    const [sender, receiver] = await Promise.all([start('sender', relay.address), start('receiver', relay.address)]);
    const seen: string[] = [];
    receiver.subscribe('heat', ({ origin, value }) => seen.push(`${origin.name}: ${Buffer.from(value)}`));
    await sender.publish('large', new Uint8Array(8_000));
    for (const heat of ['20', '21']) {
      await sender.publish('heat', Buffer.from(heat));
      await expect.poll(() => seen.at(-1), poll).toBe(`sender: ${heat}`);
    }
    const lines = run(
      releasedBundle,
      'old',
      relay.address,
      `network.subscribe('heat', ({ origin, value }) => console.log(origin.name + ': ' + Buffer.from(value)));
      await network.publish('heat', Buffer.from('5'));`,
    );
    await expect.poll(() => lines, poll).toContain('sender: 21');
    await expect.poll(() => seen, poll).toContain('old: 5');
    await sender.publish('heat', Buffer.from('22'));
    await expect.poll(() => lines, poll).toContain('sender: 22');
  });
});
