/**
 * The last release, with its own chart and images, is installed in each way of its manual. It is upgraded, rolled back and
 * upgraded again. The outage of a site is then the only message. Each test continues where the previous test has ended.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NodesResponse } from '@starling/contract';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { currentVersion, lastRelease, unpack } from '../../processes/compatibility/releases.ts';
import { chart, helm, kubectl } from './support/kubectl.ts';
import { assignments, release, upgrade } from './support/release.ts';
import { StoryRelease, titlesOf } from './support/story-release.ts';
import { closeSite, openSite, setSite, siteNamespaces } from './support/story-site.ts';
import type { Variant } from './support/story-variants.ts';

const previous = mkdtempSync(join(tmpdir(), 'starling-previous-'));
const previousChart = join(previous, 'charts', 'starling');
const ways: Readonly<Record<string, Variant>> = { installed: { installer: 3 }, rendered: { isRendered: true } };
const stories = Object.entries(ways).map(([name, variant]) => ({ name, variant, starling: new StoryRelease(name) }));
type Story = (typeof stories)[number];
/** The ids of the nodes of each installation before its first upgrade. */
const identities = new Map<string, string[]>();

async function idsOf(starling: StoryRelease): Promise<string[]> {
  return (await starling.request<NodesResponse>('/v1/nodes')).nodes.map(({ id }) => id).sort();
}

/** Expects that the same nodes now run this version, show their site in the web UI, and have sent no message. */
async function expectQuietChange({ name, starling }: Story, version: string): Promise<void> {
  await starling.untilRolledOut();
  const images = 'jsonpath={.items[*].spec.template.spec.containers[0].image}';
  const running = await kubectl(['--namespace', starling.namespace, 'get', 'daemonset,deployment', '--output', images]);
  expect(running.split(' ').map((image) => image.split(':').at(-1))).toEqual([version, version]);
  await starling.untilSiteIsKnown();
  expect(await idsOf(starling)).toEqual(identities.get(name));
  expect(titlesOf(starling.texts)).toEqual([]);
}

async function expectQuietUpgrade(story: Story): Promise<void> {
  const { variant, starling } = story;
  const tags = ['node', 'ui'].map((image) => `image.${image}.tag=${currentVersion}`);
  await (variant.isRendered === true ? starling.applyRendered(chart) : upgrade(starling.namespace, tags));
  await expectQuietChange(story, currentVersion);
}

beforeAll(async () => {
  unpack(lastRelease, previous, 'charts/starling');
  await openSite({});
});
afterAll(async () => {
  await Promise.all(stories.map(({ starling }) => starling.remove()));
  await closeSite();
  rmSync(previous, { recursive: true, force: true });
});

it.concurrent.each(stories)(`$name: ${lastRelease} learns a site`, async ({ name, variant, starling }) => {
  const watching = assignments([`node.workloadNamespaces={${Object.values(siteNamespaces).join()}}`]);
  await starling.install(variant, watching, previousChart);
  await starling.untilSiteIsKnown();
  identities.set(name, await idsOf(starling));
});

// The installations take turns, because their rollouts together would overload two cores.
it.each(stories)('$name: the upgrade keeps every node, and sends no message', expectQuietUpgrade);

it.each(stories)('$name: the rollback keeps every node, and sends no message', async (story) => {
  const { variant, starling } = story;
  if (variant.isRendered === true) await starling.applyRendered(previousChart);
  else await helm(['rollback', release, '--namespace', starling.namespace]);
  await expectQuietChange(story, lastRelease);
});

it.each(stories)('$name: a second upgrade sends no message either', expectQuietUpgrade);

it('the outage of the site is the only message of each installation', async () => {
  await setSite('broken');
  for (const { name, starling } of stories) {
    await starling.untilMessage(/Critical: story\.test is down/);
    expect(titlesOf(starling.texts), name).toEqual([expect.stringMatching(/^Critical: story\.test is down/)]);
  }
});
