/** The sockets of the callers show the address of a pod, as they do where Cilium replaces kube-proxy. */
import { expect, it } from 'vitest';
import { MadeUpCluster } from './rig/cluster.ts';

it('the edge to a pod with two Services leads to its workload, whose crash is then the cause', async () => {
  const cluster = await MadeUpCluster.start({ warmUp: '190s' }, (prepared) => {
    prepared.deploy('shop/cart', 1, { calls: ['shop/pg-rw'], probesServers: true });
    prepared.deploy('shop/pg', 1, { calls: [], recreates: true, firstMachine: 1 });
    prepared.network.aliases.set('shop/pg-rw', 'shop/pg').set('shop/pg-r', 'shop/pg');
    prepared.network.siblings.set('shop/pg-rw', ['shop/pg-r']);
  });
  const { fleet } = cluster;
  const { edges } = await fleet.api('getGraph');
  expect(edges.map(({ from, to }) => `${from} -> ${to}`)).toEqual(
    expect.arrayContaining([
      'workload//shop/cart -> service//shop/pg-r or pg-rw',
      'service//shop/pg-r or pg-rw -> workload//shop/pg',
    ]),
  );
  cluster.replacePods('shop/pg', 'crash');
  await fleet.run('3m');
  expect(fleet.takeTexts(), fleet.describe()).toEqual([
    expect.stringMatching(/^[\w ,:]+: shop\/pg is down: .*the containers crash.*shop\/cart/s),
  ]);
});
