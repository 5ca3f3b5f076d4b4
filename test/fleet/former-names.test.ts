/** What a user of release 0.5.0 has written with the name of an entrance keeps matching that entrance. */
import { expect, it } from 'vitest';
import { RecordedEngine } from './rig/docker.ts';
import { Fleet } from './rig/fleet.ts';
import { nginx } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';

const settings = { STARLING_ENTRANCES: 'notify' };

/** Starts web-1 with the given servers of nginx, and lets its sites fail once they have worked. */
async function startFailingSites(servers: string, policy: object, moreSettings = {}): Promise<Fleet> {
  const prepare = ({ files }: Machine): void => void files.write('/etc/nginx/nginx.conf', `http { ${servers} }`);
  const fleet = await Fleet.start({
    machines: [{ name: 'web-1', isSender: true, services: [nginx], prepare, settings: moreSettings }],
    settings,
    policy,
    warmUp: '3m',
  });
  fleet.takeTexts();
  fleet.machine('web-1').service('nginx').failureShare = 1;
  await fleet.run('4m');
  return fleet;
}

const shop = 'server { server_name shop.example; }';

it('a route, a request of the API and a silence find a site under the name of its machine and port', async () => {
  const receivers = { STARLING_NOTIFY: 'slack:https://chat.example/,web=slack:https://web.example/' };
  const fleet = await startFailingSites(shop, { routes: { web: { check: 'web-1:80' } } }, receivers);
  const routed = fleet.receivers.deliveries.filter(({ host }) => host === 'web.example');
  expect(routed.map(({ body }) => body).join(), fleet.describe()).toMatch(/Critical: .*shop\.example/);
  const { check } = await fleet.api('getCheck', { params: { id: 'web-1:80' } });
  expect(check).toMatchObject({ name: 'shop.example', state: 'down', entrance: { formerNames: ['web-1:80'] } });
  const answer = await fleet.api('addSilence', { query: { rule: 'check:web-1:80', for: '1h' } });
  expect(answer.doubt).toBeUndefined();
  await fleet.run('20s');
  expect(fleet.findings().find(({ cause }) => cause === 'check-down')?.silence?.id).toBe(answer.silences[0]?.id);
  expect(answer.silences[0]?.findings).toHaveLength(1);
});

it('a name that the default site still has does not select the other sites', async () => {
  const fleet = await startFailingSites(`server { location / { proxy_pass http://app; } } ${shop}`, {});
  const { checks } = await fleet.api('listChecks');
  expect(checks.map(({ name, entrance }) => [name, entrance?.formerNames])).toEqual([
    ['shop.example', undefined],
    ['web-1:80', undefined],
  ]);
});

it('the published port of a container is found under the name of its machine', async () => {
  const prepare = (machine: Machine): void => void new RecordedEngine(machine, 'kill');
  const access = { ...settings, STARLING_DOCKER: 'unix:///run/starling-docker/docker.sock' };
  const fleet = await Fleet.start({ machines: [{ name: 'nas', settings: access, prepare }], warmUp: '1m' });
  for (const id of ['nas:8080', 'shop-proxy.nas:8080'])
    expect((await fleet.api('getCheck', { params: { id } })).check.name).toBe('shop-proxy:8080');
});
