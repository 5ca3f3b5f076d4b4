/**
 * A peer cannot fill the memory of a node with frames that the QUIC library buffers without a limit: CRYPTO frames with gaps
 * (CVE-2024-1765). The node runs in its own process, whose garbage collection no test forces.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { createSocket, type Socket } from 'node:dgram';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { transportCloseCodes } from '../../../services/network/src/transport/transport.ts';
import { transportLimits } from '../../../services/network/src/transport/transport-limits.ts';
import { eventually } from '../../support/eventually.ts';
import { isMeasuring, recordFigure } from '../../support/figures.ts';
import { connect, credentialsOf, leafUri } from '../../support/transport-endpoint.ts';
import { openHonestEndpoint, sharedTestAuthority, requireQuic } from './endpoints.ts';
import { gappedCryptoFrames, initialPacket, keysOf, retryOf, shortPacket } from './quic-packets.ts';
import { openRawClient, type RawClient, waitForHandshake } from './raw-client.ts';

requireQuic();

/** The benchmark keeps each attack up for this long. A test ends its attack once the node has defended itself. */
const measuredAttackMs = 6_000;
/**
 * The library keeps 25 to 50 MB while it holds the half-open connections, depending on when the garbage is collected.
 * Without the limit on handshake data, or without the requested collections, the node grows by more than 80 MB.
 */
const maxHalfOpenGrowthMegabytes = 64;
const maxGrowthMegabytes = 48;
const payloadBytes = 1_100;

type Counts = Readonly<Record<string, number>>;

interface Victim {
  readonly address: string;
  readonly port: number;
  residentBytes(): number;
  /** Returns the counters and gauges of the transport, and the number of collections that the process has forced. */
  counts(): Promise<Counts>;
}

async function startVictim(): Promise<Victim> {
  const authority = await sharedTestAuthority();
  const child: ChildProcess = fork(new URL('peer-process.mjs', import.meta.url), { execArgv: [] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const listening = new Promise<string>((resolve) =>
    child.once('message', ({ address }: { address: string }) => resolve(address)),
  );
  child.send({ certificates: credentialsOf(await authority.issue([leafUri()]), authority) });
  const address = await listening;
  const resident = /VmRSS:\s+(\d+)/;
  return {
    address,
    port: Number(address.split(':')[1]),
    residentBytes: () => 1_024 * Number(resident.exec(readFileSync(`/proc/${child.pid}/status`, 'utf8'))?.[1]),
    counts: () =>
      new Promise((resolve) => {
        const onMessage = ({ counts }: { counts?: Counts }): void => {
          if (counts === undefined) return;
          child.off('message', onMessage);
          resolve(counts);
        };
        child.on('message', onMessage).send({});
      }),
  };
}

async function boundSocket(host: string): Promise<Socket> {
  const socket = createSocket('udp4');
  await new Promise<void>((resolve) => socket.bind(0, host, resolve));
  onTestFinished(() => void socket.close());
  return socket;
}

/** Waits for the next turn of the event loop, so that answers arrive and packets leave. */
const nextTurn = () => new Promise((resolve) => setTimeout(resolve, 1));

async function expectHonestPeerAdmitted({ address }: Victim): Promise<void> {
  const honest = await openHonestEndpoint();
  honest.transport.dial(address);
  await eventually('an honest peer is admitted', () => honest.listener.opened.length === 1, 5_000);
}

it('strangers who answer the Retry and then send gapped handshake data are dropped, and their memory is freed', async () => {
  const victim = await startVictim();
  await expectHonestPeerAdmitted(victim);
  const before = victim.residentBytes();
  const untilMs = performance.now() + measuredAttackMs;
  const attemptsPerHost = 20;
  const attack = async (host: string) => {
    const socket = await boundSocket(host);
    let answer: Buffer | null = null;
    socket.on('message', (bytes) => (answer = bytes));
    const send = (packet: Buffer) => socket.send(packet, victim.port, '127.0.0.1');
    for (let attempt = 0; isMeasuring ? performance.now() < untilMs : attempt < attemptsPerHost; attempt++) {
      const source = randomBytes(20);
      const options = { source, destination: randomBytes(20), token: Buffer.alloc(0), packetNumber: 0 };
      answer = null;
      send(initialPacket({ ...options, frames: Buffer.alloc(1) }));
      for (let i = 0; i < 100 && answer === null; i++) await nextTurn();
      const retry = answer === null ? null : retryOf(answer);
      for (let offset = 100, packetNumber = 0; retry !== null && packetNumber < 27; packetNumber++) {
        const { frames, end } = gappedCryptoFrames(offset, payloadBytes);
        send(initialPacket({ source, ...retry, packetNumber, frames }));
        offset = end;
      }
    }
  };
  await Promise.all([1, 2, 3, 4, 5].map((i) => attack(`127.0.1.${i}`)));
  await expectHonestPeerAdmitted(victim);
  recordFigure({
    name: 'growth of a node while strangers send gapped handshake data',
    value: (victim.residentBytes() - before) / 1e6,
    unit: 'MB',
    atMost: maxHalfOpenGrowthMegabytes,
  });
  const counts = await victim.counts();
  expect(counts['packets_dropped_handshake_excess']).toBeGreaterThan(0);
  expect(counts['halfOpen']).toBeLessThanOrEqual(transportLimits.maxHalfOpen);
  await expect.poll(async () => (await victim.counts())['forcedCollections']).toBeGreaterThan(0);
});

/** Connects an admitted peer. Returns a function that sends one packet of gapped handshake data, and the connection. */
async function connectAttacker(address: string): Promise<{ client: RawClient; attack: () => void }> {
  const authority = await sharedTestAuthority();
  const folder = mkdtempSync(join(tmpdir(), 'starling-keys-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const keyLog = join(folder, 'keys');
  const leaf = await authority.issue([leafUri()]);
  const client = await openRawClient(address, { roots: authority.root, leaf, keyLog });
  onTestFinished(() => client.close());
  await waitForHandshake(client);
  client.native.sendAckEliciting();
  client.flush();
  const secret = /CLIENT_TRAFFIC_SECRET_0 \S+ (\S+)/.exec(readFileSync(keyLog, 'utf8'))?.[1] ?? '';
  const keys = keysOf(Buffer.from(secret, 'hex'));
  const destination = client.last().subarray(1, 1 + transportLimits.connectionIdBytes);
  let [offset, packetNumber] = [100_000, 1_000];
  const attack = () => {
    const { frames, end } = gappedCryptoFrames(offset, payloadBytes);
    client.send(shortPacket(keys, destination, packetNumber, frames));
    offset = end;
    packetNumber += 1;
  };
  return { client, attack };
}

const closedForMemory = { isApp: true, errorCode: transportCloseCodes.limitExceeded };

it('an admitted peer that sends gapped handshake data is disconnected before it fills the memory', async () => {
  const victim = await startVictim();
  const { client, attack } = await connectAttacker(victim.address);
  const before = victim.residentBytes();
  const untilMs = performance.now() + measuredAttackMs;
  // The node must close the connection long before this much data has arrived, even if a busy machine drops packets.
  const maxPackets = (20 * transportLimits.maxUndeliveredBytes) / payloadBytes;
  const goesOn = (packets: number): boolean =>
    isMeasuring ? performance.now() < untilMs : packets < maxPackets && client.native.peerError() === null;
  for (let packets = 0; goesOn(packets); packets++, await nextTurn()) attack();
  expect(client.native.peerError()).toMatchObject(closedForMemory);
  await expectHonestPeerAdmitted(victim);
  recordFigure({
    name: 'growth of a node while an admitted peer sends gapped handshake data',
    value: (victim.residentBytes() - before) / 1e6,
    unit: 'MB',
    atMost: maxGrowthMegabytes,
  });
});

it('gapped handshake data of an admitted peer is reported as a violation of the protocol', async () => {
  const victim = await openHonestEndpoint();
  const { attack } = await connectAttacker(victim.transport.address);
  const closed = await eventually('the attacker is disconnected', () => {
    for (let i = 0; i < 10; i++) attack();
    return victim.listener.closed[0];
  });
  expect(closed.cause).toBe('violation');
});

it('a process that has grown too large closes the connection with the most undelivered data, and no other', async () => {
  const victim = await openHonestEndpoint();
  await connect(await openHonestEndpoint(), victim);
  const { client, attack } = await connectAttacker(victim.transport.address);
  // Above the limit for a process that is too large, and below that for any other.
  const packets = Math.ceil((2 * transportLimits.minFreedBytes) / (payloadBytes - transportLimits.packetOverheadBytes));
  for (let i = 0; i < packets; i++, await nextTurn()) attack();
  expect(victim.transport.gauges().connections).toBe(2);
  // Memory of this size cannot be filled in a test.
  const resident = vi.spyOn(process.memoryUsage, 'rss').mockReturnValue(2 * transportLimits.maxResidentBytes);
  onTestFinished(() => resident.mockRestore());
  await eventually('the attacker is disconnected', () => client.native.peerError() !== null);
  expect(client.native.peerError()).toMatchObject(closedForMemory);
  expect(victim.transport.gauges().connections).toBe(1);
  expect(victim.listener.closed).toMatchObject([{ cause: null }]);
});
