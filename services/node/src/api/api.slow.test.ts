/** Requests, streams and plain HTTP. For certificates and connections see api-connections.slow.test.ts. */
import type https from 'node:https';
import net from 'node:net';
import { apiRoutes, type Problem, type RecordResponse, type SnapshotMessage, paths, schemas } from '@starling/contract';
import { decodeBundle } from '@starling/gossip';
import { beforeEach, describe, expect, it } from 'vitest';
import { clock, host, other, selfId, useApiRig } from '../../../../test/support/api-rig.ts';
import { contractError } from '../../../../test/support/contract-check.ts';
import { eventually } from '../../../../test/support/eventually.ts';
import { waitForClose, nextMessage, waitForRefusal } from '../../../../test/support/web-socket.ts';
import { apiLimits } from './api-limits.ts';

const rig = useApiRig();

describe('the API over mutual TLS', () => {
  beforeEach(() => rig.open());

  it.each([
    [paths.self, schemas.selfResponse],
    [paths.nodes, schemas.nodesResponse],
    [paths.node(other), schemas.nodeResponse],
    [paths.record(other), schemas.recordResponse],
    [`${paths.nodes}?at=5m`, schemas.nodesResponse],
    [paths.nodeHistory(other), schemas.historyResponse],
    [`${paths.history}?from=2h&to=1h&step=5m`, schemas.historyResponse],
    [paths.decodedRecord(other, 'conditions'), schemas.decodedRecordResponse],
    [paths.events, schemas.eventsResponse],
    [paths.peers, schemas.peersResponse],
  ])('answers %s according to its schema', async (path, schema) => {
    const { status, type, headers, body } = await rig.request(path);
    expect([status, type, headers['cache-control']]).toEqual([200, 'application/json; charset=utf-8', 'no-store']);
    expect(contractError(schema, body)).toBeNull();
  });

  it('serializes all properties', async () => {
    const { body } = await rig.request(paths.node(other));
    expect(body).toMatchObject({
      metrics: {
        'system.cpu.utilization': { name: 'system.cpu.utilization', attributes: {}, unit: '1', type: 'gauge' },
      },
      node: {
        name: 'plover',
        labels: { zone: 'a' },
        values: { 'system.cpu.utilization': 0.42 },
      },
    });
    const record = (await rig.request(paths.record(other))).body as RecordResponse;
    expect(decodeBundle(Buffer.from(record.bundles[0]?.bytes ?? '', 'base64')).ok).toBe(true);
  });

  it('describes its paths in OpenAPI', async () => {
    const { body } = await rig.request(paths.openapi);
    expect(Object.keys((body as { paths: object }).paths)).toEqual([
      ...new Set(Object.values(apiRoutes).map(({ path }) => path.replaceAll(/:(\w+)/g, '{$1}'))),
      paths.stream,
      paths.gateway,
      paths.connections,
      paths.disagreement,
      paths.session,
      paths.signInTickets,
      paths.trust,
    ]);
  });

  it('describes security, tags, required parameters and bodies in OpenAPI', async () => {
    const { body } = await rig.request(paths.openapi);
    expect(body).toMatchObject({
      security: expect.arrayContaining([{ token: [] }]),
      components: { securitySchemes: { token: { scheme: 'bearer' } } },
      paths: {
        [paths.session]: { get: { tags: ['Gateway'] } },
        [paths.revocations]: {
          post: {
            parameters: expect.arrayContaining([expect.objectContaining({ name: 'entry', required: true })]),
            requestBody: { content: { 'application/json': { schema: { properties: { entry: { type: 'string' } } } } } },
          },
        },
      },
    });
  });

  it('names schemas and operations in OpenAPI', async () => {
    const { body } = await rig.request(paths.openapi);
    const { paths: described, components } = body as {
      paths: Record<string, Record<string, { operationId?: string; responses: Record<string, object> }>>;
      components: { schemas: Record<string, object> };
    };
    const operations = Object.values(described).flatMap((methods) => Object.values(methods));
    expect(new Set(operations.map(({ operationId }) => operationId))).toEqual(
      new Set([
        ...Object.keys(apiRoutes),
        'openStream',
        'getGateway',
        'listConnections',
        'getDisagreement',
        'getSession',
        'signIn',
        'signOut',
        'createSignInTicket',
        'getTrustedRoots',
      ]),
    );
    expect(Object.keys(described['/v1/nodes/{id}/forget'] ?? {})).toEqual(['post']);
    expect(described[paths.nodes]?.['get']?.responses['200']).toMatchObject({
      content: { 'application/json': { schema: { $ref: '#/components/schemas/NodesResponse' } } },
    });
    expect(components.schemas['NodesResponse']).toMatchObject({
      properties: { nodes: { items: { $ref: '#/components/schemas/NodeSummary' } } },
    });
    expect(described[paths.stream]?.['get']?.responses['101']).toMatchObject({
      content: { 'application/json': { schema: { $ref: '#/components/schemas/StreamMessage' } } },
    });
    const references = [...JSON.stringify(body).matchAll(/#\/components\/schemas\/(\w+)/g)].map(
      ([, name]) => name ?? '',
    );
    expect(references.filter((name) => !Object.hasOwn(components.schemas, name))).toEqual([]);
  });

  it('finds a node by its name, unless several have it', async () => {
    expect((await rig.request(paths.node('plover'))).body).toMatchObject({
      type: 'urn:starling:problem:ambiguous-name',
      detail: expect.stringContaining(other) as string,
    });
    rig.view.onEvent(
      { type: 'member-changed', origin: other, state: 'failed', previous: 'alive', incarnation: 1 },
      clock.now(),
    );
    expect((await rig.request(paths.node('plover'))).body).toMatchObject({ node: { id: selfId } });
    expect((await rig.request(paths.record('plover'))).body).toMatchObject({ id: selfId });
    expect((await rig.request(paths.node(other.slice(0, 16)))).body).toMatchObject({ node: { id: other } });
  });

  const refusals: [string, string, https.RequestOptions & { body?: string }, number, string][] = [
    ['an unknown node', paths.node('cc'.repeat(32)), {}, 404, 'unknown-node'],
    ['the record of an unknown node', paths.record('cc'.repeat(32)), {}, 404, 'unknown-node'],
    ['an unknown name', paths.node('zz'), {}, 404, 'unknown-node'],
    ['an unknown query parameter', `${paths.nodes}?state=alive`, {}, 400, 'malformed-request'],
    ['an unknown path', '/v2/nodes', {}, 404, 'unknown-path'],
    ['a very long path', `/${'a'.repeat(300)}`, {}, 404, 'unknown-path'],
    ['a path with malformed escapes', '/v1/nodes/%ff', {}, 400, 'malformed-request'],
    ['a malformed time', `${paths.history}?from=yesterday`, {}, 400, 'malformed-request'],
    ['the history of a metric that has none', `${paths.history}?metric=x`, {}, 404, 'unknown-metric'],
    ['dismissing a node that is alive', paths.forget(other), { method: 'POST' }, 409, 'not-failed'],
    ['dismissing an unknown node', paths.forget('zz'), { method: 'POST' }, 404, 'unknown-node'],
    [
      'dismissing from a web page',
      paths.forget(other),
      { method: 'POST', headers: { origin: 'http://127.0.0.1:1' } },
      403,
      'foreign-origin',
    ],
    ['another method', paths.nodes, { method: 'DELETE' }, 405, 'method-not-allowed'],
    [
      'a method on a node',
      paths.node(other),
      { method: 'POST', headers: { 'content-length': '2' }, body: '{}' },
      405,
      'method-not-allowed',
    ],
    [
      'a body',
      paths.nodes,
      { method: 'POST', headers: { 'content-length': '9000', 'content-type': 'text/plain' }, body: 'x'.repeat(9_000) },
      413,
      'too-large',
    ],
    ['headers above the limit', paths.nodes, { headers: { 'x-much': 'y'.repeat(10_000) } }, 431, 'headers-too-large'],
    ['a stream without an upgrade to WebSocket', paths.stream, {}, 426, 'upgrade-required'],
  ];

  it.each(refusals)('refuses %s with a problem', async (_what, path, options, status, name) => {
    const answer = await rig.request(path, options);
    expect([answer.status, answer.type]).toEqual([status, 'application/problem+json']);
    if (status !== 431) expect(answer.headers['cache-control']).toBe('no-store');
    expect(answer.body).toMatchObject({ type: `urn:starling:problem:${name}`, status });
    const { title, detail } = answer.body as Problem;
    expect([typeof title, typeof detail]).toEqual(['string', 'string']);
    if (status === 405) expect(answer.headers.allow).toBe('GET, HEAD');
  });

  it('dismisses a failed node by its name, even if an alive one has replaced it', async () => {
    const dismissed: (readonly string[])[] = [];
    await rig.close();
    await rig.open({ dismiss: (ids) => dismissed.push(ids) });
    const [failed, successor] = [rig.view.nodes().find(({ id }) => id === other), rig.view.self()];
    rig.view.statuses = () => [
      { ...successor, name: 'plover' },
      { ...(failed as typeof successor), state: 'failed' },
    ];
    const answer = await rig.request(paths.forget('plover'), { method: 'POST' });
    expect(answer).toMatchObject({ status: 200, body: { forgotten: [other] } });
    expect(dismissed).toEqual([[other]]);
  });

  it('hides the message of an internal error', async () => {
    rig.view.peers = () => {
      throw new Error('a secret');
    };
    const { status, body } = await rig.request(paths.peers);
    expect(status).toBe(500);
    expect(JSON.stringify(body)).not.toContain('secret');
  });

  it('survives data that is not HTTP', async () => {
    const text = await new Promise<string>((resolve, reject) => {
      let answer = '';
      const socket = net.connect(rig.port, host, () => socket.write('GARBAGE\r\n\r\n'));
      socket
        .on('data', (chunk) => (answer += chunk.toString('latin1')))
        .on('error', reject)
        .on('close', () => resolve(answer));
    });
    expect(text).not.toContain('starling');
    expect((await rig.request(paths.self)).status).toBe(200);
  });
});

describe('a stream', () => {
  beforeEach(() => rig.open());

  it('starts with a snapshot, sends changes, and resumes after a disconnect', async () => {
    const socket = rig.stream();
    const snapshot = await nextMessage<SnapshotMessage>(socket);
    expect(snapshot).toMatchObject({ type: 'snapshot', cluster: 'starling' });
    expect(contractError(schemas.snapshotMessage, snapshot)).toBeNull();
    // A frame with only the statistics of the peers may be on its way already.
    const messages: SnapshotMessage[] = [];
    socket.on('message', (raw: Buffer) => messages.push(JSON.parse(raw.toString('utf8')) as SnapshotMessage));
    rig.view.onEvent(
      { type: 'member-changed', origin: other, state: 'suspect', previous: 'alive', incarnation: 1 },
      clock.now(),
    );
    const changes = await eventually('a changed node', () => messages.find(({ nodes }) => nodes.length > 0));
    expect(contractError(schemas.changesMessage, changes)).toBeNull();
    expect(changes.nodes).toMatchObject([{ id: other, state: 'suspect' }]);
    const resumed = await nextMessage<SnapshotMessage>(rig.stream(`?resume=${snapshot.session}:${snapshot.sequence}`));
    expect(resumed).toMatchObject({ type: 'changes', nodes: [{ id: other, state: 'suspect' }] });
  });

  it('is closed with a reason when the client sends a message', async () => {
    const socket = rig.stream();
    await nextMessage<SnapshotMessage>(socket);
    const closed = waitForClose(socket);
    socket.send('hello');
    expect(await closed).toEqual([1008, 'this stream takes no messages']);
  });

  it('is closed when the client sends a message above the limit', async () => {
    const socket = rig.stream();
    await nextMessage<SnapshotMessage>(socket);
    const closed = waitForClose(socket);
    socket.send('x'.repeat(apiLimits.maxClientMessageBytes + 1));
    expect((await closed)[0]).toBe(1009);
  });

  it('is refused for a malformed resume position', async () => {
    expect(await waitForRefusal(rig.stream('?resume=yesterday'))).toBe(400);
  });

  it('is refused while too many are open', async () => {
    // The streams open one by one, because the unfinished handshakes of one address share a budget of CPU time.
    const first = rig.stream();
    await nextMessage(first);
    for (let open = 1; open < apiLimits.maxStreams; open++) await nextMessage(rig.stream());
    expect(await waitForRefusal(rig.stream())).toBe(503);
    first.close();
    await eventually('a stream to end', () => rig.api.streams < apiLimits.maxStreams);
    expect((await nextMessage<SnapshotMessage>(rig.stream())).type).toBe('snapshot');
  });

  it('is closed when the node stops, even if the client does not answer', async () => {
    const socket = rig.stream();
    await nextMessage<SnapshotMessage>(socket);
    socket.pause();
    await rig.api.close();
    expect(rig.api.streams).toBe(0);
  });
});

describe('the API over plain HTTP', () => {
  it('listens on loopback addresses only', async () => {
    await expect(rig.open({ listen: { host: '0.0.0.0', port: 0 }, tls: () => null })).rejects.toThrow(/loopback/);
  });

  it('accepts requests of this machine, but not of pages of other sites', async () => {
    await rig.open({ tls: () => null });
    expect((await rig.request(paths.self, { plain: true })).status).toBe(200);
    expect((await rig.request(paths.self, { plain: true, headers: { host: 'evil.example' } })).body).toMatchObject({
      type: 'urn:starling:problem:foreign-host',
    });
    expect(
      (await rig.request(paths.self, { plain: true, headers: { origin: 'https://evil.example' } })).body,
    ).toMatchObject({ type: 'urn:starling:problem:foreign-origin' });
    expect((await rig.request(paths.self, { plain: true, headers: { origin: 'http://localhost:5173' } })).status).toBe(
      200,
    );
  });

  it('closes the connection of a refused stream', async () => {
    await rig.open({ tls: () => null });
    const socket = net.connect(rig.port, host);
    const closed = new Promise((resolve) => socket.on('close', resolve));
    socket.on('error', () => undefined).resume();
    socket.write(
      `GET ${paths.stream} HTTP/1.1\r\nHost: evil.example\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n`,
    );
    await closed;
  });
});
