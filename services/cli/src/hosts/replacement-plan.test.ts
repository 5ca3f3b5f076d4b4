import type { Revocation } from '@starling/telemetry/kinds';
import { expect, it } from 'vitest';
import type { KeyedNode } from './members.ts';
import { describePlan, leftOutNamesOf, planReplacement, type TypedNames } from './replacement-plan.ts';

const issuedAt = '2026-06-01T00:00:00Z';
const laterMs = Date.parse(issuedAt) + 1;
const invitations = ['web-1', 'web-2'].map((name) => ({
  name,
  key: `${name}-key`,
  pageKey: null,
  issuedAt,
  expiresAt: '',
}));
const known = invitations.map(({ name }) => ({
  name,
  destination: undefined,
  hasPage: false,
  isSender: false,
  days: 1,
}));

function nodeOf(digit: string, name: string, key = `${name}-key`): KeyedNode {
  return { id: digit.repeat(64), name, key, state: 'alive' };
}

const [web1, web2, web3] = [nodeOf('1', 'web-1'), nodeOf('2', 'web-2'), nodeOf('3', 'web-3')];

function plan(nodes: KeyedNode[], typed: Partial<TypedNames> = {}, revoked: Revocation[] = []) {
  const result = planReplacement(
    known,
    invitations,
    { nodes, revoked },
    { hosts: undefined, without: undefined, ...typed },
  );
  return { ...result, hosts: result.hosts.map(({ name }) => name), text: describePlan(result, true) };
}

it('a running machine that the folder lacks is named, and is invited only if the operator types its name', () => {
  const { hosts, leftOut, text } = plan([web1, web2, web3]);
  expect([hosts, leftOut]).toEqual([['web-1', 'web-2'], [web3]]);
  expect(text).toMatch(/get no invitation.*\n {2}web-3: \w+ \(node 3{16}\)\n$/);
  expect(plan([web1, web2, web3], { hosts: 'web-3' })).toMatchObject({
    hosts: ['web-1', 'web-2', 'web-3'],
    leftOut: [],
  });
});

it('the key tells a renamed host from a stranger that has taken its name', () => {
  const stranger = nodeOf('4', 'web-2', 'other');
  const { leftOut, text } = plan([web1, stranger, nodeOf('2', 'db-1', 'web-2-key')]);
  expect(leftOut).toEqual([stranger]);
  expect(text).toContain('now called db-1');
});

it.each(['web-2-key', 'a later key'])(
  'a host that the network has expelled under %s is invited only by name',
  (key) => {
    const revoked = [{ name: 'web-2', node: web2.id, key, atMs: laterMs }];
    expect(plan([web1], {}, revoked).hosts).toEqual(['web-1']);
    expect(plan([web1], { hosts: 'web-2' }, revoked)).toMatchObject({
      hosts: ['web-1', 'web-2'],
      text: expect.stringMatching(
        /web-1: [^.]*\n {2}web-2: not in the network, .*web-2 was revoked: .* stays rejected/,
      ),
    });
    const returned = nodeOf('5', 'web-2', 'new');
    expect(plan([web1, returned], {}, revoked)).toMatchObject({ hosts: ['web-1'], leftOut: [returned] });
    expect(plan([web1, returned], { hosts: 'web-2' }, revoked)).toMatchObject({
      hosts: ['web-1', 'web-2'],
      text: expect.not.stringContaining('revoked'),
    });
  },
);

it('the revocation of a stranger that has taken the name of a host does not expel that host', () => {
  const revoked = [{ name: 'web-2', node: '4'.repeat(64), key: 'other', atMs: laterMs }];
  expect(plan([web1, web2], {}, revoked).hosts).toEqual(['web-1', 'web-2']);
});

it('a running machine that only the hosts know is named, also if another network has answered', () => {
  const namesUnder = (nodes: KeyedNode[], running: string[]) =>
    leftOutNamesOf(
      planReplacement(known, invitations, { nodes, revoked: [] }, { hosts: undefined, without: undefined }),
      running,
    );
  expect(namesUnder([nodeOf('9', 'demo-1')], ['web-1', 'web-3'])).toEqual(['demo-1', 'web-3']);
  expect(namesUnder([web1, nodeOf('2', 'db-1', 'web-2-key'), web3], ['db-1', 'web-3'])).toEqual(['web-3']);
});

it('a host that was invited again after a revocation of its name gets the new root', () => {
  const revoked = [{ name: 'web-2', node: null, key: 'old', atMs: laterMs - 2 }];
  expect(plan([web1, web2], {}, revoked).hosts).toEqual(['web-1', 'web-2']);
});

it('--without takes names and ids, dismisses their nodes, and rejects a name that nothing has', () => {
  const expected = { hosts: ['web-1'], dismissed: [web2, web3], leftOut: [] };
  expect(plan([web1, web2, web3], { without: 'web-2,33333333' })).toMatchObject(expected);
  expect(plan([web1, web2, web3], { without: '22222222 web-3' })).toMatchObject(expected);
  expect(() => plan([web1], { without: 'web-9' })).toThrow('no host and no node is called "web-9"');
});
