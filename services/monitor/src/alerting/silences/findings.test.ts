import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { attachSilences } from './findings.ts';

const at = (second: number) => new Date(second * 1_000).toISOString();
const port = findingOf('db', 'port-closed:5432', { since: at(100) });
const nodes = [{ id: 'db', name: 'db', labels: {} }];

it.each([
  ['covers a check that failed together with the cause', 'check-down', 120, 0, 'certain', true],
  ['does not cover a check that failed later', 'check-down', 140, 0, 'certain', false],
  ['does not cover a check that failed well before the cause', 'check-down', 60, 0, 'certain', false],
  ['covers a check that was down when the silence began', 'check-down', 140, 200, 'certain', true],
  ['does not cover a check that only fails at times', 'check-unreliable', 100, 0, 'certain', false],
  ['covers a later victim that is no harm', 'port-closed', 500, 0, 'certain', true],
  ['does not cover a victim behind a guess', 'port-closed', 100, 200, 'possible', false],
] as const)('the silence of a cause %s', (_, kind, victimSecond, silenceSecond, certainty, isSilenced) => {
  const victim = { ...findingOf('web', kind, { since: at(victimSecond) }), causeKey: port.key, certainty };
  const silence = { id: '1', node: 'db', label: null, rule: null, reason: '', by: '' };
  const findings = attachSilences([port, victim], [{ ...silence, since: at(silenceSecond), until: at(900) }], nodes);
  expect(findings.map((finding) => finding.silence !== undefined)).toEqual([true, isSilenced]);
});

it('a fault of several machines is silenced by a silence for each, and a cut by a silence for its isolated node', () => {
  const machines = ['a', 'b'].map((id) => ({ id, name: id, labels: {} }));
  const silenceOf = (node: string) => ({
    id: node,
    node,
    label: null,
    rule: null,
    reason: '',
    by: '',
    since: at(0),
    until: at(900),
  });
  const common = { ...port, subject: { type: 'network' as const, nodes: ['a', 'b'] } };
  const cut = { ...port, subject: { type: 'zone' as const, nodes: ['b'] }, evidence: { isolatedNode: 'a' } };
  const silenced = (...names: string[]) =>
    attachSilences([common, cut], names.map(silenceOf), machines).map(({ silence }) => silence !== undefined);
  expect([silenced('a'), silenced('a', 'b')]).toEqual([
    [false, true],
    [true, true],
  ]);
});

it.each([
  ['certain', true],
  ['probable', false],
] as const)(
  'the silence of a failed check passes over a %s link to the check above it: %s',
  (certainty, isSilenced) => {
    const backend = findingOf('db', 'check-down', { since: at(100) });
    const shop = { ...findingOf('web', 'check-down', { since: at(100) }), causeKey: backend.key, certainty };
    const silence = { id: '1', node: 'db', label: null, rule: null, reason: '', by: '', since: at(0), until: at(900) };
    expect(attachSilences([backend, shop], [silence], nodes)[1]?.silence !== undefined).toBe(isSilenced);
  },
);

it('the silence of a namespace covers neither a victim in another namespace, nor a finding of several namespaces', () => {
  const owned = (id: string, ...namespaces: string[]) => ({
    ...findingOf('db', id, { since: at(100) }),
    owners: namespaces.map((namespace) => ({ namespace })),
  });
  const cause = owned('workload-down:db', 'data');
  const asVictim = { causeKey: cause.key, certainty: 'certain' } as const;
  const findings = [
    cause,
    { ...owned('check-down:own', 'data'), ...asVictim },
    { ...owned('check-down:other', 'shop'), ...asVictim },
    owned('controller-unreachable', 'data', 'shop'),
    port,
  ];
  const silence = {
    id: '1',
    node: null,
    label: 'namespace=data',
    rule: null,
    reason: '',
    by: '',
    since: at(0),
    until: at(900),
  };
  const silenced = attachSilences(findings, [silence], nodes).map((finding) => finding.silence !== undefined);
  expect(silenced).toEqual([true, true, false, false, false]);
});
