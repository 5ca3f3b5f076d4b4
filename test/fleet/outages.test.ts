import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.js';
import { shop } from './rig/layouts.js';

it('a killed service is announced once, and resolved once', async () => {
  const fleet = await Fleet.start(shop({ warmUp: '2m' }));
  const search = fleet.machine('search-1').service('search');

  search.kill();
  await fleet.run('1m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(/^Critical: .*search/)]);

  search.start();
  await fleet.run('5m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([expect.stringMatching(/^Resolved: .*search/)]);
  expect(fleet.sentences()).toEqual([]);
});
