import { expect, it } from 'vitest';
import { needsOfPolicy } from './policy.fixture.ts';

it("the fixture of the guide gives a feature the policy's checks, its own thresholds and the default rules", async () => {
  const { policy, rule } = await needsOfPolicy({ checks: { shop: 'http://host-1/' }, rules: { 'cpu-busy': false } });
  expect(policy()?.checks).toHaveLength(1);
  expect(rule('cpu-busy')).toBeUndefined();
  expect(rule('memory-used')).toBeDefined();
});
