import { TimerScheduler } from '@starling/runtime';
import type { Engine, EngineEvent, Input, Output } from '@starling/gossip';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Transport, TransportListener } from '../transport/transport.ts';
import { Driver, type DriverOptions } from './driver.ts';

/** An engine that records its inputs and returns the outputs that the test sets for each type of input. */
class ScriptedEngine implements Pick<Engine, 'step' | 'nextWakeup' | 'measurementIntervalMs'> {
  origins = 10;
  readonly inputs: Input[] = [];
  readonly answers = new Map<Input['type'], Output[]>();
  wakeupAtMs: number | null = null;
  step(input: Input): Output[] {
    this.inputs.push(input);
    return this.answers.get(input.type) ?? [];
  }
  nextWakeup(toleranceMs = 0) {
    return this.wakeupAtMs === null ? null : { atMs: this.wakeupAtMs + toleranceMs, timer: 'detect' as const };
  }
  measurementIntervalMs() {
    return this.intervalMs;
  }
  intervalMs = 1_000;
  isIdle() {
    return this.intervalMs === 15_000;
  }
  statistics() {
    return { origins: this.origins };
  }
  types() {
    return this.inputs.map((input) => input.type);
  }
}

let nowMs = 0;
const engine = { current: new ScriptedEngine() };
const sent: unknown[] = [];
let listener: TransportListener;

function transport(): Transport {
  return {
    address: '127.0.0.1:1',
    dial: (address) => (sent.push(['dial', address]), 7),
    send: (...message) => void sent.push(['send', ...message]),
    close: (...close) => void sent.push(['close', ...close]),
    requestEcho: () => undefined,
    readLink: () => null,
    recheckTrust: () => undefined,
    statistics: () => null,
    counters: () => ({}),
    gauges: () => ({ connections: 0, halfOpen: 0, receiveBufferBytes: 0 }),
    shutdown: async () => void sent.push(['shutdown']),
  };
}

function options(overrides: Partial<DriverOptions> = {}): DriverOptions {
  const clock = { now: () => ({ monotonicMs: nowMs, wallMs: 0 }) };
  return {
    engine: engine.current as unknown as Engine,
    openTransport: async (given) => ((listener = given), transport()),
    sign: () => new Uint8Array(64),
    verifySignature: async () => true,
    verifyCredential: () => ({ ok: false, reason: 'expired' }),
    discover: async (onFound) => onFound(['127.0.0.1:2']),
    sample: () => [{ type: 'sampled', values: [1, undefined] }],
    persistIncarnation: async () => {},
    clock,
    scheduler: new TimerScheduler(clock, (delayMs, work) => {
      const timer = setTimeout(work, delayMs);
      return { cancel: () => clearTimeout(timer) };
    }),
    random: () => 0.5,
    onEvent: () => {},
    onFatalError: (error) => {
      throw error;
    },
    ...overrides,
  };
}

/** Advances the timers and the clock of the driver. */
async function advance(ms: number): Promise<void> {
  for (let left = ms; left > 0; left -= 10) {
    nowMs += 10;
    await vi.advanceTimersByTimeAsync(10);
  }
}

beforeEach(() => {
  vi.useFakeTimers();
  nowMs = 0;
  sent.length = 0;
  engine.current = new ScriptedEngine();
});
afterEach(() => vi.useRealTimers());

describe('Driver', () => {
  it('starts the engine first, samples at its interval and wakes it when it asks', async () => {
    engine.current.wakeupAtMs = 500;
    await new Driver(options()).start();
    await advance(1_100);
    expect(engine.current.types()[0]).toBe('started');
    expect(engine.current.types().filter((type) => type === 'sampled')).toHaveLength(2);
    expect(engine.current.types()).toContain('wake-up');
  });

  it.each([
    ['few nodes', 10, 1_000, 0],
    ['100 nodes', 100, 1_000, 0],
    ['its group among 500 nodes', 500, 5_000, 2_000],
  ])('moves its samples to the same moment as the other nodes: of %s', async (_, origins, intervalMs, momentMs) => {
    const sampledMs: number[] = [];
    Object.assign(engine.current, { origins, intervalMs });
    const sample = () => (sampledMs.push(nowMs), []);
    // This process started 370 ms after a full second.
    const clock = { now: () => ({ monotonicMs: nowMs, wallMs: 1_000_370 + nowMs }) };
    await new Driver(options({ sample, clock })).start();
    await advance(12 * intervalMs);
    const intervals = sampledMs.slice(2).map((atMs, i) => atMs - (sampledMs[i + 1] as number));
    expect(Math.min(...intervals)).toBeGreaterThanOrEqual(0.9 * intervalMs - 110);
    expect(Math.max(...intervals)).toBeLessThanOrEqual(1.1 * intervalMs + 110);
    const lateMs = ((370 + (sampledMs.at(-1) as number)) % intervalMs) - momentMs;
    // A sample waits up to 100 ms for the next message.
    expect(lateMs).toBeGreaterThanOrEqual(0);
    expect(lateMs).toBeLessThanOrEqual(110);
  });

  it('lets no work of an idle node wait for an input', async () => {
    Object.assign(engine.current, { intervalMs: 15_000, wakeupAtMs: 500 });
    await new Driver(options()).start();
    await advance(500);
    expect(engine.current.types()).toContain('wake-up');
  });

  it('does work that is due together with the next input', async () => {
    engine.current.wakeupAtMs = 500;
    await new Driver(options()).start();
    await advance(510);
    expect(engine.current.types()).not.toContain('wake-up');
    listener.onSent(7, 1);
    expect(engine.current.types().slice(-2)).toEqual(['messages-sent', 'wake-up']);
  });

  it('carries out requests in order and forwards events', async () => {
    const events: EngineEvent[] = [];
    const bytes = new Uint8Array([1]);
    engine.current.answers.set('started', [
      { type: 'dial', address: '127.0.0.1:9' },
      { type: 'limit-reached', limit: 'maxOrigins' },
      { type: 'send', connection: 7, channel: 'datagram', bytes },
      { type: 'close', connection: 7, code: 1, reason: 'done' },
    ]);
    await new Driver(options({ onEvent: (event) => events.push(event) })).start();
    expect(sent).toEqual([
      ['dial', '127.0.0.1:9'],
      ['send', 7, 'datagram', bytes],
      ['close', 7, 1, 'done'],
    ]);
    expect(events).toEqual([{ type: 'limit-reached', limit: 'maxOrigins' }]);
  });

  it('does not step the engine from inside a step', async () => {
    engine.current.answers.set('started', [
      { type: 'verify-credential', request: 3, credential: new Uint8Array(), wallMs: 0 },
    ]);
    await new Driver(options()).start();
    expect(engine.current.inputs.slice(0, 2)).toEqual([
      { type: 'started' },
      { type: 'credential-verified', request: 3, result: { ok: false, reason: 'expired' } },
    ]);
  });

  it('does not sign before the incarnation is on disk', async () => {
    let persisted = () => {};
    const signed: Uint8Array[] = [];
    engine.current.answers.set('started', [
      { type: 'persist-incarnation', incarnation: 9 },
      { type: 'sign', request: 1, message: new Uint8Array([5]) },
    ]);
    const driver = new Driver(
      options({
        persistIncarnation: () => new Promise<void>((resolve) => (persisted = resolve)),
        sign: (message) => (signed.push(message), new Uint8Array(64)),
      }),
    );
    await driver.start();
    await advance(50);
    expect(signed).toHaveLength(0);
    persisted();
    await advance(10);
    expect(signed).toHaveLength(1);
    expect(engine.current.types()).toContain('signed');
  });

  it('reports a fatal error and signs nothing when the incarnation cannot be written', async () => {
    const errors: Error[] = [];
    engine.current.answers.set('started', [
      { type: 'persist-incarnation', incarnation: 9 },
      { type: 'sign', request: 1, message: new Uint8Array([5]) },
    ]);
    const driver = new Driver(
      options({
        persistIncarnation: async () => Promise.reject(new Error('disk full')),
        onFatalError: (error) => errors.push(error),
      }),
    );
    await driver.start();
    await advance(10);
    expect(errors[0]?.message).toBe('disk full');
    expect(engine.current.types()).not.toContain('signed');
  });

  it('tells the engine of a stall once, before what arrived in the meantime', async () => {
    engine.current.wakeupAtMs = 100;
    await new Driver(options()).start();
    nowMs = 5_000;
    listener.onSent(7, 1);
    const types = engine.current.types();
    expect(types.indexOf('stalled')).toBeGreaterThan(-1);
    expect(types.indexOf('stalled')).toBeLessThan(types.indexOf('messages-sent'));
    listener.onSent(7, 1);
    expect(engine.current.types().filter((type) => type === 'stalled')).toHaveLength(1);
  });

  it.each([
    [0, false],
    [400, true],
  ])('a timer that fires %d ms late is a lag: %s', async (lateMs, isLag) => {
    engine.current.wakeupAtMs = 100;
    await new Driver(options()).start();
    nowMs += lateMs;
    await advance(200);
    expect(engine.current.types().includes('lagged')).toBe(isLag);
  });

  it('tells the engine that a peer violated the protocol of the transport', async () => {
    await new Driver(options()).start();
    listener.onClosed(7, 'a message is too long', 'violation');
    expect(engine.current.inputs.at(-1)).toMatchObject({
      type: 'connection-closed',
      connection: 7,
      cause: 'violation',
    });
  });

  it('reports each measured round trip, even one of less than a millisecond', async () => {
    const figures = { lossRatio: 0, bytesSent: 1, bytesReceived: 1 };
    const roundTripsMs = new Map([
      [7, 0],
      [8, null],
      [9, 12],
    ]);
    const statistics: Transport['statistics'] = (connection) => ({
      ...figures,
      tcpReason: null,
      roundTripMs: roundTripsMs.get(connection) ?? null,
    });
    await new Driver(
      options({ openTransport: async (given) => ((listener = given), { ...transport(), statistics }) }),
    ).start();
    for (const connection of roundTripsMs.keys())
      listener.onOpened({
        connection,
        direction: 'dialled',
        address: '127.0.0.1:9',
        localFingerprint: new Uint8Array(32),
        peer: { fingerprint: new Uint8Array(32), uri: 'spiffe://starling/leaf/a' },
        maxDatagramBytes: 1_200,
      });
    await advance(5_100);
    expect(engine.current.inputs.filter(({ type }) => type === 'round-trip-measured')).toEqual([
      { type: 'round-trip-measured', connection: 7, milliseconds: 0 },
      { type: 'round-trip-measured', connection: 9, milliseconds: 12 },
    ]);
  });

  it('stops after the leave timeout when the engine does not finish leaving, and no longer steps it', async () => {
    const driver = new Driver(options());
    await driver.start();
    const stopped = driver.stop();
    await advance(2_000);
    await stopped;
    expect(engine.current.types()).toContain('leaving');
    expect(sent.at(-1)).toEqual(['shutdown']);
    const steps = engine.current.inputs.length;
    driver.feed({ type: 'trust-changed' });
    await advance(2_000);
    expect(engine.current.inputs).toHaveLength(steps);
  });
});
