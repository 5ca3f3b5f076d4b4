import { expect, it } from 'vitest';
import { isInstalled } from '../support/installed.mjs';
import { canMakeNamespaces } from './fleet/namespace.js';
import { startNginx } from './fleet/nginx.js';
import { startPolicyFleet } from './fleet/policy.js';
import { scrape, untilInterval } from './fleet/quiet.js';

it.skipIf(!canMakeNamespaces || !isInstalled('nginx'))('a network with ten passing checks becomes idle', async () => {
  const { fleet, apply, untilChecks } = await startPolicyFleet({ hosts: 3 });
  await startNginx(fleet.hub, 80);
  const check = (index: number) => [`site-${index}`, { url: `http://198.18.0.254/${index}`, every: '10s' }];
  await apply({ checks: Object.fromEntries(Array.from({ length: 10 }, (_, index) => check(index))) });
  await untilChecks(Array<string>(10).fill('up from 3 of 3 places'));
  await untilInterval(fleet, 15);
  expect(await scrape(fleet.host(2), 'starling_check_up')).toBe(10);
  expect(fleet.messages).toEqual([]);
});
