/** A site can lose all its visitors while every process runs, and without any server error. */
import { expect, it } from 'vitest';
import { runsEverything } from '../support/repetitions.ts';
import { RecordedEngine } from './rig/docker.ts';
import { Fleet } from './rig/fleet.ts';
import { nginx } from './rig/layouts.ts';
import type { Machine } from './rig/machine.ts';
import { countRequests } from './rig/router.ts';
import type { Duration } from './rig/time.ts';

async function expectTexts(fleet: Fleet, duration: Duration, ...patterns: RegExp[]): Promise<void> {
  await fleet.run(duration);
  expect(fleet.takeTexts(), fleet.describe()).toEqual(patterns.map((pattern) => expect.stringMatching(pattern)));
}

/** Starts a Compose project, takes it down, and brings it up without a published port. */
async function losePort(newHash: string) {
  let engine!: RecordedEngine;
  const setHash = (hash: string): unknown => engine.labels.set('proxy', { 'com.docker.compose.config-hash': hash });
  const prepare = (machine: Machine): void => {
    engine = new RecordedEngine(machine, 'kill');
    setHash('with-port');
  };
  const settings = { STARLING_DOCKER: 'unix:///run/starling-docker/docker.sock', STARLING_ENTRANCES: 'notify' };
  const fleet = await Fleet.start({ machines: [{ name: 'nas', isSender: true, prepare }], settings, warmUp: '3m' });
  const bringUp = engine.takeDown();
  await fleet.run('40s');
  setHash(newHash);
  engine.publishesPorts = false;
  bringUp();
  return { fleet, engine };
}

it('a declared port that is no longer published is an outage, which outlasts a restart of the node', async () => {
  const { fleet, engine } = await losePort('with-port');
  await expectTexts(fleet, '3m', /^Critical: the site shop-proxy:8080 on nas is down/);
  fleet.machine('nas').node.restart();
  await expectTexts(fleet, '7m');
  engine.publishesPorts = true;
  engine.takeDown()();
  // The probe sees the recovery before the scan of the ports does, which must not make the message call the port closed.
  await expectTexts(fleet, '2m', /^Resolved: shop\/proxy on nas runs again after 10 min/);
  expect(fleet.sentences().join()).not.toContain('8080');
});

it('a port that the owner has removed from the Compose file sends no message', async () => {
  const { fleet } = await losePort('without-port');
  await expectTexts(fleet, '7m');
});

/** Starts a counted site. A test may change what the probe gets, and the status and the rate of the visitors. */
async function startSite(router: 'nginx' | 'traefik', probeStatus: number) {
  const site = {
    probeStatus,
    location: 'https://HOST/',
    status: 200,
    perSecond: 1,
    browse: () => ({ status: site.status, seconds: 0.04 }),
  };
  const prepare = (machine: Machine): void => {
    countRequests(machine, router, { 'shop.example': site });
    machine.node.adapt = (base) => ({
      ...base,
      probes: {
        ...base.probes,
        probe: async (request) => ({
          ...(await base.probes.probe(request)),
          status: site.probeStatus,
          location: site.location.replace('HOST', request.headers?.['host'] ?? request.target.host),
        }),
      },
    });
  };
  const fleet = await Fleet.start({
    machines: [{ name: 'web-1', isSender: true, services: [{ ...nginx, name: router, ports: [80] }], prepare }],
    settings: { STARLING_ENTRANCES: 'notify', STARLING_LOGS: 'true' },
    warmUp: '6m',
  });
  return { fleet, site };
}

const faults = [
  ['redirects that reach no backend', 'traefik', 400, { probeStatus: 301, location: 'https://HOST:80/', perSecond: 0 }],
  ['redirects in a log', 'nginx', 200, { probeStatus: 301, status: 301 }],
  ['redirects in metrics', 'traefik', 200, { probeStatus: 308, status: 308 }],
  ['rejections', 'nginx', 400, { probeStatus: 403, status: 403 }],
] as const;

it.each(runsEverything ? faults : faults.slice(0, 1))(
  'a site whose successes all turn into %s is down until its repair',
  async (_, router, usual, fault) => {
    const { fleet, site } = await startSite(router, usual);
    Object.assign(site, fault);
    await expectTexts(fleet, '4m', new RegExp(`^Critical: the site .* is down: HTTP status ${fault.probeStatus}`));
    fleet.machine('web-1').node.restart();
    await expectTexts(fleet, '3m');
    Object.assign(site, { probeStatus: usual, perSecond: 0 });
    await expectTexts(fleet, '2m', /^Resolved: /);
  },
);

const harmlessChanges = [
  ['a move to HTTPS at a balancer', { probeStatus: 301 }],
  ['a move to HTTPS whose visitors get only 304', { probeStatus: 301, status: 304 }],
  ['a move to another site', { probeStatus: 301, location: 'https://new.example/', status: 301 }],
  ['a login wall', { probeStatus: 401, status: 401 }],
  ['a night in which only a scanner calls', { perSecond: 0, scannerPerSecond: 1 }],
] as const;

it.each(runsEverything ? harmlessChanges : harmlessChanges.slice(0, 1))(
  '%s sends no message, and neither does a later lull',
  async (_, change) => {
    const { fleet, site } = await startSite('nginx', 400);
    Object.assign(site, change);
    await expectTexts(fleet, '3m');
    site.perSecond = 0;
    await expectTexts(fleet, '4m');
  },
);
