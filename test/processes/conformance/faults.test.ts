/** Connections over a faulty network, and with a peer whose process is killed or suspended. */
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { transportLimits } from '../../../services/network/src/transport/transport-limits.ts';
import { eventually } from '../../support/eventually.ts';
import { credentialsOf, leafUri, type Protocol, type TransportEndpoint } from '../../support/transport-endpoint.ts';
import { sharedTestAuthority, closeAfterTest, openHonestEndpoint, openTestEndpoint, requireQuic } from './endpoints.ts';
import { openUdpRelay, type RelayFaults } from './udp-relay.ts';

requireQuic();

const messagesEachWay = 400;
/** Each consecutive loss doubles the probe timeout (RFC 9002, 6.2); a connection that is silent for 15 s is dead. */
const longestPauseMs = 12_000;

function messageOf(index: number): Uint8Array {
  const bytes = new Uint8Array(40 + ((index * 977) % 9_000)).fill(index & 0xff);
  new DataView(bytes.buffer).setUint32(0, index);
  return bytes;
}

const indexOf = (bytes: Uint8Array) => new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);

/** Fails when the next message takes longer than the longest pause. */
async function expectEveryMessageOnce(endpoint: TransportEndpoint): Promise<void> {
  const { messages } = endpoint.listener;
  while (messages.length < messagesEachWay) {
    const before = messages.length;
    await eventually(`message ${before + 1} of ${messagesEachWay}`, () => messages.length > before, longestPauseMs);
  }
  const indexes = messages.map(({ bytes }) => indexOf(bytes)).sort((a, b) => a - b);
  expect(indexes).toEqual(Array.from({ length: messagesEachWay }, (_, index) => index));
  for (const { bytes } of messages) expect(Buffer.from(bytes).equals(messageOf(indexOf(bytes)))).toBe(true);
}

describe('over a network that', () => {
  const cases: readonly (readonly [string, RelayFaults, 'lost' | 'duplicated' | 'reordered'])[] = [
    ['loses 2 % of the packets', { loss: 0.02 }, 'lost'],
    ['loses 10 % of the packets', { loss: 0.1 }, 'lost'],
    ['duplicates a fifth of the packets', { duplication: 0.2 }, 'duplicated'],
    ['reorders a fifth of the packets', { reordering: 0.2 }, 'reordered'],
    ['does all of this', { loss: 0.05, duplication: 0.1, reordering: 0.1 }, 'lost'],
  ];
  for (const [what, faults, trace] of cases) {
    it(`${what}, every message arrives once and complete, without a long pause`, async () => {
      const [a, b] = [await openHonestEndpoint(), await openHonestEndpoint()];
      const relay = closeAfterTest(await openUdpRelay(b.transport.address, {}, 42));
      a.transport.dial(relay.address);
      const out = await eventually('open', () => a.listener.opened[0]);
      const incoming = await eventually('open at the other end', () => b.listener.opened[0]);
      relay.faults = faults;
      for (let index = 0; index < messagesEachWay; index++) {
        a.transport.send(out.connection, 'stream', messageOf(index));
        b.transport.send(incoming.connection, 'stream', messageOf(index));
      }
      await expectEveryMessageOnce(b);
      await expectEveryMessageOnce(a);
      expect(relay.counts[trace]).toBeGreaterThan(0);
    });
  }

  it('loses what allows the sender to open more streams, every message arrives', async () => {
    const [a, b] = [await openHonestEndpoint(), await openHonestEndpoint()];
    const relay = closeAfterTest(await openUdpRelay(b.transport.address));
    a.transport.dial(relay.address);
    const { connection } = await eventually('open', () => a.listener.opened[0]);
    await eventually('open at the other end', () => b.listener.opened[0]);
    relay.faults = { answerLoss: 1 };
    const count = 3 * transportLimits.maxStreams;
    for (let index = 0; index < count; index++) a.transport.send(connection, 'stream', Uint8Array.of(index & 0xff));
    await eventually('all that are allowed arrived', () => b.listener.messages.length >= 110);
    const { lost } = relay.counts;
    await eventually('the sender has probed', () => relay.counts.lost > lost + 2);
    relay.faults = {};
    await eventually('all', () => b.listener.messages.length === count);
  });

  it('silently loses every UDP payload above 1,200 bytes, nothing is lost', async () => {
    const [a, b] = [await openHonestEndpoint(), await openHonestEndpoint()];
    const relay = closeAfterTest(await openUdpRelay(b.transport.address, { maxPayloadBytes: 1_200 }));
    a.transport.dial(relay.address);
    const out = await eventually('open', () => a.listener.opened[0]);
    a.transport.send(out.connection, 'datagram', new Uint8Array(out.maxDatagramBytes));
    for (let index = 0; index < 20; index++) a.transport.send(out.connection, 'stream', messageOf(index));
    await eventually('everything arrived', () => b.listener.messages.length === 21);
    expect(relay.counts.lost).toBe(0);
  });

  it('has a NAT that forgets its mapping, both ends notice it within 7 s, and a new dial succeeds', async () => {
    const [a, b] = [await openHonestEndpoint(), await openHonestEndpoint()];
    const relay = closeAfterTest(await openUdpRelay(b.transport.address));
    a.transport.dial(relay.address);
    const out = await eventually('open', () => a.listener.opened[0]);
    const incoming = await eventually('open at the other end', () => b.listener.opened[0]);
    await relay.forgetMapping();
    a.transport.send(out.connection, 'stream', messageOf(1));
    b.transport.send(incoming.connection, 'stream', messageOf(2));
    const closed = () => [...a.listener.closed, ...b.listener.closed].map(({ reason }) => reason);
    await eventually('both ends closed the connection', () => closed().length === 2, 7_000);
    expect(closed()).toEqual(['no answer', 'no answer']);
    expect(a.listener.closed).toMatchObject([{ cause: 'lost' }]);
    a.transport.dial(relay.address);
    await eventually('a new connection is open', () => b.listener.opened.length === 2);
  });
});

describe('a connection to a peer', () => {
  /** Starts a peer in its own process and connects it to a new local endpoint. */
  async function peerProcess(
    protocol: Protocol = 'QUIC',
    watchesPorts = false,
  ): Promise<{
    readonly ours: TransportEndpoint;
    readonly child: ChildProcess;
    readonly reports: unknown[];
  }> {
    const authority = await sharedTestAuthority();
    const credentials = credentialsOf(await authority.issue([leafUri()]), authority);
    const ours = await openTestEndpoint(credentials, { protocol, watchesPorts });
    const child = fork(new URL('peer-process.mjs', import.meta.url), {
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      execArgv: [],
    });
    const reports: unknown[] = [];
    child.on('message', (message) => reports.push(message));
    closeAfterTest({ close: async () => child.kill('SIGKILL') });
    child.send({
      protocol,
      dial: ours.transport.address,
      certificates: credentialsOf(await authority.issue([leafUri()]), authority),
    });
    // On a busy machine, the start of the process alone can outlast the deadline of `eventually`.
    await once(child, 'message');
    expect(reports[0]).toEqual({ opened: true });
    await eventually('the process is connected', () => ours.listener.opened.length === 1);
    return { ours, child, reports };
  }

  it.each([
    ['QUIC', 'no answer'],
    ['TCP', 'closed by the other side'],
  ] as const)(
    'over %s closes when the process of the peer is killed, and a new dial fails',
    async (protocol, reason) => {
      const { ours, child } = await peerProcess(protocol);
      const address = ours.listener.opened[0]?.address ?? '';
      child.kill('SIGKILL');
      const closed = await eventually('the connection is dropped', () => ours.listener.closed[0], 12_000);
      expect(closed.reason).toBe(reason);
      ours.transport.dial(address);
      await eventually('the dial fails', () => ours.listener.failed.length === 1);
      expect(ours.transport.gauges().connections).toBeLessThanOrEqual(1);
    },
  );

  it.each([
    ['SIGKILL', 'refused'],
    ['SIGSTOP', 'lost'],
  ] as const)('whose port is watched ends after %s as %s', async (signal, cause) => {
    const { ours, child } = await peerProcess('QUIC', true);
    const testedAtMs = performance.now() + transportLimits.portTestMs;
    await eventually('the first test of the port is over', () => performance.now() > testedAtMs);
    child.kill(signal);
    expect(await eventually('the connection is dropped', () => ours.listener.closed[0], 12_000)).toMatchObject({
      cause,
    });
  });

  it('closes when the process is suspended, and the process notices when it resumes', async () => {
    const { ours, child, reports } = await peerProcess();
    child.kill('SIGSTOP');
    const resumeAtMs = performance.now() + transportLimits.suspendedMs + 1_000;
    await eventually('the connection is dropped', () => ours.listener.closed.length === 1, 20_000);
    await eventually('the stop counts as a suspension', () => performance.now() > resumeAtMs, 20_000);
    child.kill('SIGCONT');
    await eventually(
      'the process reports that its connection is closed',
      () => reports.some((message) => (message as { closed?: string }).closed?.includes('was suspended') === true),
      20_000,
    );
  });
});
