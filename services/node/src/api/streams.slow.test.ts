import type { ChangesMessage, SnapshotMessage } from '@starling/contract';
import type { NodeId } from '@starling/gossip';
import type { WebSocket } from '@starling/http';
import { telemetryKinds } from '@starling/telemetry/kinds';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FakeSocket } from '../../../../test/support/web-socket.ts';
import { createView, other, third } from '../../../../test/support/network-view.ts';
import { NetworkState } from '@starling/telemetry/view';
import { apiLimits } from './api-limits.ts';
import { Streams } from './streams.ts';

const self: NodeId = 'aa'.repeat(32);
const nodeId = (i: number): NodeId => i.toString(16).padStart(64, '0');
const now = () => ({ monotonicMs: performance.now(), wallMs: Date.now() });

let view: NetworkState;
let streams: Streams;

const join = (...ids: NodeId[]) =>
  ids.forEach((origin) =>
    view.onEvent({ type: 'member-changed', origin, state: 'alive', previous: null, incarnation: 1 }, now()),
  );
const suspect = (origin: NodeId) =>
  view.onEvent({ type: 'member-changed', origin, state: 'suspect', previous: 'alive', incarnation: 1 }, now());
const connect = (resume: string | null = null): FakeSocket => {
  const socket = new FakeSocket();
  streams.accept(socket as unknown as WebSocket, resume);
  return socket;
};
/** Joins the fragments of a message, each of which leaves the process at once. */
class JoiningSocket extends FakeSocket {
  fragments = 0;
  #start = '';

  override send(text: string | Buffer, options?: { fin?: boolean }, onFlushed?: () => void): void {
    this.fragments += 1;
    this.#start += String(text);
    onFlushed?.();
    if (options?.fin === false) return;
    super.send(this.#start);
    this.#start = '';
    this.emit('sent');
  }
}
const connectToLarge = async (): Promise<JoiningSocket> => {
  const socket = new JoiningSocket();
  streams.accept(socket as unknown as WebSocket, null);
  await new Promise((resolve) => socket.once('sent', resolve));
  return socket;
};
const frame = () => vi.advanceTimersByTime(apiLimits.frameIntervalMs);
const messagesOf = (socket: FakeSocket) =>
  socket.sent.map((text) => JSON.parse(text) as SnapshotMessage | ChangesMessage);
const first = (socket: FakeSocket) => messagesOf(socket)[0] as SnapshotMessage;
const last = (socket: FakeSocket) => messagesOf(socket).at(-1) as ChangesMessage;

beforeEach(() => {
  vi.useFakeTimers();
  view = new NetworkState({
    self,
    name: 'here',
    kinds: telemetryKinds,
    clock: { now },
    sampleIntervalMs: () => 1_000,
    bundlesOf: () => [],
    peerStatistics: () => null,
  });
  streams = new Streams(view, undefined, 'starling', { now });
});

afterEach(async () => {
  const closed = streams.close();
  vi.advanceTimersByTime(apiLimits.closeDeadlineMs);
  await closed;
  vi.useRealTimers();
});

describe('a stream', () => {
  it('starts with a snapshot, then sends each change once', () => {
    join(nodeId(1), nodeId(2));
    const socket = connect();
    expect(first(socket)).toMatchObject({
      type: 'snapshot',
      session: streams.session,
      sequence: 1,
      cluster: 'starling',
      sampleIntervalSeconds: 1,
    });
    expect(first(socket).nodes.map((node) => node.id)).toEqual([nodeId(1), nodeId(2)]);
    expect(first(socket).events).toHaveLength(2);
    frame();
    const before = socket.sent.length;
    suspect(nodeId(2));
    suspect(nodeId(2));
    frame();
    expect(socket.sent).toHaveLength(before + 1);
    expect(last(socket)).toMatchObject({
      type: 'changes',
      nodes: [{ id: nodeId(2), state: 'suspect' }],
      forgotten: [],
      refused: null,
    });
    expect(last(socket).events).toHaveLength(2);
  });

  it.each([
    ['the first that is no default metric of prom-client', ['process_open_fds', 'queue', 'orders'], 'queue'],
    [
      'the count of a histogram, and not its sum',
      ['job_seconds_sum', 'job_seconds_count', 'queue'],
      'job_seconds_count',
    ],
    ['a sum that belongs to no histogram', ['process_open_fds', 'order_sum', 'queue'], 'order_sum'],
  ])('carries one value of each program: %s', async (_title, names, carried) => {
    const fixture = createView();
    const metrics = names.map((name) => ({ name, attributes: {}, unit: '1', type: 'gauge', exponent: 0 }) as const);
    const publish = (origin: NodeId, labels: Record<string, string>): void => {
      const descriptor = { name: 'shop', version: '1', labels, metrics, slowMetrics: [] };
      const sample = { descriptorSequence: 1, multiples: [20, 7, 300] };
      fixture.apply(fixture.core.merge({ origin, via: origin, sequence: 1, descriptor, sample }, 1_000));
    };
    publish(other, {});
    publish(third, { 'starling.mode': 'library' });
    await streams.close();
    streams = new Streams(fixture.view, undefined, 'starling', { now });
    const { nodes, records } = first(connect());
    expect(records.programs).toEqual({
      [carried]: { node: [nodes.find(({ id }) => id === third)?.number], value: [7] },
    });
  });

  it('causes no frames before its first client connects', () => {
    for (let i = 0; i < 10; i++) {
      join(nodeId(i));
      frame();
    }
    expect(first(connect()).sequence).toBe(1);
  });

  it('sends at most one message per frame', () => {
    const socket = connect();
    for (let i = 0; i < 1_000; i++) {
      join(nodeId(i));
      vi.advanceTimersByTime(1);
    }
    expect(socket.sent.length).toBeLessThanOrEqual(1 + Math.ceil(1_000 / apiLimits.frameIntervalMs) + 1);
    frame();
    expect(new Set(messagesOf(socket).flatMap((message) => message.nodes.map((node) => node.id))).size).toBe(1_000);
  });

  it('builds a message once for all clients that need the same', () => {
    const sockets = Array.from({ length: 5 }, () => connect());
    const spy = vi.spyOn(view, 'node');
    suspect(nodeId(1));
    frame();
    expect(new Set(sockets.map((socket) => socket.sent.at(-1))).size).toBe(1);
    expect(spy).toHaveBeenCalledTimes(1);
  });

  it('sends statistics of peers periodically, even without other changes', () => {
    const socket = connect();
    vi.advanceTimersByTime(3 * apiLimits.peerStatisticsIntervalMs);
    const updates = messagesOf(socket).filter((message) => message.type === 'changes' && message.peers !== null);
    expect(updates.length).toBeGreaterThanOrEqual(2);
    expect(updates.length).toBeLessThanOrEqual(4);
  });
});

describe('a client that reads too slowly', () => {
  it('gets nothing until it has caught up, then the latest state of each node in one message', () => {
    join(nodeId(1), nodeId(2));
    const [slow, quick] = [connect(), connect()];
    frame();
    const before = slow.sent.length;
    slow.bufferedAmount = apiLimits.maxBufferedBytes + 1;
    for (let i = 0; i < 8; i++) {
      suspect(nodeId(1));
      frame();
    }
    expect(slow.sent).toHaveLength(before);
    expect(quick.sent.length).toBeGreaterThanOrEqual(before + 8);
    slow.bufferedAmount = 0;
    frame();
    expect(slow.sent).toHaveLength(before + 1);
    expect(last(slow)).toMatchObject({
      type: 'changes',
      sequence: last(quick).sequence,
      nodes: [{ id: nodeId(1), state: 'suspect' }],
    });
    expect(last(slow).events).toHaveLength(8);
  });

  it('gets a snapshot if the changes that it missed are evicted', () => {
    const slow = connect();
    slow.bufferedAmount = apiLimits.maxBufferedBytes + 1;
    for (let i = 0; i < apiLimits.maxFrames + 2; i++) {
      slow.emit('pong', Buffer.from(''));
      join(nodeId(i));
      frame();
    }
    expect(slow.sent).toHaveLength(1);
    slow.bufferedAmount = 0;
    frame();
    expect(last(slow).type).toBe('snapshot');
  });

  it('is disconnected if it shows no progress, but not while it answers pings', () => {
    const [silent, living] = [connect(), connect()];
    silent.bufferedAmount = 1_000;
    for (let ms = 0; ms < 2 * apiLimits.maxSilenceMs; ms += apiLimits.pingIntervalMs) {
      vi.advanceTimersByTime(apiLimits.pingIntervalMs);
      living.emit('pong', Buffer.from(''));
    }
    expect([silent.terminated, living.terminated]).toEqual([true, false]);
    expect(living.pings).toBeGreaterThan(2);
    expect(streams.size).toBe(1);
  });
});

describe('a client on a slow connection', () => {
  /** Less than the snapshot takes at the lowest accepted rate. */
  const longMs = 3 * apiLimits.maxSilenceMs;
  const manyNodes = () => join(...Array.from({ length: 15_000 }, (_, i) => nodeId(i)));

  it('gets the time that its snapshot needs, although it shows no progress meanwhile', async () => {
    manyNodes();
    const slow = await connectToLarge();
    slow.bufferedAmount = (slow.sent[0] ?? '').length;
    expect((slow.bufferedAmount / apiLimits.minBytesPerSecond) * 1_000).toBeGreaterThan(longMs);
    vi.advanceTimersByTime(longMs);
    expect(slow.terminated).toBe(false);
    expect(Number(slow.pinged)).toBe(slow.bufferedAmount);
    slow.emit('pong', Buffer.from(slow.pinged));
    vi.advanceTimersByTime(apiLimits.maxSilenceMs + apiLimits.pingIntervalMs);
    expect(slow.terminated).toBe(true);
  });

  it('is disconnected after that time, and cannot extend it by forged pongs', async () => {
    manyNodes();
    const [dead, forger] = [await connectToLarge(), await connectToLarge()];
    for (const socket of [dead, forger]) socket.bufferedAmount = (socket.sent[0] ?? '').length;
    const sent = dead.bufferedAmount;
    for (const claim of ['1e9', '-5', '99999999999', 'x']) forger.emit('pong', Buffer.from(claim));
    vi.advanceTimersByTime(
      apiLimits.maxSilenceMs + (sent / apiLimits.minBytesPerSecond) * 1_000 + apiLimits.pingIntervalMs,
    );
    expect([dead.terminated, forger.terminated]).toEqual([true, true]);
  });
});

describe('the snapshot of a large network', () => {
  const ids = Array.from({ length: 3_000 }, (_, i) => nodeId(i));

  it('comes in fragments, and is followed by what changed meanwhile', async () => {
    join(...ids);
    const connecting = connectToLarge();
    suspect(nodeId(0));
    frame();
    const socket = await connecting;
    expect(socket.fragments).toBeGreaterThan(3);
    expect(first(socket).nodes.map(({ id }) => id)).toEqual(ids);
    expect(first(socket).records.node).toEqual(first(socket).nodes.map(({ number }) => number));
    frame();
    expect(messagesOf(socket)).toHaveLength(2);
    expect(last(socket)).toMatchObject({ type: 'changes', nodes: [{ id: nodeId(0), state: 'suspect' }] });
  });

  it('is produced no faster than the client takes it', async () => {
    join(...ids);
    const stalled = connect();
    await connectToLarge();
    expect(stalled.sent).toHaveLength(1);
    expect(stalled.sent[0]).not.toContain(`"id":"${nodeId(2_999)}"`);
  });
});

describe('a client that reconnects', () => {
  it('resumes after the last message that it has', () => {
    join(nodeId(1), nodeId(2));
    const before = connect();
    const { session, sequence } = first(before);
    before.emit('close');
    suspect(nodeId(2));
    frame();
    const again = connect(`${session}:${sequence}`);
    expect(first(again)).toMatchObject({ type: 'changes', session, nodes: [{ id: nodeId(2) }] });
  });

  it.each([
    ['another session', () => `${'0'.repeat(16)}:1`],
    ['a frame that does not exist', () => `${streams.session}:99`],
  ])('gets a snapshot if it resumes from %s', (_what, resume) => {
    join(nodeId(1));
    frame();
    expect(first(connect(resume())).type).toBe('snapshot');
  });
});

describe('Streams', () => {
  it('closes the stream of a client that sends a message', () => {
    const socket = connect();
    socket.emit('message');
    expect(socket.closedWith).toEqual([1008, 'this stream takes no messages']);
  });

  it('terminates clients that do not answer the close when it is closed', async () => {
    const socket = connect();
    const closed = streams.close();
    expect(socket.closedWith?.[0]).toBe(1001);
    vi.advanceTimersByTime(apiLimits.closeDeadlineMs);
    await closed;
    expect(socket.terminated).toBe(true);
  });

  it('is full at its limit, and has room again when a stream ends', () => {
    const sockets = Array.from({ length: apiLimits.maxStreams }, () => connect());
    expect(streams.makeRoom()).toBe(false);
    sockets[0]?.emit('close');
    expect(streams.makeRoom()).toBe(true);
  });

  it('makes room by disconnecting the client that lags most', () => {
    const sockets = Array.from({ length: apiLimits.maxStreams }, () => connect());
    for (const index of [7, 3]) {
      Object.assign(sockets[index] ?? {}, { bufferedAmount: apiLimits.maxBufferedBytes + 1 });
      for (let count = 0; count < apiLimits.slowClientFrames; count++) {
        join(nodeId(10 * index + count));
        frame();
      }
    }
    expect(streams.makeRoom()).toBe(true);
    expect(sockets.flatMap(({ terminated }, index) => (terminated ? index : []))).toEqual([7]);
  });
});
