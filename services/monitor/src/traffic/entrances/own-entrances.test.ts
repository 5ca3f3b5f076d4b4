import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import type { EntranceList } from '../../records/entrances/record.ts';
import type { ProbeRequest } from '../../platform/probes/probes.ts';
import { ingress, service, sitesOf } from './cluster.fixture.ts';
import { OwnEntrances, type OwnEntrancesOptions } from './own-entrances.ts';
import { contextOf, type ContextParts } from '../../core/feature/context.fixture.ts';
import { unused } from '../../../../telemetry/src/feature/context.fixture.ts';
import type { EntranceSource } from '../../records/entrances/declaration.ts';

function startEntrances(
  parts: ContextParts<never>,
  source: Partial<EntranceSource>,
  options: Partial<OwnEntrancesOptions>,
): OwnEntrances {
  return new OwnEntrances({
    ...contextOf({ self: { id: 'a1' }, ...parts }),
    source: { scope: 'k', sites: unused, refresh: async () => undefined, stop: unused, ...source },
    isNotifying: true,
    saved: { loaded: null, track: () => undefined, save: async () => undefined },
    policy: () => null,
    successesOf: () => undefined,
    probe: unused,
    ...options,
  });
}

const network = {
  record: () => undefined,
  statuses: () => [{ id: 'a1', state: 'alive', labels: {} } as NodeStatus],
};

it.each([
  ['a healthy site does not page', 200, { usual: 'none', state: 'well' }],
  ['a failing site stays down', 500, { usual: 'page', state: 'unreached' }],
])("when another team's claim sends the requests past the controller, %s", async (_title, lastStatus, expected) => {
  const services = [service('ingress/traefik', '10.0.0.9', [80]), service('team/web', '10.0.0.2', [80])];
  let sites = sitesOf({ services, routes: [ingress()] });
  let status = 200;
  let nowMs = 0;
  let list: EntranceList | undefined;
  const entrances = startEntrances(
    {
      network,
      publish: (_kind, value) => void (list = value as EntranceList),
      clock: { now: () => ({ monotonicMs: nowMs, wallMs: nowMs }) },
    },
    { sites: () => sites },
    {
      // A NetworkPolicy lets only the controller reach the backend.
      probe: async ({ target }: ProbeRequest) =>
        target.host === '10.0.0.9'
          ? { outcome: status === 200 ? 'passed' : 'wrong-status', status, durationMs: 1, certificate: null }
          : { outcome: 'connect-timeout', status: 0, durationMs: 1, certificate: null },
    },
  );
  const probe = (): Promise<unknown> => ((nowMs += 60_000), entrances.probe('shop.example'));
  entrances.update();
  for (status of [200, 200, lastStatus]) await probe();

  const routes = [ingress(), ingress({ name: 'team/own' })];
  sites = sitesOf({ services, routes });
  entrances.update();
  await probe();
  // A new snapshot publishes the list at once.
  sites = sitesOf({ services, routes });
  entrances.update();
  expect(list?.entrances[0]).toMatchObject({ name: 'shop.example', controller: '', ...expected });
});

it("a prober that has never seen a site work does not take the router's 404 for the end of its outage", async () => {
  const sites = sitesOf({ services: [service('ingress/traefik', '10.0.0.9', [80])] });
  const entrances = startEntrances(
    { network },
    { sites: () => sites },
    {
      probe: async () => ({ outcome: 'passed', status: 404, durationMs: 1, certificate: null }),
    },
  );
  entrances.update();
  expect((await entrances.probe('shop.example')).outcome).toBe('passed');
  const outage = { name: 'shop.example', usual: 'page', state: 'failing' };
  entrances.onList('b2', { scope: 'k', isNotifying: true, omitted: 0, entrances: [outage] } as unknown as EntranceList);
  expect((await entrances.probe('shop.example')).outcome).toBe('wrong-status');
});

it('a site that is known before the first record of the node gets its check', () => {
  const sites = sitesOf({ services: [service('ingress/traefik', '10.0.0.9', [80])] });
  let statuses: NodeStatus[] = [];
  const entrances = startEntrances({ network: { ...network, statuses: () => statuses } }, { sites: () => sites }, {});
  entrances.update();
  statuses = network.statuses();
  entrances.update();
  expect(entrances.checks.map(({ name }) => name)).toEqual(['shop.example']);
});
