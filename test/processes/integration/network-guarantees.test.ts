/** The guarantees that need many nodes: gossip, eventual consistency, partial visibility, independent services. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { generateKeyPairSync, sign } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import type { NodesResponse, StreamMessage } from '@starling/contract';
import { createEngine, type Engine, type Output, seededRandom } from '@starling/gossip';
import { build } from 'vite';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { createTestAuthority } from '../../support/authority.ts';
import { eventually } from '../../support/eventually.ts';
import { isThorough } from '../../support/repetitions.ts';
import { credentialsOf, leafUri, openEndpoint } from '../../support/transport-endpoint.ts';
import { failedIn, LocalNodes } from './local-nodes.ts';
import { MaliciousPeer } from './malicious-peer.ts';
import { ProcessNetwork } from './node-process.ts';

const size = isThorough ? 12 : 8;
const ratio = 0.3;
/** Target number of connections (spec/PROTOCOL.md 6.1) and the tolerated surplus (6.8). */
const target = Math.ceil(ratio * size);
const surplus = 3;
/** The largest share of all records that one node may send. In a small network, one node may be the peer of most others. */
const maxShareOfOneNode = isThorough ? 0.5 : 0.8;
let nodes: LocalNodes;

beforeAll(async () => {
  nodes = await LocalNodes.start(size, ratio);
  await nodes.agree();
});
afterAll(() => nodes?.close());

describe('Guarantee 4: Gossip', () => {
  it('reaches every node from every node, over more than one connection', async () => {
    const views = await Promise.all(nodes.names().map((name) => nodes.view(name)));
    for (const view of views) expect(view?.nodes.map(({ name }) => name).sort()).toEqual(nodes.names().sort());
    const hops = views.flatMap((view) => view?.nodes.map((node) => node.hops) ?? []);
    expect(Math.max(...hops)).toBeGreaterThan(1);
  });

  it('keeps few connections per node and sends each record to each node about once', async () => {
    for (const name of nodes.names())
      await eventually(
        `${name} has closed its surplus connections`,
        async () => (await nodes.peersOf(name)).length <= target + surplus,
        30_000,
      );
    const count = async () => {
      const all = await Promise.all(
        nodes
          .names()
          .map(
            async (name) =>
              [
                await nodes.metric(name, 'starling_message_records_total', 'direction="sent"'),
                await nodes.metric(name, 'starling_records_merged_total', 'path="e'),
              ] as const,
          ),
      );
      return { sent: all.map(([sent]) => sent), merged: all.reduce((sum, [, merged]) => sum + merged, 0) };
    };
    const before = await count();
    const after = await eventually(
      'enough records for the statistics',
      async () => {
        const now = await count();
        return now.merged - before.merged > size * size * 6 ? now : null;
      },
      30_000,
    );
    const sent = after.sent.map((records, i) => records - (before.sent[i] as number));
    const total = sent.reduce((sum, one) => sum + one, 0);
    // Broadcast would send a record `size - 1` times, flooding `target` times.
    expect(total / (after.merged - before.merged)).toBeLessThan(2);
    expect(Math.max(...sent)).toBeLessThan(maxShareOfOneNode * total);
  });

  it('sends a late joiner the records that were published before it started', async () => {
    const late = await nodes.cluster.add();
    await nodes.agree();
    const view = await nodes.view(late);
    expect(view?.nodes).toHaveLength(size + 1);
    for (const { id, name } of view?.nodes ?? []) {
      const detail = JSON.parse((await nodes.text(late, `/v1/nodes/${id}`)) ?? 'null') as {
        node: { name: string; certificate: unknown };
      };
      expect(detail.node).toMatchObject({ name, certificate: { binding: 'first-come' } });
    }
  });
});

describe('Guarantee 5: Eventual consistency, made visible', () => {
  it('shows the network as one node sees it, with ages, and catches up', async () => {
    const socket = new WebSocket(`${nodes.cluster.url.replace('http', 'ws')}/v1/stream?target=node-1`);
    const messages: StreamMessage[] = [];
    socket.on('message', (bytes: Buffer) => messages.push(JSON.parse(bytes.toString()) as StreamMessage));
    try {
      const snapshot = await eventually('a snapshot', () => messages.find((message) => message.type === 'snapshot'));
      expect(snapshot.asOf.name).toBe('node-1');
      const { records } = snapshot;
      const own = records.node.indexOf(snapshot.nodes.find(({ name }) => name === 'node-1')?.number ?? NaN);
      expect(records.hops.every((hops, i) => (i === own ? hops === 0 : hops > 0 && Number(records.ageMs[i]) > 0))).toBe(
        true,
      );
      const truth = new Map<string, number>();
      for (const name of nodes.names()) {
        const own = (await nodes.view(name))?.nodes.find((node) => node.name === name);
        truth.set(own?.id ?? '', own?.sequence ?? Infinity);
      }
      const changes = () => messages.filter((message) => message.type === 'changes');
      const numbers = new Map(snapshot.nodes.map(({ id, number }) => [id, number]));
      const shown = (id: string) =>
        Math.max(
          0,
          ...changes().flatMap(({ records: { node, sequence } }) =>
            sequence.filter((_, i) => node[i] === numbers.get(id)),
          ),
        );
      await eventually('the page shows every sequence of that moment', () =>
        [...truth].every(([id, sequence]) => shown(id) >= sequence),
      );
      expect(changes().some(({ records: { hops } }) => Math.max(...hops) > 1)).toBe(true);
      await eventually(
        'the stream shows that all nodes agree',
        () => changes().some(({ agreement }) => agreement.agreeing === nodes.names().length && agreement.views === 1),
        30_000,
      );
    } finally {
      socket.terminate();
    }
  });
});

describe('Guarantee 6: Partial visibility. Addresses do not spread', () => {
  /** Searches for host and port together, because a sequence may have the same digits as a port. */
  const addressesIn = (text: string) => nodes.names().filter((name) => text.includes(nodes.address(name)));

  it('through the API of a node', async () => {
    const [name = ''] = nodes.names();
    const { nodes: known } = (await nodes.view(name)) as NodesResponse;
    const paths = [
      '/v1/self',
      '/v1/nodes',
      '/v1/peers',
      '/v1/graph',
      '/v1/openapi.json',
      ...known.flatMap(({ id }) => [`/v1/nodes/${id}`, `/v1/nodes/${id}/record`]),
    ];
    for (const path of paths) {
      const text = (await nodes.text(name, path)) ?? '';
      expect(text, path).not.toBe('');
      expect(text, path).not.toMatch(/127\.0\.0\.1/);
      for (const { bytes } of (JSON.parse(text) as { bundles?: { bytes: string }[] }).bundles ?? [])
        expect(addressesIn(Buffer.from(bytes, 'base64').toString('latin1')), path).toEqual([]);
    }
    for (const path of ['/metrics', '/metrics/network'])
      expect(await nodes.exposition(name, path), path).not.toMatch(/127\.0\.0\.1/);
  });

  it('to peers, except in the JOIN of a node that seeks peers', async () => {
    const curious = await MaliciousPeer.open(await nodes.leaf('curious'), nodes.root);
    try {
      const opened = await curious.join(nodes.address('node-1'));
      const everything = { from: new Uint8Array(8), to: new Uint8Array(8).fill(255) };
      curious.send(opened, { type: 'digest', ...everything, entries: [] });
      await eventually(
        'the peer has received several records of every node',
        () => {
          const origins = curious
            .receivedBundles()
            .map(({ bytes }) => Buffer.from(bytes.subarray(9, 41)).toString('hex'));
          return new Set(origins).size >= nodes.names().length && origins.length > 8 * nodes.names().length;
        },
        30_000,
      );
      const sentTexts = curious.listener.messages.map(({ bytes }) => Buffer.from(bytes).toString('latin1'));
      const walks = curious.messages().filter((message) => message.type === 'join');
      expect(sentTexts.filter((text) => addressesIn(text).length > 0)).toHaveLength(walks.length);
      expect(new Set(walks.map(({ address }) => address)).size).toBeLessThan(nodes.names().length / 2);
    } finally {
      await curious.close();
    }
  });
});

describe('Guarantee 4: Gossip, when many nodes fail at once', () => {
  it('agrees again after half of the nodes are killed at once', async () => {
    const [first = '', ...others] = nodes.names();
    const victims = others.filter((_, i) => i % 2 === 0);
    expect(victims).toHaveLength(size / 2);
    for (const name of victims) nodes.member(name).kill();
    await nodes.agree(nodes.names(), 90_000);
    // Views exclude suspected nodes at once; they are judged failed later.
    await eventually(
      'the others have failed',
      async () => failedIn(await nodes.view(first)).join() === victims.sort().join(),
      90_000,
    );
  });
});

describe('Guarantee 7: Services. Each runs without the others', () => {
  it('the core, without a platform, clock or network', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'starling-core-'));
    await build({
      configFile: false,
      logLevel: 'silent',
      build: {
        lib: {
          entry: join(import.meta.dirname, '..', '..', '..', 'services', 'gossip', 'src', 'index.ts'),
          formats: ['cjs'],
          fileName: () => 'core.cjs',
        },
        outDir: folder,
        minify: false,
      },
    });
    const world: { exports: { createEngine?: typeof createEngine } } = { exports: {} };
    runInNewContext(readFileSync(join(folder, 'core.cjs'), 'utf8'), Object.assign(world, { TextEncoder, TextDecoder }));
    rmSync(folder, { recursive: true, force: true });
    const make = world.exports.createEngine as typeof createEngine;
    const { privateKey } = generateKeyPairSync('ed25519');
    const engine: Engine = make({
      clusterTag: new Uint8Array(8),
      self: 'ab'.repeat(32),
      incarnation: 1,
      credential: Uint8Array.of(1),
      descriptor: { name: 'a', version: '1', labels: {}, metrics: [], slowMetrics: [] },
      advertise: null,
      sampleIntervalMs: 1_000,
      connections: { type: 'logarithmic' },
      random: seededRandom(1),
    });
    const now = { monotonicMs: 0, wallMs: 1 };
    const find = <T extends Output['type']>(outputs: Output[], type: T) =>
      outputs.find((output): output is Extract<Output, { type: T }> => output.type === type);
    expect(find(engine.step({ type: 'started' }, now), 'discover')).toBeDefined();
    const asked = find(engine.step({ type: 'sampled', values: [] }, now), 'sign');
    const checked = find(
      engine.step(
        {
          type: 'signed',
          request: asked?.request ?? 0,
          signature: sign(null, asked?.message ?? new Uint8Array(0), privateKey),
        },
        now,
      ),
      'verify-signature',
    );
    const vouched = find(
      engine.step({ type: 'signature-verified', request: checked?.request ?? 0, valid: true }, now),
      'verify-credential',
    );
    const facts = {
      nodeId: 'ab'.repeat(32),
      cluster: 'alone',
      leafFingerprint: new Uint8Array(32),
      leafTbsFingerprint: new Uint8Array(32),
      uri: 'spiffe://alone/shared',
      binding: 'shared' as const,
      notBeforeMs: 0,
      notAfterMs: 9e12,
      rootFingerprint: new Uint8Array(32),
    };
    expect(
      find(
        engine.step(
          { type: 'credential-verified', request: vouched?.request ?? 0, result: { ok: true, value: facts } },
          now,
        ),
        'bundle-merged',
      ),
    ).toMatchObject({ path: 'own' });
  });

  it('the transport, between two programs that are not nodes', async () => {
    const authority = await createTestAuthority();
    const credentials = async () => credentialsOf(await authority.issue([leafUri()]), authority);
    const [ours, theirs] = [await credentials(), await credentials()];
    const end = await openEndpoint(ours);
    const other = fork(join(import.meta.dirname, '..', 'conformance', 'peer-process.mjs'), {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      execArgv: [],
    });
    try {
      other.send({ dial: end.transport.address, certificates: theirs });
      await once(other, 'message');
      const opened = await eventually('the other program has dialled', () => end.listener.opened[0]);
      end.transport.send(opened.connection, 'stream', Buffer.from('hello'));
      const answer = await eventually('it sends the message back', () => end.listener.messages[0]);
      expect(Buffer.from(answer.bytes).toString()).toBe('hello');
    } finally {
      other.kill('SIGKILL');
      await end.transport.shutdown();
    }
  });

  it('a node without a network, and the gateway without a node', async () => {
    const network = await ProcessNetwork.open();
    try {
      const only = await network.start('only');
      expect(await only.self()).toMatchObject({ counts: { alive: 1 }, agreement: { agreeing: 1, total: 1 } });
      for (const name of nodes.names()) nodes.member(name).kill();
      await eventually(
        'the gateway reports its node as away',
        async () => {
          const status = (await (await fetch(`${nodes.cluster.url}/v1/gateway`)).json()) as {
            upstream: { state: string };
          };
          return status.upstream.state === 'unreachable';
        },
        30_000,
      );
      const page = await fetch(nodes.cluster.url);
      expect([page.status, await page.text()]).toEqual([200, expect.stringContaining('<title>')]);
      const refusal = await fetch(`${nodes.cluster.url}/v1/nodes`);
      expect(refusal.status).toBeGreaterThanOrEqual(502);
      expect(await refusal.json()).toMatchObject({ detail: expect.stringContaining('node-1') });
    } finally {
      await network.close();
    }
  });
});
