import type { Owner } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findDoubts } from './doubts.ts';
import { isOwnerSelected, labelKeysOf, ownerSelectorOf } from './owner-selector.ts';
import { readPolicy } from './policy.ts';
import { isSelected, type NodeSelector } from './selector.ts';

const owner: Owner = { namespace: 'shop-eu', workload: 'web', labels: { 'example.org/team': 'pay' } };
const machine = { name: 'node-1', labels: { zone: 'a', machine: 'node-1' } };

it.each<[NodeSelector, boolean]>([
  [{ namespace: ['blog', 'shop-*'] }, true],
  [{ namespace: ['shop'] }, false],
  [{ 'labels.example.org/team': ['pay'] }, true],
  [{ 'labels.org/team': ['pay'] }, false],
  [{ 'labels.constructor': ['*'] }, false],
  [{ namespace: ['*'], 'labels.tier': [''] }, true],
  [{ namespace: ['shop-eu'], zone: ['a'] }, true],
  [{ namespace: ['shop-eu'], zone: ['b'] }, false],
  [{ zone: ['a'] }, false],
])('the selector %j selects the owner: %s, and never selects more machines', (selector, isExpected) => {
  expect(isOwnerSelected(selector, owner, [machine])).toBe(isExpected);
  expect(isSelected(selector, machine)).toBe(Object.keys(selector).join() === 'zone');
});

it('the label of a silence selects owners only if all its parts do', () => {
  const selector = ownerSelectorOf('namespace=shop,labels.team=pay');
  expect(selector).toEqual({ namespace: ['shop'], 'labels.team': ['pay'] });
  expect(labelKeysOf([selector ?? {}])).toEqual(['team']);
  const others = [null, 'zone=a', 'namespace=', 'namespace=shop,zone=a', 'namespace=a,namespace=b'];
  expect(others.map(ownerSelectorOf)).toEqual(others.map(() => null));
});

it('a namespace under "on" raises no doubt, and a namespace beside "on" is an error that names the right form', async () => {
  const read = await readPolicy('routes: { chat: {}, shop: { on: { namespace: shop } }, blog: { namespace: blog } }');
  if (!read.ok) throw new Error(read.reason);
  expect(read.value.errors).toEqual([expect.stringMatching(/^route blog: "namespace" belongs under "on"/)]);
  expect(findDoubts(read.value, { nodes: [machine], receivers: ['chat', 'shop'] })).toEqual([]);
});
