/**
 * A cluster that differs from the usual cluster: a stand-in for Cilium answers at port 10256, Traefik uses `safeNaming`, and a
 * firewall closes a second controller to other machines. Each test continues where the previous test has ended.
 */
import type { CoverageResponse } from '@starling/monitor/api';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isInstalled } from '../../support/installed.mjs';
import { kubectl } from './support/kubectl.ts';
import { apply, dropPackets, shellOn } from './support/machines.ts';
import { removeNamespace, waitForRollout } from './support/release.ts';
import { Shop } from './support/shop.ts';
import { StoryRelease, titlesOf } from './support/story-release.ts';
import { closeSite, openSite, server, setSite, siteNamespaces } from './support/story-site.ts';

const machines = ['node-1', 'node-2', 'node-3'];
const standInNamespace = 'cilium-stand-in';
/** Cilium serves only /healthz: https://github.com/cilium/cilium/blob/main/daemon/healthz/kube_proxy_healthz.go */
const standIn = `http.createServer((request, response) => {
  console.log(request.url);
  if (request.url !== '/healthz') return response.writeHead(404).end('404 page not found');
  response.end(JSON.stringify({ lastUpdated: new Date(), currentTime: new Date() }));
}).listen(8080)`;

const starling = new StoryRelease('platforms');
const shop = new Shop();
const repairs: (() => Promise<unknown>)[] = [];
const poll = { timeout: 300_000, interval: 2_000 };

/** The test cluster needs its kube-proxy, so each machine redirects the health port to the stand-in. */
async function replaceHealthPort(machine: string): Promise<void> {
  await apply(...server(standInNamespace, machine, standIn, { nodeName: machine, hostNetwork: true }));
  await waitForRollout(standInNamespace, `deployment/${machine}`);
  const chain = 'add table ip cilium; add chain ip cilium c { type nat hook prerouting priority -110; }';
  await shellOn(machine, `nft '${chain}; add rule ip cilium c tcp dport 10256 redirect to :8080'`);
  repairs.push(() => shellOn(machine, 'nft delete table ip cilium'));
}

/** Waits until the shop has had the visits of so many seconds. */
async function waitForVisits(seconds: number): Promise<void> {
  await expect.poll(() => shop.visits.length, poll).toBeGreaterThanOrEqual(shop.visits.length + 2 * seconds);
}

async function gapsOf(reason: string): Promise<string[]> {
  const { gaps } = await starling.request<CoverageResponse>('/v1/coverage');
  return gaps.flatMap((gap) => (gap.reason === reason ? `${gap.subject} on ${gap.machines.join()}` : []));
}

const skipReason = isInstalled('traefik-3.7.13') ? '' : ' (skipped: traefik-3.7.13 is not installed)';

describe.skipIf(skipReason !== '')(`a cluster with other parts${skipReason}`, () => {
  beforeAll(async () => {
    await apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: standInNamespace } });
    await Promise.all([
      ...machines.map(replaceHealthPort),
      shop.open({}, { hasSafeNames: true, hasWikiVisitors: true }),
      openSite({ nodeName: 'node-2' }),
    ]);
    const podIp = '--output=jsonpath={.items[0].status.podIP}';
    const address = await kubectl(['--namespace', siteNamespaces.controller, 'get', 'pods', podIp]);
    repairs.push(await dropPackets('node-2', `iifname "eth0" ip daddr ${address} tcp dport 8080`));
    await starling.install({}, []);
  });
  afterAll(async () => {
    for (const repair of repairs) await repair();
    await Promise.all([starling.remove(), shop.close(), closeSite(), removeNamespace(standInNamespace)]);
  });

  it('is silent while it is healthy, and lists kube-proxy and the closed controller as gaps', async () => {
    await waitForVisits(180);
    expect(await kubectl(['--namespace', standInNamespace, 'logs', 'deployment/node-3'])).toContain('/livez');
    expect.soft(await gapsOf('part-unseen')).toContain(`kube-proxy on ${machines.join()}`);
    expect.soft(await gapsOf('router-blocked')).toEqual(['router story-ingress/edge on node-1,node-3']);
    expect(titlesOf(starling.texts)).toEqual([]);
  });

  it('tells a broken path and an outage behind the closed controller, and only warns of a maintenance', async () => {
    await Promise.all([shop.release('maintenance', 'wiki'), shop.release('broken'), setSite('broken')]);
    // The counter of the wiki would page after three minutes.
    await waitForVisits(210);
    await starling.untilMessage(/requests to shop\.test are failing/);
    await starling.untilMessage(/story\.test is down/);
    expect(titlesOf(starling.texts).sort()).toEqual([
      expect.stringMatching(/^Critical: story\.test is down/),
      expect.stringMatching(/^Warning: requests to shop\.test are failing/),
      expect.stringMatching(/^Warning: wiki\.test has announced a maintenance/),
    ]);
  });
});
