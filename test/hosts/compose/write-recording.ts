/** Records what a real engine answers during each act, for the virtual fleet: `npx vitest run --project recording`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { enginePaths } from '../../../services/monitor/src/machine/engine-api.ts';
import { openSystemHost } from '../../../services/telemetry/src/machine/system-host.ts';
import { Site } from '../stack/site.ts';
import { Engine } from './engine.ts';
import { makeShopImage, Shop } from './shop.ts';

/** These fields would only make the file longer. */
const unused =
  /^(?:Mounts|HostConfig|IPAM.*|Links|Aliases|\w+kID|EndpointID|Gateway|\w*IPv6\w*|IPPrefixLen|MacAddress|DriverOpts|status|id|from|scope|com.docker.compose.(?:config-hash|depends_on|image|project\..*|version|replace))$/;
const trimmed = (text: string): unknown =>
  JSON.parse(text, (key, value: unknown) => (unused.test(key) ? undefined : value));

it('records the answers of the engine', async () => {
  const site = await Site.open(2);
  const engine = await Engine.start(site, 2);
  await makeShopImage(engine);
  const address = `unix://${site.fleet.host(2).pathOf('/run/docker.sock')}`;
  const ask = (path: string, onLine?: (line: string) => void) => openSystemHost().askEngine?.(address, path, onLine);
  const shop = new Shop(engine, 'shop', 8_080);
  const acts: Record<string, () => Promise<unknown>> = {
    kill: () => engine.run('docker kill shop-db-1'),
    crash: async () => {
      await engine.run('docker exec shop-db-1 touch /tmp/broken');
      await engine.killProcesses('shop-db-1');
      await sleep(130_000);
    },
    hang: () => engine.run('docker exec shop-db-1 redis-cli client pause 900000; sleep 20'),
    stop: () => shop.compose('stop db'),
    deploy: async () => {
      for (let version = 1; version <= 10; version++) await shop.deploy(version).then(() => sleep(3_000));
    },
    'one-off': async () => {
      await engine.run('docker run --rm shop:0 false || docker run --name once shop:0 false || true');
      await shop.compose('run --rm web false || true');
    },
    down: () => shop.compose('down'),
    'engine-restart': () => engine.restart(),
  };
  const lines: string[] = [];
  for (const [act, stage] of Object.entries(acts)) {
    await engine.run('docker ps -aq | xargs -r docker rm -f');
    await shop.compose('up -d --wait');
    const startMs = Date.now();
    const note = (answer: object): unknown =>
      lines.push(JSON.stringify({ act, atMs: Date.now() - startMs, ...answer }));
    let isOver = false;
    let sinceMs = startMs;
    const follow = async (): Promise<void> => {
      const onLine = (line: string): void => {
        sinceMs = Date.now();
        if (!isOver) note({ event: trimmed(line) });
      };
      for (; !isOver; await sleep(500)) await ask(enginePaths.events(sinceMs), onLine)?.catch(() => null);
    };
    let previous = '';
    const list = async (): Promise<void> => {
      const text = String((await ask(enginePaths.list)?.catch(() => null)) ?? null);
      const states = text.match(/"(?:Id|State)":"\w+"|\(\w*healthy\)/g)?.join() ?? text;
      if (states !== previous) note({ list: trimmed(text) });
      previous = states;
    };
    await list();
    void follow();
    const staged = stage()
      .then(() => sleep(8_000))
      .finally(() => (isOver = true));
    for (; !isOver; await sleep(1_000)) await list();
    await staged;
  }
  expect(lines.join()).toContain('"Action":"die"');
  writeFileSync(join(import.meta.dirname, '..', '..', 'fleet', 'rig', 'docker-28.jsonl'), `${lines.join('\n')}\n`);
});
