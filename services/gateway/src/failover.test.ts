import type { Fallback, UpstreamStatus } from '@starling/contract';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { Failover } from './failover.ts';
import { gatewayLimits } from './gateway-limits.ts';
import type { Target } from './target.ts';

/** Answers at once, or after the deadline if it hangs. */
class FakeTarget {
  state: 'up' | 'closed' | 'hanging' = 'up';
  isCatchingUp = false;
  answerDelayMs = 0;
  checkedAtMs: number[] = [];
  upstream: UpstreamStatus = { state: 'connecting', since: '', detail: null };

  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }

  async check(): Promise<boolean> {
    this.checkedAtMs.push(performance.now());
    if (this.state === 'hanging') await new Promise((resolve) => setTimeout(resolve, gatewayLimits.checkTimeoutMs));
    if (this.answerDelayMs > 0) await new Promise((resolve) => setTimeout(resolve, this.answerDelayMs));
    const isUp = this.state === 'up';
    this.upstream = { ...this.upstream, state: isUp ? 'up' : 'unreachable', since: isUp ? '' : '14:22' };
    return isUp;
  }
}

const names = ['node-1', 'node-2', 'node-3'];
let nodes: FakeTarget[];
let failover: Failover;
let changes: number;
let reportedFallback: Fallback | null;
let isWatched: boolean;

beforeEach(() => {
  vi.useFakeTimers();
  changes = 0;
  isWatched = true;
  nodes = names.map((name) => new FakeTarget(name));
  startFailover();
});

function startFailover(): void {
  const targets = { designated: nodes[0] as unknown as Target, all: nodes as unknown as Target[] };
  const log = { info: () => undefined, warn: () => undefined };
  const onChanged = () => {
    changes += 1;
    reportedFallback = failover.fallback;
  };
  failover = new Failover({ targets, random: () => 0.5, isWatched: () => isWatched, onChanged, log });
  void failover.check();
}

afterEach(() => {
  failover.stop();
  vi.useRealTimers();
});

const setStates = (...states: FakeTarget['state'][]) =>
  states.forEach((state, i) => ((nodes[i] as FakeTarget).state = state));
const pass = (seconds: number) => vi.advanceTimersByTimeAsync(seconds * 1_000);

it.each(['closed', 'hanging'] as const)(
  'shows a node that answers within 3 s when the designated one is %s',
  async (state) => {
    await pass(10);
    expect([failover.shown.name, failover.fallback, changes]).toEqual(['node-1', null, 0]);
    setStates(state, state, 'up');
    await pass(3);
    expect(failover.fallback).toEqual({ designated: 'node-1', shown: 'node-3', since: '14:22', answersAgain: false });
    setStates(state, 'up', state);
    await pass(4);
    expect(failover.shown.name).toBe('node-2');
  },
);

it('contacts the node rarely while nobody uses the gateway, and checks before it answers the next request', async () => {
  isWatched = false;
  await pass(30);
  const [designated] = nodes as [FakeTarget];
  designated.checkedAtMs = [];
  await pass(60);
  expect(designated.checkedAtMs).toHaveLength(3);
  setStates('closed', 'closed');
  const answering = failover.onRequest().then(() => failover.shown.name);
  await pass(1);
  expect(await answering).toBe('node-3');
});

it('returns to the designated node only when that one has answered for long enough', async () => {
  setStates('closed', 'closed');
  await pass(3);
  for (let restart = 0; restart < 4; restart++) {
    setStates('up');
    await pass(gatewayLimits.returnAfterMs / 1_000 - 1);
    expect(failover.fallback).toMatchObject({ shown: 'node-3', answersAgain: true });
    setStates('closed');
    await pass(2);
    expect(failover.fallback).toMatchObject({ shown: 'node-3', answersAgain: false });
  }
  setStates('up');
  await pass((gatewayLimits.returnAfterMs + gatewayLimits.maxRetryMs) / 1_000 + 1);
  expect([failover.shown.name, failover.fallback]).toEqual(['node-1', null]);
});

it('shows a designated node that starts after the gateway at once, but only the first time', async () => {
  failover.stop();
  setStates('closed', 'closed');
  startFailover();
  await pass(1);
  expect(failover.shown.name).toBe('node-3');
  setStates('up');
  await pass(3);
  expect(failover.shown.name).toBe('node-1');
  setStates('closed');
  await pass(2);
  setStates('up');
  await pass(20);
  expect(failover.fallback).toMatchObject({ shown: 'node-3', answersAgain: true });
});

it('fails over again long after the return of a designated node that answers later than the others', async () => {
  (nodes[0] as FakeTarget).answerDelayMs = 10;
  for (let outage = 0; outage < 3; outage++) {
    setStates('closed', 'closed');
    await pass(3);
    expect(failover.shown.name).toBe('node-3');
    setStates('up');
    await pass(600);
    expect(failover.shown.name).toBe('node-1');
  }
});

it('reports that the designated node answers again if the shown node has changed during its check', async () => {
  setStates('closed', 'closed');
  await pass(3);
  setStates('up', 'up');
  await pass(10);
  (nodes[0] as FakeTarget).answerDelayMs = 5_000;
  await pass(1);
  setStates('up', 'up', 'closed');
  await pass(6);
  expect(reportedFallback).toMatchObject({ shown: 'node-2', answersAgain: true });
});

it('keeps the designated node when no other answers, and contacts all of them less and less often', async () => {
  setStates('closed', 'closed', 'closed');
  await pass(600);
  expect([failover.shown.name, changes]).toEqual(['node-1', 0]);
  for (const { checkedAtMs } of nodes) expect(checkedAtMs.length).toBeLessThan(200);
  setStates('closed', 'up');
  await pass(gatewayLimits.maxRetryMs / 1_000);
  expect(failover.shown.name).toBe('node-2');
});

it('contacts the designated node less and less often while another one is shown', async () => {
  setStates('closed');
  await pass(600);
  expect(nodes[0]?.checkedAtMs.length).toBeLessThan(90);
});

it('shows a node with a complete view while the designated one catches up', async () => {
  const setCatchingUp = (...flags: boolean[]) => nodes.forEach((node, i) => (node.isCatchingUp = flags[i] ?? false));
  setCatchingUp(true, true, true);
  await pass(10);
  expect(failover.shown.name).toBe('node-1');
  setCatchingUp(true, true, false);
  await pass(gatewayLimits.returnAfterMs / 1_000 + 10);
  expect([failover.fallback, changes]).toMatchObject([{ shown: 'node-3', answersAgain: true }, 2]);
  setCatchingUp();
  await pass(gatewayLimits.returnAfterMs / 1_000 + 3);
  expect(failover.shown.name).toBe('node-1');
});
