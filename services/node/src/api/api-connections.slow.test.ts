/** Client certificates, idle connections, upgrades, and the renewal of certificates. */
import https from 'node:https';
import net from 'node:net';
import tls from 'node:tls';
import { type NodeSummary, type Problem, type SnapshotMessage, paths } from '@starling/contract';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import WebSocket from 'ws';
import { clock, host, other, selfId, useApiRig } from '../../../../test/support/api-rig.ts';
import { createTestAuthority } from '../../../../test/support/authority.ts';
import { createCostlyChain } from '../../../../test/support/costly-chain.ts';
import { eventually } from '../../../../test/support/eventually.ts';
import { waitForClose, nextMessage, waitForRefusal } from '../../../../test/support/web-socket.ts';
import { apiLimits } from './api-limits.ts';

const rig = useApiRig();

describe('a client', () => {
  beforeEach(() => rig.open());

  it('reads the uptime of the node, although the first request loads the API', async () => {
    const now = clock.now();
    const later = vi.spyOn(clock, 'now').mockReturnValue({ ...now, monotonicMs: now.monotonicMs + 3_600_000 });
    onTestFinished(() => later.mockRestore());
    const { body } = await rig.request(paths.self, await rig.authority.issue(['spiffe://starling/gateway/page']));
    expect((body as { uptimeSeconds: number }).uptimeSeconds).toBeGreaterThanOrEqual(3_600);
  });

  it.each([
    `spiffe://starling/node/${other}`,
    'spiffe://starling/leaf/machine-7',
    'spiffe://starling/shared',
    'spiffe://starling/gateway/page',
  ])('may have the identity %s', async (uri) => {
    expect((await rig.request(paths.self, await rig.authority.issue([uri]))).status).toBe(200);
  });

  it.each([
    ['of another cluster', ['spiffe://sparrow/gateway/page']],
    ['of a program', ['spiffe://starling/program/shop.orders-1']],
    ['with a malformed identity', ['https://starling/gateway/page']],
    ['with two URIs', ['spiffe://starling/gateway/a', 'spiffe://starling/gateway/b']],
  ])('%s is refused, for requests and streams', async (_what, uris) => {
    const leaf = await rig.authority.issue(uris);
    const { status, body } = await rig.request(paths.self, leaf);
    expect([status, (body as Problem).type]).toEqual([403, 'urn:starling:problem:certificate-refused']);
    expect(await waitForRefusal(rig.stream('', leaf))).toBe(403);
  });

  it('without a certificate, of another root, or with an expired one fails the handshake', async () => {
    const foreign = await (await createTestAuthority('Another root')).issue(['spiffe://starling/gateway/page']);
    const expired = await rig.authority.issue(['spiffe://starling/gateway/page'], {
      notBefore: new Date(Date.now() - 7_200_000),
      notAfter: new Date(Date.now() - 3_600_000),
    });
    await expect(rig.request(paths.self, { cert: '', key: '' })).rejects.toThrow();
    await expect(rig.request(paths.self, foreign)).rejects.toThrow();
    await expect(rig.request(paths.self, expired)).rejects.toThrow();
  });

  it('is served after other clients behind its address were refused', async () => {
    for (let i = 0; i < 6; i++) await expect(rig.request(paths.self, { cert: '', key: '' })).rejects.toThrow();
    expect((await rig.request(paths.self)).status).toBe(200);
  });

  it('whose certificates take long to verify is refused for a while, and another source is served', async () => {
    const costly = await createCostlyChain(6);
    await eventually('refused', async () => {
      await expect(rig.request(paths.self, costly)).rejects.toThrow();
      return rig.request(paths.self).then(
        () => false,
        () => true,
      );
    });
    expect((await rig.request(paths.self, { localAddress: '127.0.0.2' })).status).toBe(200);
  });

  it('cannot use an older version of TLS', async () => {
    await expect(rig.request(paths.self, { maxVersion: 'TLSv1.2' })).rejects.toThrow();
  });
});

describe('a certificate that expires while its connection is open', () => {
  it('is refused at the next request', async () => {
    let aheadMs = 0;
    const ahead = { now: () => ({ ...clock.now(), wallMs: Date.now() + aheadMs }) };
    await rig.open({ clock: ahead });
    const agent = new https.Agent({ keepAlive: true, maxSockets: 1 });
    rig.onClose(() => agent.destroy());
    expect((await rig.request(paths.self, { agent })).status).toBe(200);
    aheadMs = 2 * 3_600_000;
    expect((await rig.request(paths.self, { agent })).status).toBe(403);
  });
});

describe('idle connections', () => {
  /** Opens twice as many idle connections as the limit. */
  async function flood(localAddress = '127.0.0.2'): Promise<void> {
    const sockets = Array.from({ length: 2 * apiLimits.maxPendingConnections }, () =>
      net
        .connect({ port: rig.port, host, localAddress })
        .on('error', () => undefined)
        .resume(),
    );
    rig.onClose(() => sockets.forEach((socket) => socket.destroy()));
    await eventually(
      'all to connect, and half of them to be evicted',
      () =>
        sockets.every((socket) => !socket.connecting) &&
        sockets.filter((socket) => socket.closed).length >= apiLimits.maxPendingConnections,
    );
  }

  it('do not block clients with a certificate, neither new nor connected ones', async () => {
    await rig.open();
    const held = tls.connect({ host, port: rig.port, ...rig.clientTls() });
    rig.onClose(() => void held.destroy());
    const askedAgain = () =>
      new Promise((resolve) => {
        held
          .once('data', (answer: Buffer) => resolve(answer.toString('latin1').split('\r\n', 1)[0]))
          .once('close', () => resolve('closed'));
        held.write(`GET ${paths.self} HTTP/1.1\r\nHost: ${host}\r\n\r\n`);
      });
    expect(await askedAgain()).toBe('HTTP/1.1 200 OK');
    await flood(host);
    expect(await askedAgain()).toBe('HTTP/1.1 200 OK');
    await flood();
    expect((await rig.request(paths.self)).status).toBe(200);
  });

  it('can evict a client whose certificate belongs to another cluster', async () => {
    await rig.open();
    const leaf = await rig.authority.issue(['spiffe://sparrow/gateway/page']);
    const socket = tls.connect({ host, port: rig.port, ...rig.clientTls(leaf) });
    await new Promise((resolve) =>
      socket
        .on('error', () => undefined)
        .resume()
        .once('secureConnect', resolve),
    );
    await flood(host);
    // Earlier than by the timeout for a request.
    await eventually('it to be closed', () => socket.closed, apiLimits.requestTimeoutMs / 2);
  });

  it('do not evict a stream over plain HTTP', async () => {
    await rig.open({ tls: () => null });
    const socket = new WebSocket(`ws://${host}:${rig.port}${paths.stream}`);
    rig.onClose(() => socket.terminate());
    await nextMessage(socket);
    await flood(host);
    expect((await rig.request(paths.self, { plain: true })).status).toBe(200);
    expect(rig.api.streams).toBe(1);
  });
});

describe('a request to upgrade at another path than the stream', () => {
  it('gets a normal response', async () => {
    await rig.open({ tls: () => null });
    const socket = new WebSocket(`ws://${host}:${rig.port}${paths.peers}`);
    expect(await waitForRefusal(socket)).toBe(200);
  });

  it('does not delay the shutdown if the client does not read the response', async () => {
    await rig.open({ tls: () => null });
    const [node] = rig.view.nodes();
    // More than the kernel buffers for a client that does not read.
    rig.view.nodes = () => Array.from({ length: 60_000 }, () => node as NodeSummary);
    const socket = net.connect(rig.port, host).on('error', () => undefined);
    rig.onClose(() => void socket.destroy());
    socket.write(`GET ${paths.nodes} HTTP/1.1\r\nHost: ${host}\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n`);
    await new Promise((resolve) => socket.once('readable', resolve));
    await rig.api.close();
  });
});

describe('renewed certificates', () => {
  /** Sends half a request on an admitted connection. The returned function sends the rest, and reads until the end. */
  async function beginRequest(): Promise<() => Promise<string>> {
    const socket = tls.connect({ port: rig.port, host, ...rig.clientTls() }).on('error', () => undefined);
    rig.onClose(() => void socket.destroy());
    const head = `HEAD ${paths.self} HTTP/1.1\r\nHost: ${host}\r\n`;
    socket.write(`${head}\r\n${head}`);
    await new Promise((resolve) => socket.once('data', resolve));
    return async () => {
      socket.write('\r\n');
      return (await socket.toArray().catch(() => [])).join('');
    };
  }

  it('let a request finish if the roots are unchanged, and then close its connection', async () => {
    await rig.open({ tls: () => rig.certificates() });
    const finishRequest = await beginRequest();
    rig.api.reload();
    expect(await finishRequest()).toMatch(/^HTTP\/1.1 200 [^]*connection: close/i);
  });

  it('cut off a request when a root is added, and when that root is removed again', async () => {
    const first = rig.certificates();
    const { root } = await createTestAuthority('Next root');
    let current = first;
    await rig.open({ tls: () => current });
    for (const rootsPem of [`${first.rootsPem}\n${root}`, first.rootsPem]) {
      const finishRequest = await beginRequest();
      current = { ...first, rootsPem };
      rig.api.reload();
      expect(await finishRequest()).toBe('');
    }
  });

  it('apply to connections that have not started their handshake', async () => {
    const next = await createTestAuthority('Next root');
    const nextServer = await next.issue([`spiffe://starling/node/${selfId}`]);
    let current = rig.certificates();
    await rig.open({ tls: () => current });
    const early = net.connect(rig.port, host).on('error', () => undefined);
    rig.onClose(() => void early.destroy());
    await new Promise((resolve) => early.once('connect', resolve));
    // The server accepts connections in order, so the early one is accepted now.
    expect((await rig.request(paths.self)).status).toBe(200);
    current = { chainPem: nextServer.cert, keyPem: nextServer.key, rootsPem: next.root };
    rig.api.reload();
    const late = tls.connect({ socket: early, ...rig.clientTls() });
    await expect(
      new Promise((resolve, reject) => late.once('secureConnect', resolve).once('error', reject)),
    ).rejects.toThrow();
  });

  it('apply to new connections, and close open ones', async () => {
    const next = await createTestAuthority('Next root');
    const [nextServer, nextClient] = [
      await next.issue([`spiffe://starling/node/${selfId}`]),
      await next.issue(['spiffe://starling/gateway/page']),
    ];
    let current = rig.certificates();
    await rig.open({ tls: () => current });
    const socket = rig.stream();
    await nextMessage<SnapshotMessage>(socket);
    const closed = waitForClose(socket);
    current = { chainPem: nextServer.cert, keyPem: nextServer.key, rootsPem: next.root };
    rig.api.reload();
    expect(await closed).toEqual([1012, 'certificates were renewed']);
    await expect(rig.request(paths.self)).rejects.toThrow();
    expect((await rig.request(paths.self, { ca: next.root, ...nextClient })).status).toBe(200);
  });
});
