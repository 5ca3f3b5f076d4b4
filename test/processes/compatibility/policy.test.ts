/** Policies of the releases keep working, and `starling apply` knows which newer items 0.2.0 cannot read. */
import { muteSectionFor } from '@starling/contract';
import * as today from '@starling/features/policy';
import { describe, expect, it } from 'vitest';
import { importReleased } from './released-build.js';
import { currentVersion, isRunning, lastRelease, type Release, skipReason } from './releases.js';

type Reader = Pick<typeof today, 'readPolicy' | 'policySchema'>;

const runningOf = (...releases: Release[]): Release[] => releases.filter(isRunning);
const reason = skipReason(...runningOf('0.2.0', '0.4.0', '0.7.0', lastRelease));

async function isValidFor({ readPolicy }: Reader, policy: object): Promise<boolean> {
  const read = await readPolicy(JSON.stringify(policy));
  return read.ok && read.value.errors.length === 0;
}

/** Returns one policy for each default rule, which switches the rule off. */
function policiesAboutRules({ policySchema }: Reader): object[] {
  const { properties } = policySchema() as { properties: { rules: { properties: object } } };
  return Object.keys(properties.rules.properties).map((name) => ({ rules: { [name]: false } }));
}

describe.skipIf(reason !== '')(`the policy reader of a release${reason}`, () => {
  it.each(runningOf('0.2.0', '0.7.0', lastRelease))('%s has no default rule that today lacks', async (release) => {
    for (const policy of policiesAboutRules(await importReleased<Reader>(release, 'policy')))
      expect(await isValidFor(today, policy), JSON.stringify(policy)).toBe(true);
  });

  it.each(runningOf('0.2.0'))('%s rejects exactly the items of which starling apply warns', async (release) => {
    const released = await importReleased<Reader>(release, 'policy');
    const on = { zone: 'a' };
    const check = { url: 'http://a', status: 200, contains: 'a', redirects: true, timeout: '1s', every: '1m', on };
    const rule = { metric: 'a', measure: 'mean', above: 1, critical: 2, over: '1m', keep: '1m', optional: true, on };
    const policies = [
      { $schema: 'a', history: ['a'], checks: { a: { ...check, each: true, machine: 'a' }, b: 'tcp://b:1' } },
      { rules: { a: [{ ...rule, where: on, except: on, text: 'a', enabled: true }], b: { metric: 'b', below: 1 } } },
      { 'x-shared': {} },
      { checks: { a: { url: 'http://a', needs: 'b' }, b: 'http://b' } },
      ...policiesAboutRules(today),
    ];
    for (const policy of policies) {
      const text = JSON.stringify(policy);
      const newItems = await today.findItemsAfterRelease(text);
      expect([await isValidFor(today, policy), await isValidFor(released, policy)], text).toEqual([
        true,
        newItems.length === 0,
      ]);
    }
  });

  it.each(runningOf('0.4.0', '0.7.0', lastRelease))(
    '%s reads a mute that was added for its network',
    async (release) => {
      const before = await today.readPolicy('checks:\n  shop: http://shop\n');
      const mute = { name: 'busy', rule: ['overloaded'] };
      const after = before.ok
        ? await today.addMute(before.value, mute, muteSectionFor([release, currentVersion]))
        : before;
      expect(after).toMatchObject({ value: { mutes: [mute] } });
      const released = await importReleased<Reader>(release, 'policy');
      expect(await released.readPolicy(after.ok ? after.value.text : '')).toMatchObject({
        value: { errors: [], checks: [{ name: 'shop' }] },
      });
    },
  );
});
