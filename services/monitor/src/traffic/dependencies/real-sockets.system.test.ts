/** Compares the readers with the real kernel and the real `ss`, on loopback connections of this test. */
import { spawnSync } from 'node:child_process';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { Scheduler } from '@starling/runtime';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { readTcpSockets } from '../../machine/connections.ts';
import { openFiles, openSystemHost } from '@starling/telemetry/machine';
import { openMachine } from '../../machine/machine.ts';
import { VirtualTime } from '../../../../telemetry/src/feature/virtual-time.fixture.ts';
import { sortIntoFlows } from './flows.ts';
import { readOwnedSockets, readSilence } from './ss.ts';

const hasSs = process.platform === 'linux' && spawnSync('ss', ['-V']).status === 0;
const loopbacks = networkInterfaces()['lo']?.map(({ address }) => address) ?? [];

function once(emitter: Server | Socket, event: string): Promise<unknown[]> {
  return new Promise((resolve) => emitter.once(event, (...values: unknown[]) => resolve(values)));
}

describe.runIf(hasSs).each(loopbacks)('a connection to %s', (address) => {
  it('is seen at both ends, with its control group, and is silent until the server answers', async () => {
    const time = new VirtualTime();
    // The reader pauses within a large table, and nobody advances the time of this test.
    const idle = { cancel: () => undefined };
    const scheduler: Scheduler = {
      after: (_delayMs, work) => (work(), idle),
      lostTime: new VirtualTime().scheduler.lostTime,
      every: () => idle,
    };
    const machine = openMachine(openFiles({ host: openSystemHost(), root: '', clock: time, scheduler }));
    const attempts: unknown[] = [];
    machine.host.watchOwnConnections?.(
      (...[host, port]) => attempts.push([host, port]),
      () => undefined,
    );
    const server = createServer({ allowHalfOpen: true, pauseOnConnect: true }).listen(0, address);
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const client = connect({ host: address, port, allowHalfOpen: true });
    const [[accepted]] = (await Promise.all([once(server, 'connection'), once(client, 'connect')])) as [
      [Socket],
      unknown,
    ];
    onTestFinished(() => void [client.destroy(), accepted.destroy(), server.close()]);

    const flows = sortIntoFlows((await readTcpSockets(machine)) ?? [], new Set());
    const flow = { address, port, clientPorts: new Set([client.localPort ?? 0]) };
    // Other programs may have used the same port on another address.
    for (const side of [flows.incoming, flows.outgoing])
      expect(side.filter((each) => each.address === address && each.port === port)).toMatchObject([flow]);
    expect(attempts).toEqual([[address, port]]);
    expect(await readOwnedSockets(machine, [flow])).toMatchObject([
      { address, port, controlGroup: expect.stringMatching(/^\//) },
    ]);
    client.end('request');
    await vi.waitFor(async () => expect((await readSilence(machine, port))?.isSilent).toBe(true), 20_000);
    accepted.write('answer');
    await once(client, 'data');
    expect((await readSilence(machine, port))?.isSilent).toBe(false);
  });
});
