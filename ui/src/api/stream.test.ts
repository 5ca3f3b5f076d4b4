import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { StreamMessage, TimelineEvent } from '@starling/contract';
import { maxNodes, type ShownNode } from '../domain/network-view.ts';
import { changesOf, nodeOf, snapshotOf } from '../domain/sample-network.fixture.ts';
import { openStream, type Stream } from './stream.ts';

class FakeSocket {
  static readonly opened: FakeSocket[] = [];
  readonly url: URL;
  onopen: (() => void) | null = null;
  onmessage: ((event: { data: unknown }) => void) | null = null;
  onclose: ((event: { readonly code: number }) => void) | null = null;
  closed = false;

  constructor(url: URL) {
    this.url = url;
    FakeSocket.opened.push(this);
  }

  close(code = 1006) {
    this.closed = true;
    this.onclose?.({ code });
  }

  receive(message: unknown) {
    this.onmessage?.({ data: JSON.stringify(message) });
  }
}

const last = () => FakeSocket.opened.at(-1) as FakeSocket;
const longEnoughMs = 60_000;
const event: TimelineEvent = {
  type: 'joined',
  node: null,
  name: null,
  time: '2026-11-24T12:00:00Z',
  text: 'node-0 joined',
};
let stream: Stream;
let received: StreamMessage[];
let states: string[];
let answer: string | null;

beforeEach(() => {
  vi.useFakeTimers();
  vi.stubGlobal('WebSocket', FakeSocket);
  FakeSocket.opened.length = 0;
  received = [];
  states = [];
  answer = 'a:5';
  stream = openStream('https://page.test', 'node 3', {
    message: (message) => {
      received.push(message);
      return answer;
    },
    state: (state) => states.push(state),
  });
});

afterEach(() => {
  stream.close();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

it('connects to the chosen target', () => {
  expect(last().url.href).toBe('wss://page.test/v1/stream?target=node+3');
  expect(states).toEqual(['connecting']);
});

it('stays below the path prefix of the page, and reports a connection that did not open', () => {
  stream.close();
  stream = openStream('http://page.test/network/?view=table', null, {
    message: () => null,
    state: (state) => states.push(state),
  });
  expect(last().url.href).toBe('ws://page.test/network/v1/stream');
  last().close();
  expect(states.at(-1)).toBe('refused');
});

it('resumes after a lost connection', () => {
  last().onopen?.();
  last().receive(snapshotOf([nodeOf(0)]));
  answer = 'a:6';
  last().receive(changesOf({}));
  last().close();
  expect(states.at(-1)).toBe('reconnecting');
  vi.advanceTimersByTime(longEnoughMs);
  expect(FakeSocket.opened.length).toBeGreaterThan(1);
  expect(FakeSocket.opened[1]?.url.searchParams.get('resume')).toBe('a:6');
});

it('requests a new snapshot when changes do not apply', () => {
  last().receive(snapshotOf([nodeOf(0)]));
  answer = null;
  last().receive(changesOf({ session: 'b' }));
  expect(FakeSocket.opened[0]?.closed).toBe(true);
  vi.advanceTimersByTime(500);
  expect(last().url.searchParams.has('resume')).toBe(false);
});

it('keeps the resume position after messages of the gateway itself', () => {
  last().receive(snapshotOf([nodeOf(0)]));
  answer = null;
  last().receive({ type: 'upstream', upstream: { state: 'unreachable', since: '2026-11-24T12:00:00Z', detail: null } });
  last().receive({ type: 'targets', targets: [{ name: 'node-1' }] });
  expect(received.map(({ type }) => type)).toEqual(['snapshot', 'upstream', 'targets']);
  expect(FakeSocket.opened[0]?.closed).toBe(false);
  last().close();
  vi.advanceTimersByTime(500);
  expect(last().url.searchParams.get('resume')).toBe('a:5');
});

it('reconnects when no messages arrive', () => {
  last().onopen?.();
  vi.advanceTimersByTime(40_000);
  expect(FakeSocket.opened[0]?.closed).toBe(true);
  expect(FakeSocket.opened.length).toBeGreaterThan(1);
});

it('allows more time for the snapshot after each failure', () => {
  const openFor = (milliseconds: number) => {
    const socket = last();
    socket.onopen?.();
    vi.advanceTimersByTime(milliseconds);
    const isOpen = last() === socket;
    vi.advanceTimersByTime(longEnoughMs);
    return isOpen;
  };
  expect(openFor(31_000)).toBe(false);
  expect(openFor(59_000)).toBe(true);
});

it('ignores message and event types of later versions', () => {
  last().receive({ type: 'of a later version' });
  last().receive(
    snapshotOf([{ ...nodeOf(0), mood: 'calm' } as ShownNode], {
      events: [{ type: 'of a later version' } as never, event],
    }),
  );
  expect(received).toEqual([snapshotOf([{ ...nodeOf(0), mood: 'calm' } as ShownNode], { events: [event] })]);
  expect(FakeSocket.opened[0]?.closed).toBe(false);
});

it.each([
  ['binary data', new ArrayBuffer(4)],
  ['invalid JSON', '{"type":"changes"'],
  ['a value that is no message', 'null'],
  ['a message without required fields', '{"type":"snapshot"}'],
  ['a node without a name', JSON.stringify(changesOf({ nodes: [{ ...nodeOf(0), name: undefined } as never] }))],
  ['an infinite number', JSON.stringify(changesOf({ sequence: 6 })).replace('"sequence":6', '"sequence":1e999')],
  ['too many nodes', JSON.stringify(snapshotOf(Array.from({ length: maxNodes + 1 }, () => nodeOf(0))))],
])('reconnects after %s, and ignores further messages of the old connection', (_what, data) => {
  last().receive(snapshotOf([nodeOf(0)]));
  const first = last();
  first.onmessage?.({ data });
  expect(first.closed).toBe(true);
  expect(states.at(-1)).toBe('protocol-error');
  first.receive(changesOf({}));
  expect(received).toHaveLength(1);
  vi.advanceTimersByTime(500);
  expect(last()).not.toBe(first);
  expect(last().url.searchParams.has('resume')).toBe(false);
});

it('increases the back-off while the message after the snapshot is malformed', () => {
  for (let i = 0; i < 8; i++) {
    last().receive(snapshotOf([nodeOf(0)]));
    last().onmessage?.({ data: 'nonsense' });
    vi.advanceTimersByTime(10_000);
  }
  const opened = FakeSocket.opened.length;
  last().receive(snapshotOf([nodeOf(0)]));
  last().onmessage?.({ data: 'nonsense' });
  vi.advanceTimersByTime(4_900);
  expect(FakeSocket.opened).toHaveLength(opened);
  vi.advanceTimersByTime(5_100);
  expect(FakeSocket.opened).toHaveLength(opened + 1);
  last().receive(snapshotOf([nodeOf(0)]));
  last().receive(changesOf({}));
  last().close();
  vi.advanceTimersByTime(500);
  expect(FakeSocket.opened).toHaveLength(opened + 2);
});

it('waits longer when the gateway has too many pages', () => {
  last().close(1013);
  expect(states.at(-1)).toBe('evicted');
  vi.advanceTimersByTime(29_000);
  expect(FakeSocket.opened).toHaveLength(1);
  vi.advanceTimersByTime(31_000);
  expect(FakeSocket.opened.length).toBeGreaterThan(1);
});

it('does not reconnect after close()', () => {
  stream.close();
  vi.advanceTimersByTime(longEnoughMs);
  expect(FakeSocket.opened).toHaveLength(1);
});
