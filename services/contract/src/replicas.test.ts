import { expect, it } from 'vitest';
import { countMembers, nounOfMembers } from './replicas.ts';

const host = { labels: {} };
const podOn = (machine: string) => ({ labels: { 'starling.replica': 'true', machine } });
const program = { labels: { 'starling.replica': 'true', 'starling.mode': 'library' } };

it.each([
  ['0 machines', 'machine', []],
  ['2 machines', 'machine', [host, host]],
  ['3 pods on 2 machines', 'pod', [podOn('a'), podOn('a'), podOn('b')]],
  ['2 programs', 'program', [program, { labels: { 'starling.mode': 'library' } }]],
  ['1 machine, 1 pod and 1 program', 'member', [program, podOn('a'), host]],
  ['1 machine and 1 pod', 'member', [host, podOn('a')]],
])('the members are counted as "%s", and each is a %s', (count, noun, members) => {
  expect([countMembers(members), nounOfMembers(members)]).toEqual([count, noun]);
});
