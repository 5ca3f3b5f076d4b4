import { expect, it } from 'vitest';
import { instructionsFor } from './edit-instructions.ts';
import { muteSectionOf, type MuteScope, nameMute, proposeMute } from './mutes.ts';
import type { Finding } from './types.ts';

const nodes = [{ id: 'a1', name: 'db-1' }];
const narrow: MuteScope = { isOnAllMachines: false, isWholeKind: false, includesCritical: false };
const findingOf = (fields: Partial<Finding>): Finding =>
  ({ node: 'a1', name: 'db-1', severity: 'warning', evidence: {}, ...fields }) as Finding;
const disk = findingOf({ cause: 'filesystem-full', id: 'filesystem-full:/data' });

it('a mute is as narrow as its incident, and each choice widens one part of it', () => {
  const rule = ['filesystem-full:/data'];
  expect(proposeMute(disk, [], nodes, narrow)).toEqual({ rule, machine: 'db-1', severity: 'warning' });
  expect(proposeMute(disk, [], nodes, { ...narrow, isOnAllMachines: true })).toEqual({ rule, severity: 'warning' });
  expect(proposeMute(disk, [], nodes, { ...narrow, includesCritical: true })).toEqual({ rule, machine: 'db-1' });
  expect(proposeMute(disk, [], nodes, { ...narrow, isWholeKind: true }).rule).toEqual(['filesystem-full']);
});

it('the mute of a slow check does not cover its outage, and the mute of a workload follows its pods', () => {
  const slow = findingOf({ cause: 'check-slow', id: 'check:shop', node: '' });
  expect(proposeMute(slow, [], nodes, narrow)).toEqual({ rule: ['check-slow:shop'], severity: 'warning' });
  const loop = findingOf({ cause: 'container-crash-loop', id: 'x:y', evidence: { workload: 'shop/api' } });
  expect(proposeMute(loop, [], nodes, narrow)).toEqual({
    rule: ['container-crash-loop:shop/api'],
    severity: 'warning',
  });
});

it("a mute covers the service's own port, but neither another service nor a check", () => {
  const partOf = (cause: string, about: string, service: string): Finding =>
    findingOf({ cause, id: `${cause}:${about.split('/')[2]}`, about, evidence: { service } });
  const victims = [
    partOf('port-closed', 'port/a1/6379', 'redis'),
    partOf('port-stalled', 'port/a1/80', 'nginx'),
    partOf('check-down', 'check/a1/redis', 'redis'),
  ];
  const { rule } = proposeMute(partOf('unit-failed', 'unit/a1/redis.service', 'redis'), victims, nodes, narrow);
  expect(rule).toEqual(['unit-failed:redis.service', 'port-closed:6379']);
});

it('a stored policy keeps its section x-mutes', () => {
  expect([null, 'checks:\n', 'mutes:\n', 'x-mutes:\n'].map(muteSectionOf)).toEqual([
    'mutes',
    'mutes',
    'mutes',
    'x-mutes',
  ]);
});

it('the instructions keep a foreign name as text, in a shell and in Helm values', () => {
  const mute = nameMute({ rule: ["filesystem-full:/it's $(id)"], machine: 'db-1' }, [
    { name: 'filesystem-full-it-s-id-db-1' },
  ]);
  expect(instructionsFor({ action: 'mute', mute }, { origin: 'operator' }, 'mutes').text).toBe(
    `starling mute --rule 'filesystem-full:/it'\\''s $(id)' --machine db-1`,
  );
  expect(instructionsFor({ action: 'mute', mute }, { origin: 'helm' }, 'mutes').text.split('\n')).toEqual([
    'mutes:',
    '  filesystem-full-it-s-id-db-1-2:',
    `    rule: "filesystem-full:/it's $(id)"`,
    '    machine: "db-1"',
  ]);
});
