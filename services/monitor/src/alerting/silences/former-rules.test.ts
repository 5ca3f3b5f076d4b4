import { expect, it } from 'vitest';
import { findingOf } from '../../../../../test/support/findings.ts';
import { attachSilences } from './findings.ts';
import { withCurrentRules } from './former-rules.ts';

const nodes = ['web-1', 'web-2'].map((id) => ({ id, name: id, labels: {} }));

it.each([
  ['check:web-1:443', null, 'check-down', ['web-1']],
  ['check-down:web-1:443', 'web-1', 'check-down', ['web-1']],
  ['check-down:web-1:443', null, 'check-changed', ['web-1']],
  ['check-down', null, 'check-changed', ['web-1', 'web-2']],
  ['check:web-1:443', 'web-2', 'check-down', []],
  ['check:web-1:80', null, 'check-down', []],
  ['check-slow:web-1:443', null, 'check-down', []],
  ['check-changed', null, 'check-down', []],
] as const)('the rule %s for the machine %s silences %s on %j', (rule, node, cause, expected) => {
  const findings = nodes.map(({ id }) => ({
    ...findingOf(id, cause),
    id: 'check:shop.example',
    evidence: { check: 'shop.example', formerNames: `${id}:443` },
  }));
  const silence = { id: '1', node, label: null, rule, reason: '', by: '', since: '', until: '' };
  const attached = attachSilences(findings, withCurrentRules([silence], findings), nodes);
  expect(attached.flatMap((finding) => (finding.silence === undefined ? [] : finding.node))).toEqual(expected);
});
