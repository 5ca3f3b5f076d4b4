import { randomBytes } from 'node:crypto';
import net from 'node:net';
import { type GatewayStatus, paths, schemas } from '@starling/contract';
import { beforeEach, describe, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { createTestAuthority } from '../../../test/support/authority.ts';
import { contractError } from '../../../test/support/contract-check.ts';
import { eventually } from '../../../test/support/eventually.ts';
import { changes, type FakeNode, host, session, useGatewayRig } from '../../../test/support/gateway-rig.ts';
import { waitForRefusal } from '../../../test/support/web-socket.ts';
import { gatewayLimits } from './gateway-limits.ts';

const rig = useGatewayRig();

describe('a stream', () => {
  it('relays the snapshot of the node and all following messages', async () => {
    const page = rig.openStream();
    await eventually('the snapshot', () => page.messages.length === 1);
    rig.node.streams[0]?.send(changes(8));
    await eventually('the changes', () => page.messages.length === 2);
    expect(page.messages.map(({ type, sequence }) => [type, sequence])).toEqual([
      ['snapshot', 7],
      ['changes', 8],
    ]);
    expect(rig.node.streamPaths).toEqual([paths.stream]);
  });

  it('passes the resume position to the node that the page selects', async () => {
    await eventually(
      'the snapshot',
      (
        (page) => () =>
          page.messages.length === 1
      )(rig.openStream(`?target=there&resume=${session}:5`)),
    );
    expect(rig.other.streamPaths).toEqual([`${paths.stream}?resume=${session}%3A5`]);
    expect(await waitForRefusal(rig.openStream('?resume=x').socket)).toBe(400);
  });

  it('stays open while the selected node is unreachable, and resumes when it returns', async () => {
    const page = rig.openStream('?target=here');
    await eventually('the snapshot', () => page.messages.length === 1);
    rig.node.streams[0]?.send(changes(8));
    await eventually('the changes', () => page.messages.length === 2);
    await rig.node.kill();
    await eventually(
      'the absence',
      () => page.messages.filter((message) => message.upstream?.state === 'unreachable').length >= 2,
    );
    expect(page.messages.at(-1)?.upstream?.detail).toContain('here: nothing listens');
    await rig.node.open(rig.nodeLeaf, rig.authority.root);
    await eventually('the return', () => page.messages.at(-1)?.type === 'snapshot');
    expect(page.messages.at(-2)).toMatchObject({ type: 'upstream', upstream: { state: 'up', detail: null } });
    expect(rig.node.streamPaths.at(-1)).toBe(`${paths.stream}?resume=${session}%3A8`);
    expect(page.socket.readyState).toBe(WebSocket.OPEN);
  });

  it('that selects no node continues with another one while the designated one does not answer', async () => {
    const page = rig.openStream();
    await eventually('the snapshot', () => page.messages.length === 1);
    await rig.node.kill();
    await eventually(
      'the snapshot of the other',
      () => page.messages.at(-1)?.type === 'snapshot' && page.messages.length > 1,
    );
    const fallback = { designated: 'here', shown: 'there', answersAgain: false };
    expect(page.messages.find(({ type }) => type === 'fallback')).toMatchObject({ fallback });
    expect(rig.other.streamPaths).toEqual([paths.stream]);
    const later = rig.openStream();
    await eventually('its snapshot', () => later.messages.length === 2);
    expect(later.messages).toMatchObject([{ type: 'fallback', fallback }, { type: 'snapshot' }]);
    const answer = await rig.request(paths.gateway);
    expect(contractError(schemas.gatewayStatus, JSON.parse(answer.text))).toBeNull();
    expect(JSON.parse(answer.text)).toMatchObject({ designated: 'here', upstream: { state: 'unreachable' }, fallback });
    expect((await rig.request(paths.self)).status).toBe(200);
  });

  it('reports why the node refuses it, and drops a resume position that the node rejects', async () => {
    rig.node.streamStatus = 400;
    const page = rig.openStream(`?resume=${session}:5`);
    await eventually('the refusal', () =>
      page.messages.some((message) => message.upstream?.detail?.includes('status 400')),
    );
    rig.node.streamStatus = 101;
    await eventually('the snapshot', () => page.messages.at(-1)?.type === 'snapshot');
    expect(rig.node.streamPaths.at(-1)).toBe(paths.stream);
  });

  it('hides the reconnection when the node renews its certificates', async () => {
    const page = rig.openStream();
    await eventually('the snapshot', () => page.messages.length === 1);
    rig.node.streams[0]?.close(1012, 'certificates were renewed');
    await eventually('the stream to be opened again', () => page.messages.length === 2);
    expect(page.messages.map(({ type }) => type)).toEqual(['snapshot', 'snapshot']);
  });

  it('delays no other page when one does not read, and resumes that one later', async () => {
    const [slow, quick] = [rig.openStream(), rig.openStream()];
    await eventually('the snapshots', () => slow.messages.length === 1 && quick.messages.length === 1);
    await eventually('one stream', () => rig.node.streams.filter(({ readyState }) => readyState === 1).length === 1);
    slow.socket.pause();
    const stream = rig.node.streams.find(({ readyState }) => readyState === 1) as WebSocket;
    // More than the kernel and the gateway buffer for one page, even when it is compressed.
    const padding = randomBytes(192 * 1024).toString('base64');
    for (let sequence = 8; sequence <= 100; sequence++) {
      stream.send(changes(sequence, padding));
      await eventually('it to arrive', () => quick.messages.at(-1)?.sequence === sequence);
    }
    slow.socket.resume();
    await eventually('the page to resume', () => rig.node.streamPaths.at(-1)?.includes(`resume=${session}`) === true);
    await eventually('its next message', () => slow.messages.at(-1)?.type === 'snapshot' && slow.messages.length > 2);
  });

  it('is closed when the page sends a message, together with the stream of the node', async () => {
    const page = rig.openStream();
    await eventually('the snapshot', () => page.messages.length === 1);
    const ended = new Promise((resolve) => rig.node.streams[0]?.on('close', resolve));
    page.socket.send('hello');
    expect(await page.closed).toEqual([1008, 'this stream takes no messages']);
    await ended;
    await eventually('the stream to be gone', () => rig.gateway.streams === 0);
  });

  it('takes the place of the oldest one of the busiest address when too many are open', async () => {
    const open = (localAddress: string) => rig.openStream('', { localAddress });
    const other = open('127.0.0.2');
    await eventually('the snapshot', () => other.messages.length === 1);
    const oldest = open(host);
    await eventually('the snapshot', () => oldest.messages.length === 1);
    const pages = Array.from({ length: gatewayLimits.maxStreams - 2 }, () => open(host));
    await eventually('all to be open', () => pages.every((page) => page.messages.length > 0));
    expect(rig.node.streams.filter(({ readyState }) => readyState === 1).length).toBeLessThanOrEqual(2);
    const newest = open('127.0.0.3');
    expect(await oldest.closed).toEqual([1013, 'too many pages are open']);
    await eventually('the snapshot', () => newest.messages.length === 1);
    expect([other, ...pages].every(({ socket }) => socket.readyState === WebSocket.OPEN)).toBe(true);
  });

  it('is closed with the gateway, even if the page does not answer', async () => {
    const [answering, silent] = [rig.openStream(), rig.openStream()];
    await eventually('the snapshots', () => answering.messages.length + silent.messages.length === 2);
    silent.socket.pause();
    await rig.gateway.close();
    expect((await answering.closed)[0]).toBe(1001);
  });
});

describe('additional targets', () => {
  let third: FakeNode;
  const additional = () => [{ name: 'third', url: third.url }];
  const statusOf = async () => JSON.parse((await rig.request(paths.gateway)).text) as GatewayStatus;

  beforeEach(async () => {
    third = await rig.addNode(await rig.authority.issue(['spiffe://starling/shared']));
  });

  it('are available beside those of the settings, and every page is informed', async () => {
    const page = rig.openStream();
    await eventually('the snapshot', () => page.messages.length === 1);
    expect((await rig.request(`${paths.self}?target=third`)).status).toBe(404);
    rig.gateway.setAdditionalTargets(additional());
    expect((await rig.request(`${paths.self}?target=third`)).status).toBe(200);
    expect(third.requestedPaths).toEqual([paths.self]);
    expect(await statusOf()).toMatchObject({
      designated: 'here',
      targets: [{ name: 'here' }, { name: 'there' }, { name: 'third' }],
    });
    await eventually('the list of targets', () => page.messages.length === 2);
    expect(page.messages[1]).toEqual({
      type: 'targets',
      targets: [{ name: 'here' }, { name: 'there' }, { name: 'third' }],
    });
    expect(await rig.gateway.metrics.registry.metrics()).toContain('starling_gateway_target_up{target="third"} 1');
  });

  it('keep their streams while others are added, and lose them when they are removed', async () => {
    rig.gateway.setAdditionalTargets(additional());
    const [kept, removed] = [rig.openStream(), rig.openStream('?target=third')];
    await eventually('the snapshots', () => kept.messages.length + removed.messages.length === 2);
    rig.gateway.setAdditionalTargets([...additional(), { name: 'fourth', url: rig.other.url }]);
    await eventually('the list of targets', () => removed.messages.length === 2);
    expect(removed.socket.readyState).toBe(WebSocket.OPEN);
    third.streams[0]?.close(1012, 'certificates were renewed');
    await eventually('the stream to be opened again', () => removed.messages.length === 3);
    const text = await rig.gateway.metrics.registry.metrics();
    for (const name of ['starling_gateway_target_up', 'starling_gateway_upstream_losses_total'])
      expect(text).toContain(`${name}{target="third"} 1`);
    const ended = new Promise((resolve) => third.streams[1]?.on('close', resolve));
    rig.gateway.setAdditionalTargets([]);
    expect(await removed.closed).toEqual([1001, 'this node is no longer available']);
    await ended;
    expect(removed.messages.at(-1)).toEqual({ type: 'targets', targets: [{ name: 'here' }, { name: 'there' }] });
    expect(await waitForRefusal(rig.openStream('?target=third').socket)).toBe(404);
    expect(kept.socket.readyState).toBe(WebSocket.OPEN);
    expect((await rig.request(paths.self)).status).toBe(200);
    expect(await rig.gateway.metrics.registry.metrics()).not.toContain('target="third"');
  });

  it('leave nothing behind if they are removed while they do not answer', async () => {
    const hanging = net.createServer();
    await new Promise<void>((resolve) => hanging.listen(0, host, resolve));
    const connected = new Promise<net.Socket>((resolve) => hanging.once('connection', resolve));
    try {
      rig.gateway.setAdditionalTargets([
        { name: 'hanging', url: new URL(`https://${host}:${(hanging.address() as net.AddressInfo).port}`) },
      ]);
      const page = rig.openStream('?target=hanging');
      const socket = (await connected).on('error', () => undefined).resume();
      const ended = new Promise((resolve) => socket.on('close', resolve));
      rig.gateway.setAdditionalTargets([]);
      expect((await page.closed)[0]).toBe(1001);
      await ended;
      expect(await rig.gateway.metrics.registry.metrics()).not.toContain('target="hanging"');
    } finally {
      hanging.close();
    }
  });

  it('are contacted at their new address when it changes', async () => {
    rig.gateway.setAdditionalTargets(additional());
    const page = rig.openStream('?target=third');
    await eventually('the snapshot', () => page.messages.length === 1);
    rig.gateway.setAdditionalTargets([{ name: 'third', url: rig.other.url }]);
    expect((await page.closed)[0]).toBe(1001);
    await rig.request(`${paths.peers}?target=third`);
    expect(rig.other.requestedPaths).toContain(paths.peers);
    expect(third.requestedPaths).toEqual([]);
  });

  it('are contacted with the current certificates', async () => {
    const next = await createTestAuthority('Next');
    await third.kill();
    await third.open(await next.issue(['spiffe://starling/shared']), `${rig.authority.root}\n${next.root}`);
    rig.gateway.renew({ ...rig.certificates(), rootsPem: `${rig.authority.root}\n${next.root}` });
    rig.gateway.setAdditionalTargets(additional());
    expect((await rig.request(`${paths.self}?target=third`)).status).toBe(200);
  });
});

describe('renewed certificates', () => {
  it('are used for new requests and for open streams', async () => {
    const page = rig.openStream();
    await eventually('the snapshot', () => page.messages.length === 1);
    const next = await createTestAuthority('Next');
    await rig.other.kill();
    await rig.other.open(await next.issue(['spiffe://starling/shared']), `${rig.authority.root}\n${next.root}`);
    expect((await rig.request(`${paths.self}?target=there`)).status).toBe(502);
    rig.gateway.renew({ ...rig.certificates(), rootsPem: `${rig.authority.root}\n${next.root}` });
    expect((await rig.request(`${paths.self}?target=there`)).status).toBe(200);
    await eventually(
      'the stream to be opened again',
      () => rig.node.streamPaths.length === 2 && page.messages.length === 2,
    );
    expect(page.messages.every(({ type }) => type === 'snapshot')).toBe(true);
  });
});
