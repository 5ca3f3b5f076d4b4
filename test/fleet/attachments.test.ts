/** What the graph of the web UI learns about machines that no gateway can ask. */
import { expect, it } from 'vitest';
import { Fleet } from './rig/fleet.ts';
import { branch, publicHost } from './rig/places.ts';

it('a seed knows which machines are behind a router, and how many of their connections leave the branch', async () => {
  const seeds = ['vps-1', 'vps-2'].map((name) => publicHost(name, { zone: 'cloud' }));
  const fleet = await Fleet.start({ machines: [...seeds, ...branch('shop', 2)], warmUp: '3m' });
  const { nodes } = await fleet.api('getNetwork', { from: 'vps-1' });
  const attachment = { connections: 3, outsideConnections: 2, tcpConnections: 0 };
  expect(Object.fromEntries(nodes.map((node) => [node.name, node.attachment]))).toEqual({
    'vps-1': { ...attachment, isBehindRouter: false },
    'vps-2': { ...attachment, isBehindRouter: false },
    'shop-1': { ...attachment, isBehindRouter: true },
    'shop-2': { ...attachment, isBehindRouter: true },
  });
});
