import { apiRoutes, paths, sessionSecretHeader } from '@starling/contract';
import { expect, it, onTestFinished, vi } from 'vitest';
import { useGatewayRig } from '../../../test/support/gateway-rig.ts';
import { sessionCookie, sessionSecret } from './token.ts';

const token = 'correct-horse-battery-staple';
const rig = useGatewayRig({ scope: 'all', token: () => token });

/** Lets virtual time pass between a request for the path and the node's answer. */
function delayAnswer(path: string, delayMs: number): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  rig.node.onRequest = (requested) => {
    if (requested.startsWith(path)) vi.advanceTimersByTime(delayMs);
  };
}

it.each([
  [6_500, 200],
  [7_500, 502],
])('a request that the node answers after %i ms gets the status %i', async (delayMs, status) => {
  delayAnswer(paths.nodes, delayMs);
  const headers = { authorization: `Bearer ${token}` };
  expect((await rig.request(`${paths.nodes}?target=here`, { headers })).status).toBe(status);
});

it('a sign-out counts as stored if the node has waited 8 s for its disk', async () => {
  delayAnswer(`${apiRoutes.addSignOut.path}?`, 8_000);
  const headers = {
    cookie: sessionCookie(token, Date.now() + 3_600_000, 'a1'),
    [sessionSecretHeader]: sessionSecret(token, 'a1'),
  };
  const { text } = await rig.request(paths.session, { method: 'DELETE', headers });
  expect(JSON.parse(text)).toEqual({ tokenScope: 'all', isSignedIn: false });
});
