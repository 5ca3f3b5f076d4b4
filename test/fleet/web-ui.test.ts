/** The routes that only the web UI needs: the trace of a record, the services of the hosts, and the trial of a check. */
import type { TraceResponse } from '@starling/contract';
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { hosts, nginx } from './rig/layouts.ts';

type Trace = NonNullable<TraceResponse['trace']>;

async function traceFrom(fleet: Fleet, origin: string): Promise<Trace> {
  await fleet.run('6s');
  await fleet.api('getTrace', { query: { origin } });
  await fleet.run(4_800);
  return (await fleet.api('getTrace', { query: { origin } })).trace as Trace;
}

it('a trace costs nothing until somebody looks, and then shows a link that has become slow and a dead node', async () => {
  const fleet = await Fleet.start({ machines: hosts(4), warmUp: '30s' });
  const names = new Map((await fleet.api('listNodes')).nodes.map(({ id, name }) => [id, name]));
  const delaysOf = ({ arrivals }: Trace): object =>
    Object.fromEntries(arrivals.map(({ node, delaySeconds }) => [names.get(node), Math.round(10 * delaySeconds) / 10]));
  for (const id of names.keys())
    expect((await fleet.api('getDecodedRecord', { params: { id, kind: 'trace' } })).value).toBeNull();

  const first = await traceFrom(fleet, 'host-2');
  expect([names.get(first.origin), delaysOf(first)]).toEqual(['host-2', { 'host-1': 0, 'host-3': 0, 'host-4': 0 }]);

  // The age that a node accepts never grows again, so only the age that the relays have measured shows this delay.
  fleet.network.impair({ from: ['host-2'], loss: 0, delayMs: 300 });
  fleet.network.impair({ to: ['host-2'], loss: 0, delayMs: 300 });
  await fleet.run('30s');
  expect(delaysOf(await traceFrom(fleet, 'host-2'))).toEqual({ 'host-1': 0.3, 'host-3': 0.3, 'host-4': 0.3 });

  fleet.machine('host-4').cutPower();
  await fleet.run('20s');
  const last = await traceFrom(fleet, 'host-3');
  expect([delaysOf(last), last.unreported]).toEqual([{ 'host-1': 0, 'host-2': 0.3 }, []]);
});

it('the reports of a trace go only to the node that is read, and another node shows no trace without them', async () => {
  const fleet = await Fleet.start({ machines: hosts(4), warmUp: '30s' });
  const { arrivals, unreported } = await traceFrom(fleet, 'host-2');
  expect([arrivals.length, unreported]).toEqual([3, []]);
  const stored = [];
  for (const id of ['host-1', 'host-2', 'host-3', 'host-4'])
    stored.push((await fleet.api('getDecodedRecord', { params: { id, kind: 'trace' } })).value);
  expect(stored).toMatchObject([{ type: 'request' }, { type: 'mark' }, null, null]);
  expect((await fleet.api('getTrace', { from: 'host-3' })).trace).toBeNull();
});

it('a stopped service stays in the list with its minutes, and a check is tried only where that is allowed', async () => {
  const machines = hosts(2, (number) =>
    number === 1 ? { settings: { STARLING_CHECKS_TRIALS: 'true' } } : { services: [nginx] },
  );
  const fleet = await Fleet.start({ machines, warmUp: '11m' });
  const query = { url: 'http://host-2/' };
  expect(await fleet.api('tryCheck', { query })).toMatchObject({ hasPassed: true, reason: null });
  await expect(fleet.api('tryCheck', { query, from: 'host-2' })).rejects.toThrow('STARLING_CHECKS_TRIALS');
  await expect(fleet.api('tryCheck', { query: { url: 'host-2' } })).rejects.toThrow('This is no check');

  fleet.machine('host-2').service('nginx').stop();
  await fleet.run('2m');
  expect(await fleet.api('tryCheck', { query })).toMatchObject({ hasPassed: false, reason: 'connection refused' });
  for (let seconds = 0; seconds < 40; seconds += 4) {
    await fleet.api('listHostServices');
    await fleet.run('4s');
  }
  const { machines: listed } = await fleet.api('listHostServices', { query: { node: 'host-2' } });
  expect(listed[0]?.services.find(({ unit }) => unit === 'nginx.service')).toMatchObject({
    state: 'stopped',
    stoppedSince: expect.any(String),
    strip: expect.stringMatching(/^0+1{10,12}3?2{2,3}$/),
  });
});
