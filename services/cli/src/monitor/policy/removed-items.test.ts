import { readPolicy } from '@starling/monitor/policy';
import { expect, it } from 'vitest';
import { describeRemovedItems } from './removed-items.ts';

const inForce = 'checks:\n  shop: http://shop\n  blog: http://blog\n';

it.each([
  [inForce, 'checks:\n  shop: http://new-shop\n', expect.stringMatching(/^This file removes the check blog\./)],
  [inForce, '{}', expect.stringMatching(/^This file removes the checks shop and blog\./)],
  [inForce, `${inForce}  wiki: http://wiki\n`, null],
  [
    `${inForce}mutes:\n  busy: { rule: overloaded }\n`,
    'checks:\n  shop: http://shop\n',
    expect.stringMatching(/^This file removes the check blog, and the mute busy\./),
  ],
  [null, '{}', null],
])('after the policy %j, the file %j names the checks and mutes that it removes', async (before, text, expected) => {
  const policy = await readPolicy(text);
  expect(policy.ok && (await describeRemovedItems(before, policy.value))).toEqual(expected);
});
