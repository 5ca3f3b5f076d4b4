import { installations } from '@starling/contract';
import { expect, it } from 'vitest';
import { instructionsFor, type PolicyPlace } from './edit-instructions.ts';
import { monitorStepsFor } from './printed-commands.ts';

it('a name that a shell would interpret does not get into a command', () => {
  expect(monitorStepsFor('addMachine', 'host', { name: '$(id)' })[0]?.text).toBe(
    'starling invite NAME --ssh root@NAME',
  );
  expect(monitorStepsFor('changeReceivers', 'kubernetes', { helmRelease: 'a/--post-renderer=id' })[0]?.text).toMatch(
    /^helm upgrade RELEASE charts\/starling --namespace NAMESPACE /,
  );
});

it.each(installations)('on %s, no step with the address of a receiver names a sender', (installation) => {
  const steps = monitorStepsFor('changeReceivers', installation, { senders: ['nas', 'foreign.example'] });
  expect(JSON.stringify(steps)).not.toContain('foreign');
});

it('a command that enters a pod names the release, or is absent', () => {
  const [step] = monitorStepsFor('testReceivers', 'kubernetes', { release: { namespace: 'ops', name: 'eu-starling' } });
  expect(step?.text).toContain('--namespace ops exec service/eu-starling-api --container node --');
  expect(monitorStepsFor('signIn', 'kubernetes')).toEqual([]);
});

it.each([
  ['is a text', { text: 'checks:\n' }, /--reset-then-reuse-values --set-file 'policy=policy\.yaml'/],
  ['cannot be read', { error: 'line 2' }, /with all your values/],
  ['belongs to a parent chart', { helmRelease: undefined }, /with all your values/],
  ['has other labels for the rule', { rules: [{ name: 'queue', scope: 'on role=db' }] }, /with all your values/],
])('Helm is not told to merge an edit into a policy that %s', (_, particulars, lead) => {
  const place = { origin: 'helm', helmRelease: 'ops/watch', ...particulars } as PolicyPlace;
  expect(
    instructionsFor({ action: 'set-rule', name: 'queue', fields: { on: { zone: ['a'] } } }, place, 'mutes'),
  ).toEqual({
    lead: expect.stringMatching(lead),
    text: 'rules:\n  queue:\n    on: {"zone":["a"]}',
  });
});
