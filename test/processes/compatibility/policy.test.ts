/** Policies of the last release keep working, and the last release reads what today's commands add to a policy. */
import * as today from '@starling/monitor/policy';
import { describe, expect, it } from 'vitest';
import { importReleased } from './released-build.ts';
import { lastRelease, skipReason } from './releases.ts';

type Reader = Pick<typeof today, 'readPolicy' | 'policySchema'>;

async function isValidFor({ readPolicy }: Reader, policy: object): Promise<boolean> {
  const read = await readPolicy(JSON.stringify(policy));
  return read.ok && read.value.errors.length === 0;
}

/** Returns one policy for each default rule, which switches the rule off. */
function policiesAboutRules({ policySchema }: Reader): object[] {
  const { properties } = policySchema() as { properties: { rules: { properties: object } } };
  return Object.keys(properties.rules.properties).map((name) => ({ rules: { [name]: false } }));
}

describe.skipIf(skipReason !== '')(`the policy reader of ${lastRelease}${skipReason}`, () => {
  it('has no default rule that today lacks', async () => {
    for (const policy of policiesAboutRules(await importReleased<Reader>('policy')))
      expect(await isValidFor(today, policy), JSON.stringify(policy)).toBe(true);
  });

  it("reads a mute that today's code has added", async () => {
    const before = await today.readPolicy('checks:\n  shop: http://shop\n');
    const mute = { name: 'busy', rule: ['overloaded'] };
    const after = before.ok ? await today.addMute(before.value, mute, 'mutes') : before;
    const released = await importReleased<Reader>('policy');
    expect(await released.readPolicy(after.ok ? after.value.text : '')).toMatchObject({
      value: { errors: [], checks: [{ name: 'shop' }], mutes: [mute] },
    });
  });
});
