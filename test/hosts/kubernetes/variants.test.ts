/**
 * One short story for each way to install the chart: install, port-forward, scrape, break a site, get the message, mend the
 * site. The chosen variants run side by side, and watch one site. The gate runs `production`, and `.ci/run --all` runs all of them.
 */
import type { ChecksResponse } from '@starling/monitor/api';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { kubectl, nodePods, run } from './support/kubectl.ts';
import { machinesSkipReason } from './support/machines.ts';
import { portForward } from './support/port-forward.ts';
import { monitoringSkipReason, scrapeTargetsOf } from './support/prometheus.ts';
import { assignments, helmTest, release } from './support/release.ts';
import { StoryRelease } from './support/story-release.ts';
import { backendUrl, closeSite, openSite, setSite, siteNamespaces } from './support/story-site.ts';
import { chosenVariants, variants } from './support/story-variants.ts';

const hasTool = machinesSkipReason === '';
const unknown = chosenVariants.find((name) => !Object.hasOwn(variants, name));
if (unknown !== undefined)
  throw new Error(`There is no variant ${unknown}. Choose from: ${Object.keys(variants).join()}`);
const stories = Object.entries(variants)
  .filter(([name]) => chosenVariants.includes(name))
  .map(([name, variant]) => ({ name, variant, starling: new StoryRelease(name) }));
type Story = (typeof stories)[number];

const watching = assignments([
  `node.workloadNamespaces={${Object.values(siteNamespaces).join()}}`,
  `policy.checks.backend.url=${backendUrl}/healthz`,
  'policy.checks.backend.every=5s',
]);
/** A variant that has failed one step does not make the others wait for its next step. */
const failed = new Set<string>();

function step(title: string, tell: (story: Story) => Promise<void>): void {
  it.concurrent.each(stories)(`$name: ${title}`, async (story) => {
    if (failed.has(story.name)) throw new Error('An earlier step has failed.');
    await tell(story).catch((error: unknown) => {
      failed.add(story.name);
      throw error;
    });
  });
}

async function expectScrapes({ name, starling }: Story): Promise<void> {
  const { namespace } = starling;
  const forward = await portForward(namespace, `svc/${release}-api`, 9742);
  try {
    expect(await (await fetch(`${forward.origin}/metrics/network`)).text()).toMatch(
      /^starling_node_state\{.*"alive".* 1$/m,
    );
  } finally {
    forward.close();
  }
  if (name !== 'production' || monitoringSkipReason !== '') return;
  const pods = await nodePods(namespace);
  await starling.until('Prometheus scrapes the nodes, the web UI and the network', async () => {
    const targets = await scrapeTargetsOf(namespace);
    const isComplete = targets.length === pods.length + 2 && targets.every(({ health }) => health === 'up');
    return isComplete ? null : JSON.stringify(targets.map(({ health, lastError }) => [health, lastError]));
  });
}

/** Returns whether the API server, which is no pod, gets an answer from a port of a Service. */
async function isReached({ namespace }: StoryRelease, service: string, path: string): Promise<boolean> {
  const url = `/api/v1/namespaces/${namespace}/services/${release}-${service}/proxy${path}`;
  return (await run('kubectl', ['get', '--raw', url, '--request-timeout=5s'])).status === 0;
}

describe('the variants of the chart', () => {
  // Other tests break and remove the other machines.
  beforeAll(() => openSite(hasTool ? { nodeSelector: { 'kubernetes.io/hostname': 'node-1' } } : {}));
  afterAll(async () => {
    await Promise.all(stories.map(({ starling }) => starling.remove()));
    await closeSite();
  });

  step('it is installed, can be scraped, has a closed web UI, and learns the site', async (story) => {
    const { variant, starling } = story;
    await starling.install(variant, watching);
    await expectScrapes(story);
    expect(await isReached(starling, 'ui:http', '/v1/nodes')).toBe(false);
    await starling.untilSiteIsKnown();
    const { checks } = await starling.request<ChecksResponse>('/v1/checks');
    expect(checks.find((check) => check.name === 'backend')?.state).toBe('up');
  });

  it('the site breaks', () => setSite('broken'));

  // Only the cluster of the tool is known to enforce NetworkPolicies against the API server.
  it.runIf(hasTool)(`only the values for production close the metrics to strangers${machinesSkipReason}`, async () => {
    for (const { name, starling } of stories.filter((story) => !failed.has(story.name)))
      await expect
        .poll(() => isReached(starling, 'api:metrics', '/livez'), { message: name })
        .toBe(name !== 'production');
  });

  step('doctor finds the site watched, and the outage is one message', async ({ variant, starling }) => {
    const { namespace } = starling;
    if (variant.isRendered === true) {
      const doctor = ['exec', `daemonset/${release}`, '--container', 'node', '--', 'starling', 'doctor'];
      expect(await kubectl(['--namespace', namespace, ...doctor])).toMatch(/^Watched: .*1 site/);
    } else await helmTest(namespace);
    await starling.untilMessage(/Critical: story\.test is down[^]*HTTP status 500/);
  });

  it('the site is mended', () => setSite('working'));

  step('the recovery is one message', async ({ starling }) => {
    await starling.untilMessage(/Resolved: story\.test works again/);
    expect(starling.texts.filter((text) => /^(Critical|Resolved): story\.test /.test(text))).toHaveLength(2);
  });
});
