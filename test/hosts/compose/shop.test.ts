/** Judges what a chat receives about Compose projects on a real engine (test/README.md). */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ChangesResponse } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { hostAddress, outside, Site } from '../stack/site.ts';
import { Engine } from './engine.ts';
import { makeShopImage, Shop } from './shop.ts';

const learningMs = 240_000;
/** This is longer than every delay of a finding about a container. */
const observedMs = 200_000;

/** Starts one shop for each name on host-2, with a visitor every second and a check. */
async function open(names: readonly string[], { hasAccess = true, unchecked = '' } = {}) {
  const site = await Site.open(2);
  const engine = await Engine.start(site, 2);
  await makeShopImage(engine);
  const shops = names.map((name, i) => new Shop(engine, name, 8_010 + i, name === 'killed' ? 'no' : undefined));
  const urlOf = ({ port }: Shop): string => `http://${hostAddress(2)}:${port}/`;
  for (const shop of shops) {
    await shop.compose('up -d');
    site.unit(outside, shop.name, ['sh', '-c', `while sleep 1; do curl -s -m 3 ${urlOf(shop)}; done`]).start();
  }
  const { settings } = site.fleet.host(2);
  Object.assign(settings, { STARLING_CHANGES: 'true' }, hasAccess && { STARLING_DOCKER: 'unix:///run/docker.sock' });
  const checked = shops.filter(({ name }) => name !== unchecked);
  await site.watch(Object.fromEntries(checked.map((shop) => [shop.name, urlOf(shop)])));
  await sleep(learningMs);
  const texts = async (): Promise<string[]> => {
    const all = await site.fleet.finalTexts(observedMs);
    console.log(all.join('\n\n'));
    return all;
  };
  return { site, engine, shops, texts };
}

it('a killed, a crashing, an unhealthy and a full database are each one message with the database first', async () => {
  const { engine, texts } = await open(['killed', 'crashing', 'unhealthy', 'full']);
  await engine.killProcesses('killed-db-1');
  await engine.run('docker exec crashing-db-1 touch /tmp/broken');
  await engine.killProcesses('crashing-db-1');
  await engine.run('docker exec unhealthy-db-1 redis-cli client pause 900000');
  await engine.run('docker exec full-db-1 redis-cli config set maxmemory 1');
  // Incidents that begin together share a message.
  const lines = (await texts()).flatMap((text) => text.split('\n'));
  // A failed health check is no witnessed cause, so it follows the harm as the first lead.
  const problems = lines.flatMap((line, index) =>
    /^(?:Critical|Warning|Resolved)/.test(line) ? `${line}\n${lines[index + 1]}` : [],
  );
  const projectOf = (problem: string): string => /\w+(?=\/db on)/.exec(problem)?.[0] ?? '';
  expect(problems.sort((a, b) => projectOf(a).localeCompare(projectOf(b)))).toEqual([
    expect.stringMatching(/^Critical: .*crashing\/db on host-2 (?:is down|was killed|exited|keeps crashing)/),
    expect.stringMatching(/^Critical: (?:.* is down.*\n1\. )?full\/db on host-2 fails its health check/),
    expect.stringMatching(/^Critical: .*killed\/db on host-2 (?:is down|was killed)/),
    expect.stringMatching(/^Critical: (?:.* is down.*\n1\. )?unhealthy\/db on host-2 fails its health check/),
  ]);
});

it('deployments, the end of a project, one-off containers and a restart of the engine send nothing', async () => {
  const { site, engine, shops, texts } = await open(['shop', 'retired'], { unchecked: 'retired' });
  const [shop, retired] = shops as [Shop, Shop];
  await retired.compose('down');
  for (let version = 1; version <= 10; version++) {
    await shop.deploy(version);
    await sleep(20_000);
  }
  await engine.run(
    'docker run --rm shop:0 false || docker run shop:0 false || docker run --rm -p 8020:80 shop:0 sleep 35',
  );
  await shop.compose('run --rm web false || true', 10);
  await engine.restart();
  expect(await texts()).toEqual([]);
  const { changes = [] } = (await site.fleet.get<ChangesResponse>('/v1/changes')) ?? {};
  expect(changes.map(({ text }) => text)).toContainEqual(
    expect.stringMatching(/^container shop\/web was rolled out: its image went from /),
  );
});

it('without access to the engine, a killed database still explains the failed check', async () => {
  const { engine, texts } = await open(['killed'], { hasAccess: false });
  await engine.killProcesses('killed-db-1');
  expect(await texts()).toEqual([
    expect.stringMatching(
      /^\W*Critical: (?:.* is down, probably because )?redis-server in container \w{12} on host-2 (?:is down|no longer runs)/,
    ),
  ]);
});
