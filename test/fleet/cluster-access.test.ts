/** A NetworkPolicy may cut off the visitors, or only Starling. Nobody has typed a check. */
import { expect, it } from 'vitest';
import { MadeUpCluster } from './rig/cluster.ts';
import type { Fleet } from './rig/fleet.ts';
import { controller, type Site } from './rig/ingress.ts';
import type { Duration } from './rig/time.ts';

function startBlog(site: Partial<Site>, callers: readonly string[] = []): Promise<MadeUpCluster> {
  return MadeUpCluster.start({ settings: { STARLING_ENTRANCES: 'notify' }, warmUp: '3m' }, (cluster) => {
    cluster.deploy(controller, 1);
    cluster.deploy('blog/web', 1, { calls: [] });
    for (const caller of callers) cluster.deploy(caller, 1, { calls: ['blog/web'] });
    cluster.ingress.sites.set('blog.example', { service: 'blog/web', ...site });
  });
}

async function expectTexts(fleet: Fleet, duration: Duration, ...patterns: RegExp[]): Promise<void> {
  await fleet.run(duration);
  expect(fleet.takeTexts(), fleet.describe()).toEqual(patterns.map((pattern) => expect.stringMatching(pattern)));
}

it('a site behind a balancer is down with its pods, and only warns when a policy shuts Starling out', async () => {
  const cluster = await startBlog({ isBehindBalancer: true });
  const { fleet, ingress } = cluster;
  expect((await fleet.api('getCoverage')).gaps.map(({ subject }) => subject)).toContain(
    'the router of Ingress blog/web',
  );
  cluster.replacePods('blog/web', 'wrong image');
  await expectTexts(fleet, '3m', /^Critical: blog\.example is down, (?:probably )?because blog\/web/);
  cluster.replacePods('blog/web');
  await expectTexts(fleet, '150s', /^Resolved/);
  ingress.applyPolicy('blog/only-ingress', 'router');
  await expectTexts(
    fleet,
    '3m',
    /^Warning: blog\.example can no longer be reached by Starling(?!.*is down).*only-ingress/s,
  );
  ingress.policies.clear();
  await expectTexts(fleet, '150s', /^Resolved: blog\.example can be reached by Starling again/);
});

it('the site of an IngressRoute that a policy cuts off has that policy as its first lead', async () => {
  const { fleet, ingress } = await startBlog({ isIngressRoute: true }, ['starling/starling', 'feed/reader']);
  // A policy that blocks only the nodes must not give "starling/starling cannot reach blog/web".
  const { edges } = await fleet.api('getGraph');
  expect(
    edges.flatMap(({ from, to }) => (to === 'service//blog/web' && from.startsWith('workload') ? from : [])),
  ).toEqual(['workload//feed/reader']);
  ingress.applyPolicy('wiki/unrelated', 'nobody');
  ingress.applyPolicy('blog/default-deny', 'nobody');
  await expectTexts(
    fleet,
    '3m',
    /^Critical: blog\.example is down[^\n]*\n1\. Changed [^\n]*the NetworkPolicy blog\/default-deny was created by kubectl-client-side-apply(?!.*(?:unrelated|Way back))/s,
  );
  expect((await fleet.api('listChecks')).checks[0]?.entrance?.declaredBy).toBe('IngressRoute blog/storefront');
});
