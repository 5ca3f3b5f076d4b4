import { expect, it } from 'vitest';
import { lanIdOf } from './lan-id.js';

const routes = `Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
eth0\t00000000\t0101A8C0\t0003\t0\t0\t0\t00000000\t0\t0\t0
eth0\t0001A8C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
`;

function idOf(router: string, { host = '192.168.1.11', advertised = '', tag = 1 } = {}) {
  const neighbours = `IP address       HW type     Flags       HW address            Mask     Device
192.168.1.30     0x1         0x2         3c:22:fb:00:00:30     *        eth0
192.168.1.1      0x1         0x2         ${router}     *        eth0
`;
  return lanIdOf(advertised || host, Uint8Array.of(tag), {
    routes,
    neighbours,
    interfaces: { eth0: [{ address: host }] },
  });
}

it('the machines behind one router get one id, and another router or Starling network gives another id', () => {
  const id = idOf('74:ac:b9:12:34:56');
  expect(id).toHaveLength(8);
  expect(idOf('74:ac:b9:12:34:56', { host: '192.168.1.12' })).toEqual(id);
  expect(idOf('74:ac:b9:12:34:57')).not.toEqual(id);
  expect(idOf('74:ac:b9:12:34:56', { tag: 2 })).not.toEqual(id);
});

it.each(['00:00:00:00:00:00', '00:00:5e:00:01:01', '52:55:0a:00:02:02'])(
  'the hardware address %s, which unrelated networks share, gives no id',
  (router) => expect(idOf(router)).toBeNull(),
);

it('a container that advertises the address of its machine has no id', () => {
  expect(idOf('74:ac:b9:12:34:56', { advertised: '10.0.0.5' })).toBeNull();
});
