/** A host watches a cluster from outside (docs/operate/several-locations.md). test/hosts/kubernetes/outside.test.ts has the real cluster. */
import { signEntry } from '@starling/gossip/format';
import type {
  ProbeRequest,
  ProbeResult as ServiceProbeResult,
} from '../../services/monitor/src/platform/probes/probes.ts';
import { packPolicy, policyEntryKey, policyKind } from '@starling/monitor/policy';
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { podsOf, publicHost, shopCluster } from './rig/places.ts';

const consentingHost = publicHost('vps', { settings: { STARLING_PUBLIC_SITES: 'true' } });
const failure = { status: 0, durationMs: 1, certificate: null };

function requestsOfHost(fleet: Fleet): ProbeRequest[] {
  return fleet.probes.flatMap(({ from, request }) =>
    from === 'vps' && request.target.protocol.startsWith('http') ? request : [],
  );
}

async function gapsOf(fleet: Fleet, from?: string): Promise<string[]> {
  const { gaps } = await fleet.api('getCoverage', from === undefined ? {} : { from });
  return gaps.map(({ state, reason, text }) => `${state} ${reason}: ${text}`);
}

/** Asks the balancer as a visitor does. */
function isShopServed(fleet: Fleet): boolean {
  const request = { target: { protocol: 'http', host: 'shop.test', port: 80, path: '/' }, timeoutMs: 1_000 } as const;
  return fleet.network.publicServers.some((server) => server(fleet.machine('vps'), request)?.outcome === 'passed');
}

function answerInFront(fleet: Fleet, answer: (request: ProbeRequest) => ServiceProbeResult | undefined): void {
  fleet.network.publicServers.unshift((_, request) =>
    request.needsPublicAddress === true ? answer(request) : undefined,
  );
}

it('the loss of all power is one message with the cluster and its site, one end, and true downtime', async () => {
  const west = shopCluster('west');
  const fleet = await Fleet.start({ machines: [consentingHost, ...podsOf(west, 2, { isSender: true })], warmUp: '5m' });
  const startMs = fleet.nowMs;
  for (const machine of west.machines) machine.cutPower();
  await fleet.run('1m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Critical: (?=.*cluster west)(?=.*shop\.test)/s)]);

  await fleet.run('5m');
  // The made-up pods serve 2 s after the power has returned, so the nodes start then too.
  for (const machine of west.machines) machine.boot('2s');
  await fleet.until(() => isShopServed(fleet));
  const downSeconds = (fleet.nowMs - startMs) / 1_000;
  await fleet.run('4m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Resolved: /)]);
  for (const { name } of fleet.machines) {
    const { check } = await fleet.api('getCheck', { params: { id: 'shop.test' }, from: name });
    const { availability, observedSeconds = 0 } = check.history?.day ?? {};
    const truth = 1 - downSeconds / observedSeconds;
    const text = `${name} has ${availability} of ${observedSeconds} s, and the truth is ${truth}`;
    expect(Math.abs((availability ?? 0) - truth), text).toBeLessThan(0.02);
  }
});

it('the uptime has every second up to the answer, also while an upgrade replaces all pods', async () => {
  const west = shopCluster('west');
  const fleet = await Fleet.start({ machines: [consentingHost, ...podsOf(west, 2)], warmUp: '1m' });
  const unobservedSeconds = async (): Promise<number> => {
    const { check } = await fleet.api('getCheck', { params: { id: 'shop.test' }, from: 'vps' });
    return fleet.nowMs / 1_000 - (check.history?.day?.observedSeconds ?? 0);
  };
  const before = await unobservedSeconds();
  for (const { node } of west.machines) {
    node.stop();
    await fleet.run('3s');
    // A new pod has a new key.
    node.wipe();
    node.start();
    await fleet.run('2s');
  }
  for (const pause of ['45s', '7s', '95s'] as const) {
    await fleet.run(pause);
    expect.soft(Math.abs((await unobservedSeconds()) - before), `after ${pause}`).toBeLessThan(2);
  }
  expect(fleet.takeTexts()).toEqual([]);
});

it('a dead balancer is a warning with both views, also if it ends TLS and still redirects to HTTPS', async () => {
  const fleet = await Fleet.start({ machines: [consentingHost, ...podsOf(shopCluster('west'), 2)], warmUp: '3m' });
  let secureAnswer: ServiceProbeResult = { ...failure, outcome: 'passed', status: 200 };
  answerInFront(fleet, ({ target }) =>
    target.protocol === 'https'
      ? secureAnswer
      : { ...failure, outcome: 'wrong-status', status: 301, location: 'https://shop.test:8443/elsewhere' },
  );
  await fleet.run('2m');
  expect(fleet.takeTexts()).toEqual([]);

  secureAnswer = { ...failure, outcome: 'refused' };
  await fleet.run('4m');
  expect(fleet.takeTexts()).toEqual([expect.stringMatching(/^Warning: shop\.test(?=.*vps)(?=.*connection refused)/s)]);
  const targets = requestsOfHost(fleet).map(({ target: { host, port, path } }) => `${host}:${port}${path}`);
  expect(new Set(targets)).toEqual(new Set(['shop.test:80/', 'shop.test:443/']));
});

it('a host requests at most 50 public names, and a name that has never answered is only a gap', async () => {
  const west = shopCluster('west');
  const fleet = await Fleet.start({ machines: [consentingHost, ...podsOf(west, 2)], warmUp: '3m' });
  answerInFront(fleet, ({ target }) =>
    target.host === 'shop.test' ? undefined : { ...failure, outcome: 'wrong-status', status: 403 },
  );
  const added = ['admin.internal', '*.wild.test', ...Array.from({ length: 55 }, (_, i) => `app-${i}.test`)];
  for (const host of added) west.ingress.sites.set(host, { service: 'shop/web' });
  await fleet.run('4m');
  fleet.probes.length = 0;
  await fleet.run('1m');

  const requests = requestsOfHost(fleet);
  expect(requests).toHaveLength(50);
  expect(requests.map(({ target }) => target.host).filter((host) => !host.startsWith('app-'))).toEqual(['shop.test']);
  expect(requests.filter((request) => request.followsRedirects || !request.needsPublicAddress)).toEqual([]);
  expect(await gapsOf(fleet)).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/^open public-name-unreached: never reached: app-\d+\.test and 48 more$/),
      'accepted limit: a node requests at most 50',
    ]),
  );
  expect((await fleet.api('getCoverage')).uncheckedSites).toEqual([]);
  expect(fleet.takeTexts()).toEqual([]);
});

it('a cluster without a sender outside has a gap, which a mute accepts and a host closes', async () => {
  const machines = [publicHost('vps', { isSender: false }), ...podsOf(shopCluster('west'), 2, { isSender: true })];
  const fleet = await Fleet.start({ machines, warmUp: '3m' });
  const stateOfGap = async (): Promise<string | undefined> =>
    (await gapsOf(fleet)).find((gap) => gap.includes('no-sender-outside'))?.split(' ')[0];
  expect(await stateOfGap()).toBe('open');
  expect(fleet.takeTexts()).toEqual([]);
  expect(requestsOfHost(fleet)).toEqual([]);

  await fleet.apply({ mutes: { accepted: { rule: 'no-sender-outside' } } });
  expect(await stateOfGap()).toBe('accepted');

  fleet.add(publicHost('vps-2')).boot();
  await fleet.run('1m');
  expect(await stateOfGap()).toBeUndefined();
});

it("a pod's first policy reaches the host, and never replaces a later policy", async () => {
  const fleet = await Fleet.start({ machines: [publicHost('vps')], warmUp: '10s' });
  const draft = { key: policyEntryKey, expiresAtMs: null, value: packPolicy('x-first: {}') };
  const scope = { cluster: (await fleet.api('getSelf')).cluster, kind: policyKind };
  const entry = signEntry(scope, draft, fleet.operator, { previous: undefined, nowMs: 1 });
  const settings = { STARLING_FIRST_POLICY: Buffer.from(policyKind.encode([entry])).toString('base64url') };
  const policyAfterJoinOf = async (name: string): Promise<unknown> => {
    fleet.add({ name, settings }).boot();
    await fleet.run('1m');
    return fleet.api('getPolicy', { from: 'vps' });
  };
  expect(await policyAfterJoinOf('pod-1')).toMatchObject({ text: 'x-first: {}', appliedBy: 2 });
  await fleet.apply({ 'x-later': {} });
  expect(await policyAfterJoinOf('pod-2')).toMatchObject({ text: '{"x-later":{}}', appliedBy: 3 });
  expect(fleet.takeTexts()).toEqual([]);
});
