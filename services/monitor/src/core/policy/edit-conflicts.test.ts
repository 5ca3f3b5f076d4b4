import type { PolicyEdit, RuleSetting } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { conflictOf } from './edit-conflicts.ts';
import { validPolicy } from './policy.fixture.ts';
import { ruleSettingsOf } from './rule-settings.ts';

const name = 'filesystem-full';
const seen = ruleSettingsOf([]).find((rule) => rule.name === name) as RuleSetting;
const queue: RuleSetting = { name: 'queue', isBuiltIn: false, state: 'set', scope: '', metric: 'a', above: 1 };
const text = `
rules: { filesystem-full: { above: 0.8 }, queue: { metric: b, above: 1 } }
checks: { db: tcp://db:2 }
mutes: { loud: { rule: overloaded } }`;

it.each<[PolicyEdit, string | null]>([
  [{ action: 'set-rule', name, fields: { critical: 0.99 }, seen }, null],
  [{ action: 'set-rule', name, fields: { above: 0.8 }, seen }, null],
  [{ action: 'set-rule', name, fields: { above: 0.7 } }, null],
  [{ action: 'set-rule', name, fields: { above: 0.7 }, seen }, 'now has above 0.8, and you saw above 0.9'],
  [{ action: 'remove-rule', name, seen }, 'now has above 0.8'],
  [{ action: 'set-rule', name: 'queue', fields: { above: 2 }, seen: queue }, 'now has metric b, and you saw metric a'],
  [
    { action: 'set-rule', name: 'queue', fields: { metric: 'b', above: 2 }, seen: null },
    'queue with metric b, above 1',
  ],
  [{ action: 'set-rule', name: 'gone', fields: { above: 2 }, seen: queue }, 'has been removed'],
  [{ action: 'remove-check', name: 'db', seen: 'tcp://db:2' }, null],
  [{ action: 'remove-check', name: 'db', seen: 'tcp://db:1' }, 'db is now tcp://db:2, and you saw tcp://db:1'],
  [{ action: 'unmute', name: 'loud', seen: 'overloaded on db-1' }, 'loud is now overloaded everywhere'],
])('the edit %j has the conflict %j', async (edit, conflict) => {
  expect(conflictOf(await validPolicy(text), edit)).toEqual(conflict && expect.stringContaining(conflict));
});
