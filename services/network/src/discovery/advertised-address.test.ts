import { expect, it } from 'vitest';
import { AdvertisedAddress, type AdvertisedAddressOptions } from './advertised-address.ts';

/** @param routes the source address for each target */
function follow(routes: Record<string, string>, options: Partial<AdvertisedAddressOptions> = {}) {
  const changes: string[] = [];
  const address = new AdvertisedAddress({
    listen: { host: '::', port: 9_750 },
    prefersIpv6: false,
    seeds: () => ['127.0.1.1:9740', '[2001:db8::1]:9740', '192.0.2.1:9740'],
    peers: () => ['198.51.100.1:9740'],
    onChanged: (changed) => changes.push(changed),
    sourceAddressFor: async ({ host }) => (host === '127.0.1.1' ? '127.0.0.1' : (routes[host] ?? null)),
    ...options,
  });
  return { address, changes };
}

it('a host that boots without a network, and later moves, advertises each of its addresses once', async () => {
  const routes: Record<string, string> = {};
  const { address, changes } = follow(routes);
  for (const source of [null, '192.0.2.7', '192.0.2.7', null, '192.0.2.8']) {
    if (source === null) delete routes['192.0.2.1'];
    else routes['192.0.2.1'] = source;
    await Promise.all([address.refresh(), address.refresh()]);
  }
  expect(changes).toEqual(['192.0.2.7:9750', '192.0.2.8:9750']);
});

it.each<[string, Partial<AdvertisedAddressOptions>, string]>([
  ['IPv4 by default', {}, '192.0.2.7:9750'],
  ['IPv6 if a seed is written so', { prefersIpv6: true }, '[2001:db8::7]:9750'],
  ['IPv4 if it listens only there', { prefersIpv6: true, listen: { host: '0.0.0.0', port: 1 } }, '192.0.2.7:1'],
  ['its route to a peer if it is the only seed', { seeds: () => ['127.0.1.1:9740'] }, '198.51.100.7:9750'],
])('a host with several addresses advertises %s', async (_title, options, expected) => {
  const routes = { '192.0.2.1': '192.0.2.7', '2001:db8::1': '2001:db8::7', '198.51.100.1': '198.51.100.7' };
  const { address, changes } = follow(routes, options);
  await address.refresh();
  expect(changes).toEqual([expected]);
});
