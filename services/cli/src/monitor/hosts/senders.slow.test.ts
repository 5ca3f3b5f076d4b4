/** Which invited hosts become senders, and what `leave` says and removes. */
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runInProcess } from '../../../../../test/support/command-in-process.ts';
import { serveForTest } from '../../../../../test/support/receiver-imitations.ts';
import { saveGateway } from '../../saved-gateway.ts';
import { HostFolder } from '../../hosts/host-folder.ts';
import { OperatorFolder } from '../../hosts/operator-folder.ts';
import { askNetworkForSenders, defaultReceivers, describeCostOfLeaving } from './senders.ts';

const address = 'https://ntfy.sh/secret';

/** Answers as the node `a` of a network whose senders have these states. */
function nodeWith(states: Readonly<Record<string, string>>): RequestListener {
  const id = 'ab'.repeat(32);
  const asOf = { node: id, name: 'a', time: '2027-01-01T00:00:00.000Z' };
  const description = { id, version: '0.7.0', labels: {}, stateSinceSeconds: 1, ageSeconds: 1, incarnation: 1 };
  const record = { sequence: 1, hops: 0, via: null, values: {}, sampleTime: null, slowSampleTime: null, view: null };
  const link = { direction: 'dialled', push: 'eager', roundTripSeconds: null, lossRatio: null, connectedSeconds: 1 };
  const answers: Record<string, object> = {
    '/v1/receivers': { asOf, receivers: [{ name: 'ntfy', senders: Object.keys(states), routes: [], incidents: [] }] },
    '/v1/peers': { asOf, peers: [{ ...link, id, name: 'z', bytesSent: 1, bytesReceived: 1 }] },
    '/v1/nodes': {
      asOf,
      counts: { alive: 0, suspect: 0, failed: 0, left: 0 },
      agreement: { agreeing: 1, total: 1, views: 1 },
      metrics: {},
      nodes: Object.entries(states).map(([name, state]) => ({ ...description, ...record, name, state })),
    },
  };
  return (request, response) => void response.end(JSON.stringify(answers[request.url ?? ''] ?? {}));
}

/** The folder has invited the senders a, b and c, and a has joined. No command asks a seed on the loopback address. */
async function setUp() {
  const scratch = mkdtempSync(join(tmpdir(), 'starling-senders-'));
  onTestFinished(() => rmSync(scratch, { recursive: true }));
  const folder = new OperatorFolder(join(scratch, 'operator'));
  const operator = (...args: string[]) => runInProcess([...args, '--dir', folder.path]);
  await operator('init', '--seeds', '127.0.0.1', '--notify', address);
  for (const name of ['c', 'b', 'a'])
    writeFileSync(join(scratch, 'invitation'), (await operator('invite', name)).stdout);
  const host = new HostFolder(join(scratch, 'a'));
  await runInProcess(['join', join(scratch, 'invitation'), '--dir', host.path]);
  const receiversOf = async (name: string, ...flags: string[]): Promise<unknown> =>
    JSON.parse((await operator('invite', name, '--json', ...flags)).stdout).receivers;
  return { folder, host, operator, receiversOf };
}

it('an invited host takes the place of a sender that has left or died, and further hosts get no receivers', async () => {
  const { folder, receiversOf } = await setUp();
  saveGateway(folder, { url: await serveForTest(nodeWith({ a: 'alive', b: 'alive', c: 'suspect' })) });
  expect(await receiversOf('d')).toEqual([]);

  saveGateway(folder, { url: await serveForTest(nodeWith({ a: 'alive', b: 'left', c: 'failed' })) });
  const received = [await receiversOf('e'), await receiversOf('f'), await receiversOf('g')];
  expect(received).toEqual([['ntfy ntfy.sh'], ['ntfy ntfy.sh'], []]);
  // An hour later, e and f have still not joined.
  expect(await defaultReceivers(folder, 'g', Date.now() + 3_600_000)).toBe(address);
});

it('invite says so when no node answers, and --sender then gives the receivers', async () => {
  const { operator, receiversOf } = await setUp();
  const { stderr } = await operator('invite', 'd');
  expect(stderr).toMatch(/^d gets no receivers, .* c, b and a\. .* repeat this command with --sender\./);
  expect(await receiversOf('d', '--sender')).toEqual(['ntfy ntfy.sh']);
  expect((await operator('invite', 'e', '--sender', '--notify', 'none')).stderr).toContain('Use either');
  await operator('init', '--notify', 'none');
  expect((await operator('invite', 'e', '--sender')).stderr).toContain('has no receivers');
});

it('a program gets no receivers, although the network lacks senders', async () => {
  const { operator, receiversOf } = await setUp();
  await operator('invite', 'a', '--notify', 'none');
  expect(await receiversOf('kitchen', '--program')).toEqual([]);
  expect(await receiversOf('kitchen')).toEqual([]);
  expect(await receiversOf('kitchen', '--notify', 'none')).toEqual([]);
  expect((await operator('invite', 'kitchen', '--sender')).stderr).toContain('--sender is for a node');
  expect(await receiversOf('d')).toEqual(['ntfy ntfy.sh']);
});

it('without a gateway, a seed answers to a certificate of the folder, and a seed of another network is not believed', async () => {
  const { folder, host } = await setUp();
  const serveAs = async (seed: HostFolder, requestCert: boolean): Promise<string> => {
    const server = createServer({ ...seed.clientCertificate(), requestCert }, nodeWith({ a: 'alive', b: 'left' }));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void server.close());
    return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  };
  const stranger = await serveAs((await setUp()).host, false);
  expect(await askNetworkForSenders(folder, [stranger])).toBeNull();
  expect(await askNetworkForSenders(folder, [stranger, await serveAs(host, true)])).toMatchObject({ running: ['a'] });
});

it('leave says that the last sender goes, and empties a data directory that it cannot remove', async () => {
  const { host } = await setUp();
  const url = new URL(await serveForTest(nodeWith({ a: 'alive', b: 'left' })));
  appendFileSync(host.settingsFile('node'), `STARLING_API_LISTEN=${url.host}\nSTARLING_API_PLAINTEXT=true\n`);
  for (const name of ['lost+found', 'history']) mkdirSync(join(host.file('data'), name), { recursive: true });
  writeFileSync(join(host.file('data'), 'identity.key'), '');

  const { code, stderr } = await runInProcess(['leave', '--dir', host.path]);

  expect([code, stderr]).toEqual([0, expect.stringMatching(/^a is the last running sender\..*invite NAME --sender/)]);
  expect(readdirSync(host.file('data'))).toEqual(['lost+found']);
  expect(existsSync(host.file('trust'))).toBe(false);
});

it.each([
  [['a', 'b'], [], /Without it, only b does\./],
  [['a', 'b', 'c'], [], /Without it, only b and c do\./],
  [['a', 'b', 'c', 'd'], ['pager'], /^Only a sends notifications to pager\./],
  [['a', 'b', 'c', 'd'], [], /^$/],
  [['b'], [], /^$/],
])('with the senders %j and the own receivers %j, leaving costs %s', (running, onlyOwnReceivers, cost) => {
  expect(describeCostOfLeaving({ askedNode: 'a', known: running, running, onlyOwnReceivers }) ?? '').toMatch(cost);
});
