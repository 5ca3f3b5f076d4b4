/** Compares the readers of waits with the real kernel, on loopback connections and Unix sockets of this test. */
import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Scheduler } from '@starling/runtime';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { isLinux, linuxSkipReason } from '../../../../../test/support/linux-only.ts';
import { openFiles, openSystemHost } from '@starling/telemetry/machine';
import { openMachine } from '../../machine/machine.ts';
import { MemoryHost } from '../../machine/memory-host.fixture.ts';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { ServerEnds } from './server-ends.ts';

const idle = { cancel: () => undefined };
const withoutDelays: Scheduler = {
  after: (_delayMs, work) => (work(), idle),
  lostTime: new VirtualTime().scheduler.lostTime,
  every: () => idle,
};

function once(emitter: Server | Socket, event: string): Promise<unknown> {
  return new Promise((resolve) => emitter.once(event, resolve));
}

describe.runIf(isLinux)(`the real kernel${linuxSkipReason}`, () => {
  const machine = openMachine(
    openFiles({ host: openSystemHost(), root: '', clock: new VirtualTime(), scheduler: withoutDelays }),
  );

  it('shows the requests that a server has read and not answered, and not the connections without a request', async () => {
    const server = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const clients = [0, 1, 2].map(() => connect(port, '127.0.0.1'));
    onTestFinished(() => void [server.close(), clients.map((client) => client.destroy())]);
    for (const client of clients.slice(1)) client.write('query');
    const ends = new ServerEnds(machine);
    await vi.waitFor(async () => {
      const sample = await ends.sample(
        { directories: ['/proc/net'], unitAt: () => 'db', isCall: () => true },
        Date.now(),
      );
      if (!sample.ok) throw new Error(sample.reason);
      expect(sample.value.connections.filter((connection) => connection.port === port)).toHaveLength(2);
      expect([...sample.value.provenPorts]).toContain(port);
      expect(sample.value.calls).toContainEqual(expect.objectContaining({ port, uid: process.getuid?.() }));
    }, 20_000);
  });

  it('shows the accepted connections of a Unix socket', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'starling-unix-'));
    const path = join(folder, 'app.sock');
    const server = createServer().listen(path);
    await once(server, 'listening');
    const client = connect(path);
    onTestFinished(() => void [client.destroy(), server.close(), rmSync(folder, { recursive: true, force: true })]);
    await once(server, 'connection');
    const result = await machine.unixSockets.read();
    expect(result.ok && result.value.find((listener) => listener.path === path)).toMatchObject({
      accepted: [expect.any(String)],
      queued: 0,
    });
  });
});

it('one late connection among prompt connections proves no wait, but a second late connection does', async () => {
  const host = new MemoryHost();
  const ends = new ServerEnds({ ...host.open(), scheduler: withoutDelays });
  const line = (clientPort: number, state: string, mode: number): string =>
    `0: 0100000A:1538 0200000A:${clientPort} ${state} 00000000:00000000 00:00000000 00000000 0 0 7 1 00feb0a92e 20 4 ${mode} 10 -1`;
  const provenPorts = async (nowMs: number, ...modes: number[]): Promise<unknown> => {
    const lines = modes.map((mode, i) => line(9_000 + i, '01', mode));
    host.files.set('/proc/net/tcp', [line(1_000, '0A', 0), ...lines].join('\n'));
    const sample = await ends.sample({ directories: ['/proc/net'], unitAt: () => 'db', isCall: () => true }, nowMs);
    return sample.ok ? [...sample.value.provenPorts] : sample.reason;
  };
  expect(await provenPorts(0, 30, 31, 31)).toEqual([]);
  expect(await provenPorts(10_000, 30, 31, 31)).toEqual([]);
  expect(await provenPorts(20_000, 31, 30, 31)).toEqual([5_432]);
  expect(await provenPorts(90_000, 31, 31, 31)).toEqual([]);
  host.files.set('/proc/sys/net/ipv4/tcp_pingpong_thresh', '20\n');
  expect(await provenPorts(100_000, 30, 30, 30)).toBe('net.ipv4.tcp_pingpong_thresh is above 3');
});
