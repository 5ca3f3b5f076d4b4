/** The README's own line starts Starling from compose.yaml on a real Docker engine. Only the address of ntfy is replaced. */
import { expect, it } from 'vitest';
import { isInstalled } from '../../support/installed.mjs';
import { ntfyOrigin } from '../../support/ntfy.ts';
import { printed } from '../../support/printed-commands.ts';
import { composeLine, readmeLine } from '../../support/readme-commands.ts';
import { canMakeNamespaces } from '../incidents/fleet/namespace.ts';
import { hostAddress, Site } from '../stack/site.ts';
import { startNtfy } from './chat.ts';
import { Engine } from './engine.ts';
import { buildImages } from './images.ts';
import { makeShopImage, Shop } from './shop.ts';

const canRun = canMakeNamespaces && ['dockerd', 'docker-compose', 'ntfy'].every(isInstalled);

it.runIf(canRun)('one command gives a first message, and then a message about a killed database', async () => {
  const site = await Site.open(2);
  const engine = await Engine.start(site, 2);
  await buildImages(engine);
  await makeShopImage(engine);
  const shop = new Shop(engine, 'shop', 8_010, 'no');
  await shop.compose('up -d');
  const readMessages = startNtfy(site, 2);
  const untilChat = (wanted: RegExp) =>
    expect.poll(readMessages, { timeout: 180_000, interval: 1_000 }).toMatch(wanted);

  await engine.run(readmeLine(composeLine).replace('https://ntfy.sh', ntfyOrigin(hostAddress(2))));
  await untilChat(
    /containers \(shop and starling\) and 1 site\. (?:[^.]*starling doctor[^.]+\. )?Web UI: http:\/\/[\d.]+:9743\//,
  );
  // The container of the web UI has no operator key, so only the policy editor can have signed the mute.
  const inUi = 'docker compose exec -T ui starling mute';
  expect(await engine.run(`${inUi} --rule overloaded; ${inUi} list`)).toMatch(/overloaded +overloaded everywhere/);
  await untilChat(/the mute overloaded was added/);
  // The application has no published port, so the node has reached the container's own address.
  const header = `Authorization: Bearer $(${printed('compose', 'showToken')})`;
  const readMetrics = () => engine.run(`curl -sf -H "${header}" '127.0.0.1:9743/v1/series?filter=service=shop/web'`);
  await expect.poll(readMetrics, { timeout: 20_000, interval: 1_000 }).toContain('"queue_length"');
  expect(await readMetrics()).not.toContain('unselected');
  await engine.killProcesses('shop-db-1');
  await untilChat(/shop\/db on \S+ .*was killed \(exit code 137\)/);
});
