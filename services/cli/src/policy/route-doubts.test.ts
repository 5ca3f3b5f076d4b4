import { readPolicy } from '@starling/features/policy';
import { expect, it } from 'vitest';
import { doubtsAboutRoutes } from './route-doubts.js';

const receivers = ['chat', 'pager'].map((name) => ({ name, senders: ['web-1'], routes: [], incidents: [] }));

it.each([
  ['pager: { severity: critical }', []],
  ['pagr: { severity: critical }', [/no sender has a receiver of this name.*did you mean pager/]],
  ['pager: { check: shop }', [/the policy has no check shop/]],
  ['pager: { class: absence }, chat: { class: service }', [/nobody gets a critical incident/]],
  ['pager: { class: absence }, chat: { severity: critical }', []],
])('the routes { %s } raise the doubts %s', async (routes, doubts) => {
  const policy = await readPolicy(`routes: { ${routes} }`);
  const expected = doubts.map((doubt): unknown => expect.stringMatching(doubt));
  expect(policy.ok && doubtsAboutRoutes(policy.value, { receivers })).toEqual(expected);
});
