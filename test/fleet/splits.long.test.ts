/** Further splits, whose messages and uptimes are compared with the truth (splits.test.ts). */
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { nginx } from './rig/layouts.ts';
import { branch, podsOf, publicHost, shopCluster } from './rig/places.ts';
import { checkOf, consent, expectDowntime, watchCluster } from './rig/splits.ts';

it('a cluster whose line is cut is one incident, and its pods take over the downtime that the host has seen', async () => {
  const { fleet } = await watchCluster(consent, { checks: { public: 'http://shop.test' } });
  const mend = fleet.network.cutLine('west');
  await fleet.run('4m');
  mend();
  await fleet.run('4m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/^Critical: public is down/),
    expect.stringMatching(/^Resolved/),
  ]);
  for (const name of ['public', 'shop.test']) await expectDowntime(fleet, name, 245);
});

it('a site that the host still reaches stays up while only the gossip is cut', async () => {
  const { fleet } = await watchCluster(consent);
  const mend = fleet.network.isolate(['vps']);
  await fleet.run('2m');
  expect((await checkOf(fleet, 'shop.test', 'vps')).summary).toBe('up from 1 of 1 machine');
  mend();
  await fleet.run('1m');
  expect(fleet.takeTexts().join()).not.toContain('shop.test');
  await expectDowntime(fleet, 'shop.test', 0);
});

it('a lone member that claims an outage gets a warning with both views, and changes no uptime of the living witnesses', async () => {
  const { fleet } = await watchCluster(consent);
  fleet.network.publicServers.unshift(({ name }) =>
    name === 'vps' ? { outcome: 'connect-timeout', status: 0, durationMs: 5_000, certificate: null } : undefined,
  );
  await fleet.run('150s');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/^Warning: shop.test fails only from vps.*it answers inside its cluster/),
  ]);
  // The member falls silent, counts the outage by itself, and offers that past after its return.
  const mend = fleet.network.isolate(['vps']);
  await fleet.run('3m');
  expect((await checkOf(fleet, 'shop.test', 'vps')).state).toBe('down');
  mend();
  await fleet.run('3m');
  await expectDowntime(fleet, 'shop.test', 0);
});

it('an outage of two hours counts on all pods of a cluster whose pods are not all peers of the host', async () => {
  const { west, fleet } = await watchCluster({}, undefined, 9);
  for (const machine of west.machines) machine.cutPower();
  await fleet.run('2h');
  expect((await checkOf(fleet, 'shop.test', 'vps')).state).toBe('down');
  for (const machine of west.machines) machine.boot();
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/^Critical: shop.test is down/),
    expect.stringMatching(/^Resolved/),
  ]);
  for (const { name } of fleet.machines) {
    const { availability, observedSeconds = 0 } = (await checkOf(fleet, 'shop.test', name)).history?.day ?? {};
    expect(Math.abs((1 - (availability ?? 1)) * observedSeconds - 7_215), name).toBeLessThan(30);
  }
});

it('the site of a cluster of one machine is down when that machine has no power', async () => {
  const { west, fleet } = await watchCluster(consent, undefined, 1);
  for (const machine of west.machines) machine.cutPower();
  await fleet.run('90s');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: shop.test is down/)]);
});

it('a host counts the time in which it was off against its own site', async () => {
  const machines = [publicHost('vps'), publicHost('web-1', { services: [nginx] })];
  const fleet = await Fleet.start({ machines, settings: { STARLING_ENTRANCES: 'notify' }, warmUp: '3m' });
  fleet.machine('web-1').cutPower();
  await fleet.run('4m');
  fleet.machine('web-1').boot();
  await fleet.run('1m');
  await expectDowntime(fleet, 'web-1:80', 255);
});

it('a branch without its line does not call a public site down', async () => {
  const machines = [publicHost('vps', { zone: 'cloud', services: [nginx] }), ...branch('shop', 2, { isSender: true })];
  const policy = { checks: { blog: 'http://blog.example/' } };
  const fleet = await Fleet.start({ machines, aliases: { 'blog.example': 'vps' }, policy, warmUp: '2m' });
  const mend = fleet.network.cutLine('shop');
  await fleet.run('3m');
  expect((await checkOf(fleet, 'blog', 'shop-1')).state).toBe('unknown');
  mend();
  await fleet.run('3m');
  expect(fleet.takeTexts()).toEqual([
    expect.stringMatching(/^Critical: zone shop/),
    expect.stringMatching(/^Resolved: zone shop/),
  ]);
  await expectDowntime(fleet, 'blog', 0);
});

it.each([
  { witness: 'two hosts', hostCount: 2, selection: { on: { zone: 'shop' } }, sent: 1 },
  { witness: 'the only prober', hostCount: 1, selection: { on: { zone: 'shop' } }, sent: 1 },
  { witness: 'one of three probers', hostCount: 1, selection: {}, sent: 0 },
])('an outage that $witness saw behind a cut sends $sent messages', async ({ hostCount, selection, sent }) => {
  const shop = branch('shop', hostCount);
  const fleet = await Fleet.start({ machines: [publicHost('vps-1'), publicHost('vps-2'), ...shop], warmUp: '30s' });
  let isDown = false;
  fleet.network.publicServers.push(({ name }, { target }) => {
    const outcome = isDown && name.startsWith('shop') ? 'refused' : 'passed';
    return target.host === '192.168.77.7' ? { outcome, status: 0, durationMs: 1, certificate: null } : undefined;
  });
  await fleet.apply({ checks: { till: { url: 'tcp://192.168.77.7:9100', ...selection } } });
  await fleet.run('1m');
  const mend = fleet.network.cutLine('shop');
  await fleet.run('1m');
  isDown = true;
  await fleet.run('150s');
  expect((await checkOf(fleet, 'till', shop[0]?.name ?? '')).state).toBe('down');
  isDown = false;
  await fleet.run('1m');
  mend();
  await fleet.run('2m');
  const texts = fleet.takeTexts().filter((text) => text.startsWith('Began and ended'));
  expect(texts, fleet.describe()).toEqual(Array(sent).fill(expect.stringContaining('till was down')));
});

it('the passes from outside count until the pods that have returned have a result', async () => {
  const { west, fleet } = await watchCluster(consent, undefined, 2);
  for (const machine of west.machines) machine.cutPower();
  await fleet.run('90s');
  for (const machine of west.machines) machine.boot();
  await fleet.run('2m');
  for (const { name } of fleet.machines) {
    const { timeline = [] } = await checkOf(fleet, 'shop.test', name);
    const unknownMs = timeline.map(({ state, start, end }) =>
      state === 'unknown' ? Date.parse(end) - Date.parse(start) : 0,
    );
    expect(timeline.at(-1)?.state).toBe('good');
    expect(Math.max(...unknownMs), name).toBeLessThan(2_000);
  }
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical/), expect.stringMatching(/^Resolved/)]);
});

it.each(['http://alerts.monitoring/', 'http://alerts.monitoring/,slack:http://chat.example/'])(
  'a cluster that is cut off does not overrule the host outside because it reaches a receiver of %s',
  async (receivers) => {
    const pods = podsOf(shopCluster('west'), 3, { settings: { STARLING_NOTIFY: receivers } });
    const fleet = await Fleet.start({ machines: [publicHost('vps', consent), ...pods], warmUp: '2m' });
    const mend = fleet.network.cutLine('west');
    await fleet.run('4m');
    mend();
    await fleet.run('4m');
    await expectDowntime(fleet, 'shop.test', 245);
  },
);

it.each([
  { site: 'fails', state: 'down' },
  { site: 'answers', state: 'up' },
])('a site that $site from outside is $state while only one member claims its cluster', async ({ site, state }) => {
  const { west, fleet } = await watchCluster(consent, undefined, 4);
  for (const machine of west.machines.slice(1)) machine.cutPower();
  const outcome = site === 'fails' ? 'connect-timeout' : 'passed';
  fleet.network.publicServers.unshift(({ name }) =>
    name === 'vps' ? { outcome, status: site === 'fails' ? 0 : 200, durationMs: 1, certificate: null } : undefined,
  );
  for (const duration of ['2m', '5m'] as const) {
    await fleet.run(duration);
    expect((await checkOf(fleet, 'shop.test', 'vps')).state).toBe(state);
  }
});

it('a site without a witness outside is not down while one member claims its cluster', async () => {
  const { west, fleet } = await watchCluster({});
  for (const machine of west.machines.slice(1)) machine.cutPower();
  await fleet.run('2m');
  expect((await checkOf(fleet, 'shop.test', 'vps')).state).not.toBe('down');
});

it('a silence that was made during a cut mutes a fault that is handed in, also after the silence has ended', async () => {
  const fleet = await Fleet.start({ machines: [publicHost('vps'), ...branch('shop', 2)], warmUp: '1m' });
  const mend = fleet.network.cutLine('shop');
  await fleet.run('40s');
  const host = fleet.machine('shop-2');
  const leak = host.install({ name: 'leak', memoryBytes: 0.99 * host.memoryBytes });
  const findings = () => fleet.findings('shop-2').filter(({ cause }) => cause === 'memory-used');
  leak.start();
  await fleet.until(() => findings().some(({ severity }) => severity === 'critical'));
  await fleet.run('65s');
  leak.stop();
  await fleet.until(() => findings().length === 0);
  await fleet.api('addSilence', { query: { node: 'shop-2', for: '3m', reason: 'repair' }, from: 'vps' });
  mend();
  await fleet.run('5m');
  expect(fleet.takeTexts().join()).not.toContain('Began and ended');
});

it.each([
  { label: 'namespace=blog', sent: 1 },
  { label: 'namespace=shop', sent: 0 },
])('with a silence of $label, a fault of shop/web behind a cut sends $sent messages', async ({ label, sent }) => {
  const west = shopCluster('west');
  const fleet = await Fleet.start({
    machines: [publicHost('vps'), ...podsOf(west, 2, { isSender: false })],
    warmUp: '2m',
  });
  const isDown = (): boolean =>
    fleet.findings('west-node-1').some(({ severity, owners }) => severity === 'critical' && owners !== undefined);
  const mend = fleet.network.cutLine('west');
  await fleet.run('40s');
  west.replacePods('shop/web', 'wrong image');
  await fleet.until(isDown);
  await fleet.run('1m');
  west.replacePods('shop/web');
  await fleet.until(() => !isDown());
  await fleet.api('addSilence', { query: { label, for: '1h' }, from: 'vps' });
  await fleet.run('1m');
  mend();
  await fleet.run('3m');
  const texts = fleet.takeTexts().filter((text) => text.includes('Began and ended'));
  expect(texts, fleet.describe()).toEqual(Array(sent).fill(expect.stringContaining('shop/web')));
});

it.each([
  { receiver: 'slack:http://chat.example/', state: 'down' },
  { receiver: 'http://alerts.monitoring/', state: 'unknown' },
])(
  'the last host of a zone, which reaches $receiver, calls the sites of the others $state',
  async ({ receiver, state }) => {
    const machines = [
      { name: 'ops-1', zone: 'shop', settings: { STARLING_NOTIFY: receiver } },
      ...['web-1', 'web-2'].map((name) => ({ name, zone: 'shop', services: [nginx] })),
    ];
    const fleet = await Fleet.start({ machines, settings: { STARLING_ENTRANCES: 'notify' }, warmUp: '3m' });
    for (const name of ['web-1', 'web-2']) fleet.machine(name).cutPower();
    await fleet.run('2m');
    for (const site of ['web-1:80', 'web-2:80']) expect((await checkOf(fleet, site, 'ops-1')).state).toBe(state);
  },
);

it('a host that joins with an upgrade gets the uptime from before, at the pace of the chart', async () => {
  const west = shopCluster('west');
  const fleet = await Fleet.start({ machines: [publicHost('vps', consent), ...podsOf(west, 2)], warmUp: '0s' });
  const host = fleet.machine('vps').node;
  host.leave();
  await fleet.run('150s');
  const unobservedSeconds = async (from: string): Promise<number> => {
    const { check } = await fleet.api('getCheck', { params: { id: 'shop.test' }, from });
    return fleet.nowMs / 1_000 - (check.history?.day?.observedSeconds ?? 0);
  };
  const before = await unobservedSeconds('west-node-1');
  host.wipe();
  for (const { node } of west.machines) {
    node.stop();
    await fleet.run('3s');
    node.wipe();
    node.start();
    if (host.process === null) host.start();
    // `node.minReadySeconds` gives the new pod this time.
    await fleet.run('5s');
  }
  await fleet.run('30s');
  for (const { name } of fleet.machines) expect((await unobservedSeconds(name)) - before, name).toBeLessThan(15);
});

it('the host keeps requesting a site that serves only some seconds after its pods have returned', async () => {
  const { west, fleet } = await watchCluster(consent, undefined, 2);
  for (const machine of west.machines) machine.cutPower();
  await fleet.run('90s');
  const refusal = { outcome: 'refused', status: 0, durationMs: 1, certificate: null } as const;
  const servesFromMs = fleet.nowMs + 8_000;
  fleet.network.publicServers.unshift(() => (fleet.nowMs < servesFromMs ? refusal : undefined));
  for (const machine of west.machines) machine.boot('2s');
  await fleet.run('20s');
  const requests = fleet.probes.filter(({ from, request }) => from === 'vps' && request.target.host === 'shop.test');
  expect(requests.at(-1)?.atMs).toBeGreaterThanOrEqual(servesFromMs);
});
