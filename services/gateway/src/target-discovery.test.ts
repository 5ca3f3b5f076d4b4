import { expect, it } from 'vitest';
import { TargetDiscovery } from './target-discovery.ts';

it('finds every node behind a host name, and keeps them while it cannot be resolved', async () => {
  let addresses: string[] | null = ['10.0.0.2', '10.0.0.1', 'fd00::1'];
  const names: Record<string, string> = { '10.0.0.1:9741': 'a', '10.0.0.2:9741': 'b', '[fd00::1]:9741': 'd' };
  const discovery = new TargetDiscovery({
    taken: ['d'],
    intervalMs: 0,
    resolve: async () => addresses ?? Promise.reject(new Error('SERVFAIL')),
    nameAt: async ({ host }) => names[host] ?? null,
  });
  const configured = [
    { name: 'c', url: new URL('https://c:9741') },
    { name: '*', url: new URL('https://nodes:9741') },
  ];
  const found = async () => (await discovery.expand(configured)).map(({ name, url }) => `${name} ${url.host}`);
  expect(await found()).toEqual(['a 10.0.0.1:9741', 'b 10.0.0.2:9741', 'c c:9741']);
  addresses = null;
  expect(await found()).toHaveLength(3);
  addresses = ['10.0.0.2'];
  expect(await found()).toEqual(['b 10.0.0.2:9741', 'c c:9741']);
});
