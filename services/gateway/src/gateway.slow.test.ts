import net from 'node:net';
import { type GatewayStatus, paths, schemas } from '@starling/contract';
import { describe, expect, it, vi } from 'vitest';
import { createTestAuthority } from '../../../test/support/authority.ts';
import { contractError } from '../../../test/support/contract-check.ts';
import { eventually } from '../../../test/support/eventually.ts';
import { host, id, problemOf, useGatewayRig } from '../../../test/support/gateway-rig.ts';
import { waitForRefusal } from '../../../test/support/web-socket.ts';
import { gatewayLimits } from './gateway-limits.ts';

const rig = useGatewayRig();

describe('the page', () => {
  it('is served with headers that forbid content of other origins', async () => {
    const answer = await rig.request('/');
    expect([answer.status, answer.text]).toEqual([200, '<!doctype html>']);
    expect(answer.headers).toMatchObject({
      'x-content-type-options': 'nosniff',
      'x-frame-options': 'DENY',
      'referrer-policy': 'no-referrer',
      'cache-control': 'no-cache',
    });
    expect(answer.headers['content-security-policy']).toContain("default-src 'none'");
    expect(answer.headers['content-security-policy']).not.toContain('unsafe');
  });

  it('has cacheable assets, and exposes neither dot files nor files outside its directory', async () => {
    expect((await rig.request('/assets/main-1a2b.js')).headers['cache-control']).toContain('immutable');
    expect((await rig.request('/.secret')).status).toBe(404);
    for (const escape of ['/../package.json', '/%2e%2e/package.json', '/..%2fpackage.json'])
      expect((await rig.request(escape)).status).toBeGreaterThanOrEqual(400);
  });
});

describe('a browser', () => {
  it.each([
    ['localhost:8080'],
    ['127.0.0.1'],
    ['[::1]:8080'],
    ['10.8.0.7:8080'],
    ['192.0.2.1'],
    ['[2001:db8::7]:8080'],
    ['page.example'],
    ['PAGE.example:443'],
    ['a.pages.example'],
    ['a.b.pages.example:80'],
  ])('may use the host name %s', async (name) => {
    expect((await rig.request('/', { headers: { host: name } })).status).toBe(200);
  });

  it.each([
    ['evil.example'],
    ['page.example.evil.example'],
    ['a.page.example'],
    ['pages.example'],
    ['evilpages.example'],
    ['.pages.example'],
    ['a.pages.example.evil.example'],
    ['*.pages.example'],
    ['a/b'],
    ['10.8.0.7.evil.example'],
    ['[10.8.0.7'],
  ])('may not use the host name "%s"', async (name) => {
    const answer = await rig.request(paths.nodes, { headers: { host: name } });
    expect([answer.status, problemOf(answer).type]).toEqual([403, 'urn:starling:problem:foreign-host']);
    expect(answer.headers['x-content-type-options']).toBe('nosniff');
    expect(rig.node.requestedPaths).not.toContain(paths.nodes);
  });

  it.each([
    ['host', ['localhost', 'evil.example']],
    ['origin', ['http://localhost', 'http://evil.example']],
  ])('may not send two %s headers, neither in a request nor to open a stream', async (name, values) => {
    const host = name === 'host' ? [] : ['Host', 'localhost'];
    const headers = [...host, ...values.flatMap((value) => [name, value])];
    const answer = await rig.request(paths.nodes, { headers });
    expect([answer.status, problemOf(answer).detail]).toEqual([
      400,
      `The request has more than one ${name} header. Send one.`,
    ]);
    const upgrade = ['Connection', 'Upgrade', 'Upgrade', 'websocket', 'Sec-WebSocket-Version', '13'];
    const key = ['Sec-WebSocket-Key', 'AAAAAAAAAAAAAAAAAAAAAA=='];
    expect((await rig.request(paths.stream, { headers: [...headers, ...upgrade, ...key] })).status).toBe(400);
  });

  it('may send requests from the page of the gateway only', async () => {
    expect(
      (await rig.request(paths.nodes, { headers: { host: 'page.example', origin: 'https://page.example' } })).status,
    ).toBe(200);
    for (const origin of ['https://evil.example', 'http://localhost:3000', 'null']) {
      expect(problemOf(await rig.request(paths.nodes, { headers: { host: 'page.example', origin } })).type).toBe(
        'urn:starling:problem:foreign-origin',
      );
    }
    expect(await waitForRefusal(rig.openStream('', { headers: { origin: 'https://evil.example' } }).socket)).toBe(403);
    expect(await waitForRefusal(rig.openStream('', { headers: { host: 'evil.example' } }).socket)).toBe(403);
  });

  it('is disconnected when its stream is refused', async () => {
    const socket = net.connect(rig.gateway.address.port, host);
    const closed = new Promise((resolve) => socket.on('close', resolve));
    socket.on('error', () => undefined).resume();
    socket.write(
      `GET ${paths.stream} HTTP/1.1\r\nHost: evil.example\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n`,
    );
    await closed;
  });

  it.each([
    ['/', 'h2c'],
    [paths.nodes, 'websocket'],
  ])('gets a normal response when it requests to upgrade %s to %s', async (url, upgrade) => {
    expect((await rig.request(url, { headers: { connection: 'Upgrade', upgrade } })).status).toBe(200);
  });

  it('that does not read the response to such a request does not delay the shutdown', async () => {
    // More than the kernel and the gateway buffer for a client that does not read.
    rig.node.padding = 'x'.repeat(30_000_000);
    const socket = net.connect(rig.gateway.address.port, host).on('error', () => undefined);
    socket.write(`GET ${paths.nodes} HTTP/1.1\r\nHost: ${host}\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n`);
    await new Promise((resolve) => socket.once('readable', resolve));
    await rig.gateway.close();
    socket.destroy();
  });

  it('cannot block others or end their streams by idle connections', async () => {
    const page = rig.openStream();
    await eventually('the snapshot', () => page.messages.length === 1);
    const silent = Array.from({ length: 2 * gatewayLimits.maxPendingConnections }, () =>
      net
        .connect(rig.gateway.address.port, host)
        .on('error', () => undefined)
        .resume(),
    );
    await eventually(
      'all to connect, and half of them to be evicted',
      () =>
        silent.every((socket) => !socket.connecting) &&
        silent.filter((socket) => socket.closed).length >= gatewayLimits.maxPendingConnections,
    );
    expect((await rig.request('/')).status).toBe(200);
    expect(rig.gateway.streams).toBe(1);
    for (const socket of silent) socket.destroy();
  });

  it.each([
    ['POST', paths.nodes, 405, 'method-not-allowed'],
    ['DELETE', '/', 405, 'method-not-allowed'],
    ['GET', '/v1/admin', 404, 'unknown-path'],
    ['GET', `${paths.nodes}?state=alive`, 400, 'malformed-request'],
    ['GET', `${paths.nodes}?target=nowhere`, 404, 'unknown-target'],
    ['GET', `${paths.stream}`, 426, 'upgrade-required'],
    ['GET', `${paths.stream}?target=nowhere`, 404, 'unknown-target'],
    ['GET', '/%ff', 400, 'malformed-request'],
  ])('gets a problem for %s %s', async (method, url, status, name) => {
    const answer = await rig.request(url, { method });
    expect([answer.status, answer.headers['content-type'], problemOf(answer).type]).toEqual([
      status,
      'application/problem+json',
      `urn:starling:problem:${name}`,
    ]);
  });
});

describe('requests', () => {
  it('to forget a node are forwarded, unless another site sends them', async () => {
    const answer = await rig.request(paths.forget(id), { method: 'POST' });
    expect([answer.status, JSON.parse(answer.text).path]).toEqual([200, paths.forget(id)]);
    const foreign = await rig.request(paths.forget(id), { method: 'POST', headers: { origin: 'http://example.com' } });
    expect([foreign.status, problemOf(foreign).type]).toEqual([403, 'urn:starling:problem:foreign-origin']);
  });

  it.each([
    ['GET', paths.node(id)],
    ['POST', paths.forget(id)],
  ])('with %s reach another node when the designated one has just died', async (method, url) => {
    await rig.node.kill();
    expect((await rig.request(url, { method })).status).toBe(200);
    expect(rig.other.requestedPaths.filter((path) => path === url)).toHaveLength(1);
  });

  it.each([[paths.self], [paths.nodes], [paths.peers], [paths.openapi], [paths.node(id)], [paths.record(id)]])(
    'for %s are forwarded to the designated node',
    async (url) => {
      const answer = await rig.request(url);
      expect([answer.status, answer.headers['content-type'], JSON.parse(answer.text).path]).toEqual([
        200,
        'application/json; charset=utf-8',
        url,
      ]);
      expect(answer.headers['x-secret']).toBeUndefined();
    },
  );

  it('for a metric are forwarded if a proxy has decoded the slashes in its id', async () => {
    const url = paths.metric(encodeURIComponent('fs{mountpoint="/data"}'));
    const answer = await rig.request(url.replaceAll('%2F', '/'));
    expect([answer.status, JSON.parse(answer.text).path]).toEqual([200, url]);
  });

  it('stay health checks, which cause no live samples', async () => {
    await rig.request(paths.peers);
    await rig.request(paths.nodes, { headers: { 'starling-health-check': 'true' } });
    expect(rig.node.healthCheckPaths.filter((path) => path !== paths.self && path !== paths.revocations)).toEqual([
      paths.nodes,
    ]);
  });

  it('are forwarded to another node if they name it', async () => {
    await rig.request(`${paths.peers}?target=there`);
    expect(rig.other.requestedPaths).toContain(paths.peers);
    expect(rig.node.requestedPaths).not.toContain(paths.peers);
  });

  it('return status 404 of the node, but not its other errors', async () => {
    rig.node.status = 404;
    expect((await rig.request(paths.node(id))).status).toBe(404);
    for (rig.node.status of [500, 302, 403]) {
      const answer = await rig.request(`${paths.node(id)}?target=here`);
      expect([answer.status, problemOf(answer).type]).toEqual([502, 'urn:starling:problem:node-unreachable']);
      expect(answer.text).not.toContain('words of the node');
    }
  });

  it('are sent again if the node has closed a keep-alive connection, unless they are POST requests', async () => {
    const url = `${paths.peers}?target=there`;
    await rig.request(url);
    rig.other.closesReusedConnections = true;
    expect((await rig.request(url)).status).toBe(200);
    const answer = await rig.request(`${paths.forget(id)}?target=there`, { method: 'POST' });
    expect([answer.status, problemOf(answer).type]).toEqual([502, 'urn:starling:problem:outcome-unknown']);
    expect(rig.other.requestedPaths).toEqual([paths.peers, paths.peers, paths.peers, paths.forget(id)]);
  });

  it('explain how to fix an unreachable node', async () => {
    await rig.node.kill();
    const answer = await rig.request(`${paths.self}?target=here`);
    expect(answer.status).toBe(502);
    expect(problemOf(answer).detail).toBe(
      'here: nothing listens at its address. Start the node, or correct the address of the target.',
    );
    const status = JSON.parse((await rig.request(paths.gateway)).text) as GatewayStatus;
    expect(contractError(schemas.gatewayStatus, status)).toBeNull();
    expect(status).toMatchObject({
      designated: 'here',
      targets: [{ name: 'here' }, { name: 'there' }],
      upstream: { state: 'unreachable' },
    });
  });

  it.each([
    ['the certificate of a gateway', () => rig.authority.issue(['spiffe://starling/gateway/x'])],
    ['a certificate of another cluster', () => rig.authority.issue([`spiffe://sparrow/node/${id}`])],
    [
      'a certificate with two URIs',
      () => rig.authority.issue([`spiffe://starling/node/${id}`, 'spiffe://starling/shared']),
    ],
    [
      'a certificate under another root',
      async () => (await createTestAuthority('Foreign')).issue([`spiffe://starling/node/${id}`]),
    ],
  ])('are not sent to a server with %s', async (_what, issue) => {
    await rig.replaceNode(await issue());
    const answer = await rig.request(`${paths.self}?target=here`);
    expect([answer.status, rig.node.requestedPaths]).toEqual([502, []]);
    expect(problemOf(answer).detail).toMatch(/certificate/);
    const page = rig.openStream('?target=here');
    const message = await eventually('the page to be informed', () => page.messages[0]);
    expect(message).toMatchObject({
      type: 'upstream',
      upstream: { state: 'unreachable', detail: expect.stringMatching(/certificate/) as string },
    });
    expect(rig.node.streamPaths).toEqual([]);
  });
});

describe('the gateway itself', () => {
  it.each([[paths.gateway], [paths.trust], [paths.self], ['/v1/admin']])(
    'forbids to cache its response at %s',
    async (url) => {
      expect((await rig.request(url)).headers['cache-control']).toBe('no-store');
    },
  );

  it('reports the state of the designated node without a request to it', async () => {
    await eventually('the node to be contacted', () => rig.node.requestedPaths.includes(paths.self));
    const status = await eventually('the node to be up', async () => {
      const answer = JSON.parse((await rig.request(paths.gateway)).text) as GatewayStatus;
      return answer.upstream.state === 'up' && answer;
    });
    expect(status.upstream.detail).toBeNull();
    expect(JSON.parse((await rig.request(`${paths.gateway}?target=there`)).text)).toMatchObject({
      designated: 'there',
    });
  });

  it('exports the state of recently contacted targets only', async () => {
    const targetMetrics = async () =>
      (await rig.gateway.metrics.registry.metrics())
        .split('\n')
        .filter((line) => line.startsWith('starling_gateway_target_up{'));
    await eventually('the designated node to be contacted', async () => (await targetMetrics()).length > 0);
    expect(await targetMetrics()).toEqual(['starling_gateway_target_up{target="here"} 1']);
    await rig.request(`${paths.self}?target=there`);
    expect(await targetMetrics()).toEqual([
      'starling_gateway_target_up{target="here"} 1',
      'starling_gateway_target_up{target="there"} 1',
    ]);
    rig.other.status = 403;
    await rig.request(`${paths.self}?target=there`);
    expect(await targetMetrics()).toContain('starling_gateway_target_up{target="there"} 0');
    const later = performance.now() + gatewayLimits.targetStatusMaxAgeMs + 1;
    const clock = vi.spyOn(performance, 'now').mockReturnValue(later);
    const afterwards = await targetMetrics();
    clock.mockRestore();
    expect(afterwards).toEqual([]);
  });

  it('probes the designated node while pages show another, and logs when it goes and returns', async () => {
    const page = rig.openStream('?target=there');
    await eventually('the snapshot', () => page.messages.length === 1);
    await rig.node.kill();
    await eventually('its absence to be exported', async () =>
      (await rig.gateway.metrics.registry.metrics()).includes('starling_gateway_target_up{target="here"} 0'),
    );
    await eventually('its absence to be logged', () =>
      rig.logged.some((line) => line.includes('Designated node unreachable') && line.includes('here: nothing listens')),
    );
    expect(await rig.gateway.metrics.registry.metrics()).toContain('starling_gateway_target_up{target="there"} 1');
    await rig.node.open(rig.nodeLeaf, rig.authority.root);
    await eventually('its return to be logged', () =>
      rig.logged.some((line) => line.includes('Designated node reachable again')),
    );
  });

  it('serves the trusted roots', async () => {
    const answer: unknown = JSON.parse((await rig.request(paths.trust)).text);
    expect(contractError(schemas.trustResponse, answer)).toBeNull();
    expect(answer).toEqual(rig.certificates().roots.toResponse());
  });

  it('counts requests by status', async () => {
    await rig.request(paths.self);
    const text = await rig.gateway.metrics.registry.metrics();
    expect(text).toContain('starling_gateway_target_up{target="here"} 1');
    expect(text).toMatch(/^starling_build_info\{version="\d+\.\d+\.\d+"\} 1$/m);
    expect(text).toMatch(/starling_gateway_requests_total\{status="200"\} \d/);
  });
});
