import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { WebSocket } from 'ws';
import type { UpstreamStatus } from '@starling/contract';
import { FakeSocket } from '../../../test/support/web-socket.ts';
import { gatewayLimits } from './gateway-limits.ts';
import { PageStream } from './page-stream.ts';
import { Relay } from './relay.ts';
import type { Target } from './target.ts';

class FakeTarget {
  readonly opened: FakeSocket[] = [];
  readonly resumes: (string | null)[] = [];
  upstream: UpstreamStatus = { state: 'up', since: '', detail: null };

  openStream(resume: string | null): WebSocket {
    this.resumes.push(resume);
    const socket = new FakeSocket();
    this.opened.push(socket);
    return socket as unknown as WebSocket;
  }

  markReachable(): void {
    this.upstream = { state: 'up', since: '', detail: null };
  }

  markUnreachable(detail: string): void {
    this.upstream = { state: 'unreachable', since: '', detail };
  }
}

let page: FakeSocket;
let target: FakeTarget;
let relay: Relay;

const join = (resume: string | null = null) => {
  const socket = new FakeSocket();
  relay.add(new PageStream({ socket: socket as unknown as WebSocket, resume, ipPrefixes: [] }));
  return socket;
};
const upstream = () => target.opened.at(-1) as FakeSocket;
const session = '0123456789abcdef';
const message = (sequence: number) => Buffer.from(JSON.stringify({ type: 'changes', session, sequence }));
const receive = (text: string) => upstream().emit('message', Buffer.from(text), false);

beforeEach(() => {
  vi.useFakeTimers();
  target = new FakeTarget();
  relay = new Relay({ target: target as unknown as Target, random: () => 1, onLost: () => undefined });
  page = join();
});

afterEach(() => {
  page.terminate();
  vi.useRealTimers();
});

describe('a node that sends nothing', () => {
  it('is considered dead unless it pings', () => {
    vi.advanceTimersByTime(gatewayLimits.upstreamSilenceMs - 5_000);
    upstream().emit('ping');
    vi.advanceTimersByTime(gatewayLimits.upstreamSilenceMs - 5_000);
    page.emit('pong', Buffer.from(''));
    expect(upstream().terminated).toBe(false);
    const silent = upstream();
    vi.advanceTimersByTime(15_000);
    expect(silent.terminated).toBe(true);
    expect(JSON.parse(page.sent.at(-1) ?? '')).toMatchObject({ type: 'upstream', upstream: { state: 'unreachable' } });
  });

  it('is contacted again with exponential back-off, and the page is informed of each failure', () => {
    const waitsMs: number[] = [];
    for (let i = 0; i < 8; i++) {
      page.emit('pong', Buffer.from(''));
      upstream().terminate();
      const before = [target.opened.length, performance.now()] as const;
      while (target.opened.length === before[0]) vi.advanceTimersByTime(50);
      waitsMs.push(performance.now() - before[1]);
    }
    expect(waitsMs).toEqual([500, 1_000, 2_000, 4_000, 8_000, 10_000, 10_000, 10_000]);
    expect(page.sent.filter((text) => text.includes('unreachable'))).toHaveLength(8);
  });
});

describe('a page', () => {
  it('that reads too slowly leaves the stream of the node, and resumes when its buffer has drained', () => {
    const quick = join();
    target.opened.forEach((stream) => stream.emit('message', message(1), false));
    expect(target.opened.map(({ terminated }) => terminated)).toEqual([false, true]);
    page.bufferedAmount = gatewayLimits.maxBufferedBytes + 1;
    target.opened[0]?.emit('message', message(2), false);
    target.opened[0]?.emit('message', message(3), false);
    expect([page.sent.length, quick.sent.length]).toEqual([2, 3]);
    page.bufferedAmount = gatewayLimits.resumeBufferedBytes + 1;
    page.flush();
    expect(target.opened).toHaveLength(2);
    page.bufferedAmount = gatewayLimits.resumeBufferedBytes;
    page.flush();
    expect(target.resumes).toEqual([null, null, `${session}:2`]);
    upstream().emit('message', message(3), false);
    expect(target.opened.map(({ terminated }) => terminated)).toEqual([false, true, true]);
    target.opened[0]?.emit('message', message(4), false);
    expect([page.sent.length, quick.sent.length]).toEqual([4, 4]);
  });

  it('shares the stream of the node with all others, which use at most two while they join', () => {
    const pages = [page, ...Array.from({ length: 50 }, () => join())];
    expect(target.opened).toHaveLength(2);
    for (let sequence = 1; sequence < 4; sequence++)
      for (const stream of [...target.opened]) if (!stream.terminated) stream.emit('message', message(sequence), false);
    expect(target.opened.filter(({ terminated }) => !terminated)).toHaveLength(1);
    for (const { sent } of pages) expect(sent.at(-1)).toBe(String(message(3)));
  });

  it('is not kept waiting by two streams that do not reach the same position', () => {
    join();
    const last = join();
    target.opened.forEach((stream, i) => stream.emit('message', message(i + 1), false));
    vi.advanceTimersByTime(5_000);
    upstream().emit('message', message(9), false);
    expect(last.sent).toEqual([String(message(9))]);
  });

  it('is disconnected if it does not answer pings', () => {
    vi.advanceTimersByTime(gatewayLimits.pingIntervalMs + 5_000);
    expect([page.pings, page.terminated]).toEqual([1, false]);
    vi.advanceTimersByTime(gatewayLimits.pingIntervalMs + 5_000);
    expect(page.terminated).toBe(true);
    expect(upstream().terminated).toBe(true);
  });

  it('on a slow connection gets the time that a message needs, and is disconnected after it', () => {
    const bytes = 120 * gatewayLimits.minBytesPerSecond;
    page.bufferedAmount = bytes;
    receive('x'.repeat(bytes));
    vi.advanceTimersByTime(120_000);
    expect([page.terminated, page.pinged]).toEqual([false, String(bytes)]);
    page.emit('pong', Buffer.from(page.pinged));
    vi.advanceTimersByTime(2 * gatewayLimits.pingIntervalMs + 10_000);
    expect(page.terminated).toBe(true);
  });

  it('leaves no timer and no stream behind after it is closed', () => {
    upstream().terminate();
    page.terminate();
    vi.advanceTimersByTime(60_000);
    expect(target.opened).toHaveLength(1);
    expect(vi.getTimerCount()).toBe(0);
  });
});

describe('a binary message', () => {
  it('closes the stream of the node', () => {
    upstream().emit('message', Buffer.from([1]), true);
    expect(upstream().closedWith?.[0]).toBe(1003);
    expect(page.sent).toEqual([]);
  });
});
