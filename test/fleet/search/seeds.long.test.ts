/** The seeds of the search that take too long for the gate. */
import { expect, it } from 'vitest';
import { clusterScenarioOf } from './cluster/generator.ts';
import { expectRightAnswers } from './expect.ts';
import { scenarioOf } from './generator.ts';
import { play } from './scenario.ts';

it('a starved machine is not called missing after its node has restarted', async () => {
  const texts = await expectRightAnswers(scenarioOf(22));
  expect(texts.filter((text) => text.includes('is missing'))).toEqual([]);
});

it('a seed gives the same run each time', async () => {
  expect(await play(scenarioOf(1))).toEqual(await play(scenarioOf(1)));
});

// In the seed 510013, the last good probe clears a dead primary. In the seed 610053, a failing check briefly lacks its result.
it.each([510_013, 610_053])('an upgrade during the outage of seed %i brings no wrong cause', async (seed) => {
  expect(await expectRightAnswers({ ...scenarioOf(seed), circumstance: 'restarted' })).not.toEqual([]);
});

it('a site that recovers from a crash does not become the victim of an unused full disk', async () => {
  const texts = await expectRightAnswers({ ...scenarioOf(720_102), circumstance: 'early' });
  expect(texts.at(-1)).toMatch(/^Resolved: haproxy on host-1 runs again.*shop/s);
});

it('the last errors of a caller neither reopen an ended incident nor take the site from its workload', async () => {
  const texts = await expectRightAnswers({ ...clusterScenarioOf(731_009), circumstance: 'twice' });
  expect(texts[1]).toMatch(/^Resolved: shop\/pay is no longer down.*until then: shop,/s);
});

it('the death of a former primary explains no hang of its successor', async () => {
  const texts = await expectRightAnswers({ ...scenarioOf(710_045), circumstance: 'restarted' });
  expect(texts).toContainEqual(expect.stringMatching(/^Critical: host-3 is missing/));
});

it('an outage that outlasts its lead stays one incident with one end', async () => {
  const texts = await expectRightAnswers({ ...scenarioOf(730_023), circumstance: 'twice' });
  expect(texts.filter((text) => text.startsWith('Resolved'))).toHaveLength(1);
});

it('a hang of 88 s ends with the first good probe of its victim', async () => {
  const texts = await expectRightAnswers({ ...scenarioOf(610_025), circumstance: 'restarted' });
  expect(texts.at(-1)).toMatch(/^Resolved: .*works again after 1 min/);
});

it('restarted probers that pass between two crashes do not end the outage', async () => {
  const texts = await expectRightAnswers({ ...clusterScenarioOf(711_001), circumstance: 'restarted' });
  const sinceCrash = texts.slice(texts.findIndex((text) => text.includes('shop/db')));
  expect(sinceCrash.filter((text) => /^Resolved: (shop works|.*until then: shop(,|$))/s.test(text))).toHaveLength(1);
});

it('a workload that dies during an upgrade has worked, and its stuck rollout is not the reason', async () => {
  const texts = await expectRightAnswers({ ...clusterScenarioOf(811_007), circumstance: 'restarted' });
  expect(texts[0]).toContain('shop/cart is down: its only pod is not ready: the readiness probe fails');
});

it('a server that recovers from its reboot does not take an outage from the server that people know', async () => {
  const texts = await expectRightAnswers({ ...scenarioOf(810_033), circumstance: 'restarted' });
  expect(texts.filter((text) => text.includes('no longer explains'))).toEqual([]);
});

it('a stopped database does not become the victim of a full disk while its node restarts', async () => {
  const texts = await expectRightAnswers({ ...scenarioOf(810_080), circumstance: 'restarted' });
  expect(texts.filter((text) => text.includes('not recovered with its cause'))).toEqual([]);
});

it('a webhook gets the end of a lead whose outage has moved to a silenced fault', async () => {
  expect(await expectRightAnswers({ ...scenarioOf(820_037), circumstance: 'early' })).not.toEqual([]);
});

it('the first policy is no lead for a check that has passed', async () => {
  const { messages } = await play({ ...scenarioOf(820_023), circumstance: 'early' });
  const chat = messages.map(({ text }) => text).join('\n');
  expect(chat).toContain('Critical: shop is down');
  expect(chat).not.toContain('a new policy was applied');
});

it('the crash of a promoted replica is not blamed on its long-dead primary', async () => {
  const texts = await expectRightAnswers({ ...scenarioOf(830_016), circumstance: 'twice' });
  expect(texts.at(-1)).toMatch(/^Critical: .*replica on host-2 was killed/);
});

it.each([
  ['calls no hung port without clients resolved', scenarioOf(910_020)],
  ['names no check as at risk that has outlived the fault', scenarioOf(910_036)],
  ['blames no optional service that the site has outlived', clusterScenarioOf(911_006)],
])('a restarted node %s', async (_, scenario) => {
  expect(await expectRightAnswers({ ...scenario, circumstance: 'restarted' })).not.toEqual([]);
});

it('a restarted node takes the old pass of a dead prober for no recovery', async () => {
  const { messages } = await play({ ...scenarioOf(910_009), circumstance: 'restarted' });
  const chat = messages.map(({ text }) => text).join('\n');
  expect(chat).toContain('Critical: shop is down');
  expect(chat).not.toContain('Began and ended');
});

it('the errors of a front end do not link its site to an optional service that the site has outlived', async () => {
  const { messages } = await play({ ...clusterScenarioOf(931_009), circumstance: 'twice' });
  const chat = messages.map(({ text }) => text).join('\n');
  expect(chat).toContain('shop is down, probably because shop/checkout');
  expect(chat).not.toContain('shop is down, probably because shop/ads');
});
