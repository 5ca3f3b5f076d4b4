import { expect, it } from 'vitest';
import { gatewayLimits } from '../../../gateway/src/gateway-limits.ts';
import { maxMembers } from './local-cluster.ts';
import { maxInitialNodes } from './run-cluster.ts';

it('limits the number of nodes to the targets that a gateway may have', () => {
  expect(maxInitialNodes).toBeLessThanOrEqual(maxMembers);
  expect(maxMembers).toBeLessThanOrEqual(gatewayLimits.maxTargets);
});
