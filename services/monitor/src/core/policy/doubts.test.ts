import type { NodeStatus } from '@starling/contract';
import { expect, it } from 'vitest';
import { finderViewOf } from '../findings/finder.ts';
import { findDoubts } from './doubts.ts';
import { DoubtWatcher } from './findings.ts';
import { validPolicy } from './policy.fixture.ts';

const nodes = [{ id: 'a', name: 'db-1', labels: { env: 'prod' } }] as unknown as NodeStatus[];
const network = { nodes, receivers: ['chat', 'pager'], rules: ['queue-long'] };
const nightly = 'from: 02:00, to: 04:00, timezone: UTC';
const checks = 'checks: { shop: https://shop.example, db: tcp://db-1.lan:5432 }\n';

it.each([
  ['routes: { pager: { severity: critical } }', []],
  ['routes: { pager: { severity: Critical } }', []],
  ['routes: { pagr: { severity: critical } }', [/no sender has a receiver of this name.*did you mean pager/]],
  ['routes: { pager: { check: shob } }', [/no check shob.*did you mean shop/]],
  ['routes: { pager: { on: { env: production } } }', [/^route pager: no node has env=production/]],
  ['routes: { pager: { class: absence }, chat: { class: service } }', [/nobody gets a critical incident/]],
  ['routes: { pager: { class: absence }, chat: { severity: critical } }', []],
  ['routes: { pager: { on: { env: prod } }, chat: { check: db } }', [/^check shop: .*reaches nobody/, /^routes:/]],
  [`windows: { w: { ${nightly}, rule: [io-presure, "check:shob"] } }`, [/io-presure/, /check:shob/]],
  [`windows: { w: { ${nightly}, rule: [queue-long, "check:shop", "filesystem-full:/data", missing] } }`, []],
  ['jobs: { backup: { needs: ["db-1:5432", "db-2:5432", "machine:nas"] } }', [/name=db-2/, /name=nas/]],
])('the section "%s" raises the doubts %s', async (section, doubts) => {
  const found = findDoubts(await validPolicy(checks + section), network);
  expect(found.map(({ text }) => text)).toEqual(doubts.map((doubt): unknown => expect.stringMatching(doubt)));
});

it('the severity of a check may begin with a capital letter', async () => {
  const { checks: read } = await validPolicy('checks: { shop: { url: https://shop.example, severity: Warning } }');
  expect(read).toMatchObject([{ severity: 'warning' }]);
});

it('a route may name the ninth receiver of a sender, which publishes only eight', async () => {
  const policy = await validPolicy('routes: { ninth: { severity: critical } }');
  expect(findDoubts(policy, { nodes, receivers: [...'abcdefgh'] })).toEqual([]);
});

it('without a network, only the names of the policy itself are compared', async () => {
  const policy = await validPolicy('routes: { pagr: { check: shop, on: { env: test } } }');
  expect(findDoubts(policy)).toEqual([{ text: 'route pagr: the policy has no check shop', losesAlerts: true }]);
});

it.each([
  ['routes: { pager: { on: { env: test } } }', false],
  ['rules: { cpu-busy: { above: 0.5, on: { env: test } } }', true],
])('a doubt about "%s" is a finding once it lasts, and a note: %s', async (text, isQuiet) => {
  const policy = await validPolicy(text);
  const view = finderViewOf({ asOf: { node: 'a', name: 'db-1', time: '' }, nodes });
  const watcher = new DoubtWatcher();
  expect(watcher.findings(policy, view, 0)).toEqual([]);
  expect(watcher.findings(policy, view, 60_000)).toMatchObject([{ text: expect.stringMatching(/env=test/), isQuiet }]);
  expect(watcher.findings(await validPolicy('{}'), view, 61_000)).toEqual([]);
});
