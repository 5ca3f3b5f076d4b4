import { describe, expect, it } from 'vitest';
import type { NetworkLog } from '../log.ts';
import { LanIdentifier, lanIdOf } from './lan-id.ts';

const routes = `Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
eth0\t00000000\t0101A8C0\t0003\t0\t0\t0\t00000000\t0\t0\t0
eth0\t0001A8C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
`;

function idOf(router: string, { host = '192.168.1.11', advertised = '', tag = 1, resolver = '' } = {}) {
  const neighbours = `IP address       HW type     Flags       HW address            Mask     Device
192.168.1.30     0x1         0x2         3c:22:fb:00:00:30     *        eth0
192.168.1.1      0x1         0x2         ${router}     *        eth0
`;
  return lanIdOf(advertised || host, Uint8Array.of(tag), {
    routes,
    neighbours,
    resolver,
    interfaces: { eth0: [{ address: host, mac: '3c:22:fb:00:00:11' }] },
  });
}

it('the machines behind one router get one id, and another router or Starling network gives another id', () => {
  const id = idOf('74:ac:b9:12:34:56');
  expect(id).toHaveLength(8);
  expect(idOf('74:ac:b9:12:34:56', { host: '192.168.1.12' })).toEqual(id);
  expect(idOf('74:ac:b9:12:34:57')).not.toEqual(id);
  expect(idOf('74:ac:b9:12:34:56', { tag: 2 })).not.toEqual(id);
});

it.each([
  '00:00:00:00:00:00',
  '00:00:5e:00:01:01',
  '52:55:0a:00:02:02',
  '12:34:56:78:9a:bc',
  '42:01:0a:80:00:01',
  '00:1b:17:00:01:10',
  '00:10:db:ff:10:00',
  '5a:94:ef:e4:0c:dd',
  'd2:74:7f:6e:37:e3',
  '02:50:56:56:44:52',
])('the hardware address %s, which unrelated networks share, gives no id', (router) => expect(idOf(router)).toBeNull());

it('a container that advertises the address of its machine has no id', () => {
  expect(idOf('74:ac:b9:12:34:56', { advertised: '10.0.0.5' })).toBeNull();
});

describe('cloud machines', () => {
  const idIn = (domains: string, host: string, router = '12:34:56:78:9a:bc') =>
    idOf(router, { host, resolver: `nameserver 127.0.0.53\nsearch ${domains}\n` });

  it.each([
    ['AWS', 'eu-west-1.compute.internal', 'eu-west-1.compute.internal', 'ec2.internal'],
    [
      'Google Cloud',
      'us-east1-b.c.shop.internal. c.shop.internal. google.internal.',
      'us-east1-c.c.shop.internal c.shop.internal google.internal',
      'us-east1-b.c.test.internal c.test.internal google.internal',
    ],
    ['Azure', 'aaa.ax.internal.cloudapp.net', 'x.ts.net aaa.ax.internal.cloudapp.net', 'bbb.ax.internal.cloudapp.net'],
  ])('at %s get one id across subnets, and another id in another network', (_, first, second, stranger) => {
    const id = idIn(first, '10.0.1.5', '06:11:11:11:11:11');
    expect(id).toHaveLength(8);
    expect(idIn(second, '10.0.2.5', '0a:22:22:22:22:22')).toEqual(id);
    expect(idIn(stranger, '10.0.1.6')).not.toEqual(id);
    expect(idIn(first, '10.1.1.5')).not.toEqual(id);
  });

  it('are not confused with shops that get the search domain of a cloud', () => {
    const idBehind = (router: string) => idIn('ec2.internal', '192.168.1.11', router);
    expect(idBehind('74:ac:b9:12:34:56')).not.toEqual(idBehind('74:ac:b9:12:34:57'));
  });

  it.each(['shop.internal', 'fritz.box', 'starling.svc.cluster.local svc.cluster.local cluster.local ec2.internal'])(
    'are not recognised by the search domains %s',
    (domains) => expect(idIn(domains, '10.0.1.5')).toBeNull(),
  );
});

describe('a second interface', () => {
  const tunnel = '00:00:00:00:00:00';
  const ethernet = '86:00:00:12:34:56';
  const hexOf = (address: string) =>
    Buffer.from(address.split('.').map(Number).reverse()).toString('hex').toUpperCase();
  function idOn(mac: string, host: string, ranges: string[], uplink = '192.168.1.11') {
    const rows = ranges.map((range) => range.split('/').map(hexOf));
    return lanIdOf(host, Uint8Array.of(1), {
      routes: routes + rows.map(([to, mask]) => `side0\t${to}\t00000000\t0001\t0\t0\t0\t${mask}\t0\t0\t0\n`).join(''),
      neighbours: '',
      resolver: '',
      interfaces: { eth0: [{ address: uplink, mac: ethernet }], side0: [{ address: host, mac }] },
    });
  }

  it('that is a tunnel gives one id to the machines in its range', () => {
    const id = idOn(tunnel, '10.8.0.2', ['10.8.0.0/255.255.255.0']);
    expect(id).toHaveLength(8);
    expect(idOn(tunnel, '10.8.0.3', ['0.0.0.0/128.0.0.0', '10.8.0.0/255.255.255.0'])).toEqual(id);
    expect(idOn(tunnel, '10.9.0.2', ['10.9.0.0/255.255.255.0'])).not.toEqual(id);
  });

  it('of Tailscale gives one id, although the main table has no route', () => {
    expect(idOn(tunnel, '100.70.1.2', [])).toHaveLength(8);
    expect(idOn(tunnel, '100.70.1.2', [])).toEqual(idOn(tunnel, '100.101.3.4', []));
    expect(idOn(tunnel, '10.8.0.2', [])).toBeNull();
  });

  it('of a public machine gives one id to the widest range that the interface serves', () => {
    const idIn = (subnet: string) =>
      idOn(ethernet, `${subnet}.5`, [`${subnet}.0/255.255.255.0`, '10.0.0.0/255.255.0.0'], '203.0.113.7');
    expect(idIn('10.0.1')).toHaveLength(8);
    expect(idIn('10.0.1')).toEqual(idIn('10.0.2'));
  });

  it('in a shop gives no id, because other shops have the same range', () => {
    expect(idOn(ethernet, '192.168.2.5', ['192.168.2.0/255.255.255.0'])).toBeNull();
  });
});

it('a node that cannot read the tables of the kernel logs the reason once', () => {
  const entries: unknown[] = [];
  const log = { info: (fields: unknown) => entries.push(fields) } as unknown as NetworkLog;
  const identifier = new LanIdentifier(Uint8Array.of(1), log, () => ({ ok: false, reason: 'EACCES' }));
  const look = () => identifier.inputAfter({ direction: 'dialled', address: '203.0.113.1:9740' }, '10.0.0.5:9740');
  expect([look(), look()]).toEqual(Array(2).fill({ type: 'lan-identified', lanId: null }));
  expect(entries).toEqual([{ reason: 'EACCES' }]);
});
