import { apiRoutes } from '@starling/contract';
import { expect, it } from 'vitest';
import { useGatewayRig } from '../../../test/support/gateway-rig.ts';

const rig = useGatewayRig({ scope: 'write', token: () => 'a-token-of-this-test' });
const options = { method: 'POST', headers: { authorization: 'Bearer a-token-of-this-test', 'idempotency-key': 'key' } };

it.each([422, 507])('the key of a write reaches the node, and the status %i reaches the client', async (status) => {
  rig.node.status = status;
  const answer = await rig.request(`${apiRoutes.addSignOut.path}?session=a&target=here`, options);
  expect([answer.status, rig.node.idempotencyKeys]).toEqual([status, ['"key"']]);
  expect(answer.text).toContain('words of the node');
});
