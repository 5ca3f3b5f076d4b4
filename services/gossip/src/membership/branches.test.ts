import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  descriptorRecord,
  sampleOf,
  sampleRecord,
  type ToyKey,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import { kinds } from '../format/bundle.ts';
import { encodeCapabilities } from '../format/capabilities.ts';
import { limits } from '../limits.ts';
import { isPublicAddress } from './address-scope.ts';

const keys = Array.from({ length: 240 }, (_, i) => toyKey(21, i + 1));
const prefixOf = (key: ToyKey): Uint8Array => Uint8Array.from(key.publicKey.subarray(0, 8));
const sentTo = (rig: CoreRig, connection: number, type: 'join' | 'branch') =>
  rig.messagesTo(connection).filter((message) => message.type === type);

function introduceItself(rig: CoreRig, connection: number, key: ToyKey, names: string[], zone?: string): void {
  const capabilities = { kind: kinds.capabilities, payload: encodeCapabilities({ kinds: [], names }) };
  const descriptor = descriptorRecord(undefined, zone === undefined ? {} : { zone });
  const records = [credentialRecord(key), descriptor, sampleRecord(), capabilities];
  rig.push(connection, [bundleOf(key, { sequence: 1, atMs: rig.nowMs, records })]);
}

describe('a seed', () => {
  function createSeed() {
    const rig = new CoreRig({ advertise: '198.51.100.1:9740' });
    let count = 0;
    const connect = (source: string, zone?: string): number => {
      const key = keys[count++]!;
      const connection = rig.connect(key, 'accepted', { address: `${source}:${20_000 + count}` });
      introduceItself(rig, connection, key, [], zone);
      return connection;
    };
    const announce = (connection: number, address = '192.168.1.5:9740', lanId: number[] = []): number => {
      rig.receive(connection, { type: 'branch', role: 'dependent', address, lanId: Uint8Array.from(lanId) });
      return connection;
    };
    return { rig, connect, announce };
  }

  it('introduces a host for its own join once the host has sent its role, and never for a relayed join', () => {
    const { rig, connect, announce } = createSeed();
    const neighbour = announce(connect('203.0.113.1'));
    const asker = connect('203.0.113.1');
    const join = { type: 'join', steps: 3, address: '192.168.1.6:9740' } as const;
    rig.receive(asker, join);
    expect(sentTo(rig, neighbour, 'join')).toEqual([]);
    announce(asker, join.address);
    rig.clear();
    rig.receive(asker, join);
    // A relayed join may carry the address of a host behind any router.
    rig.receive(asker, { ...join, steps: 2, address: '192.168.1.7:9740' });
    expect(sentTo(rig, neighbour, 'join')).toEqual([{ ...join, steps: 0, dialler: prefixOf(keys[0]!) }]);
    expect(rig.dialled).toEqual([]);
  });

  it('introduces two subnets behind one public address only if their hosts share a zone', () => {
    const { rig, connect, announce } = createSeed();
    const office = announce(connect('203.0.113.1', 'office'), '10.0.1.5:9740', [1]);
    const stranger = announce(connect('203.0.113.1', 'shop'), '10.0.2.5:9740', [2]);
    announce(connect('203.0.113.1', 'office'), '10.0.3.5:9740', [3]);
    expect(sentTo(rig, office, 'join')).toEqual([
      { type: 'join', steps: 0, address: '10.0.3.5:9740', dialler: prefixOf(keys[0]!) },
    ]);
    expect(sentTo(rig, stranger, 'join')).toEqual([]);
  });

  it('passes the address of a host that keeps asking to the same few neighbours, within the quota of joins', () => {
    const { rig, connect, announce } = createSeed();
    const [asker, ...others] = Array.from({ length: 12 }, () => announce(connect('203.0.113.1')));
    rig.clear();
    for (let i = 0; i < 100; i++) announce(asker!, `192.168.1.${i}:9740`);
    const counts = others.map((other) => sentTo(rig, other, 'join').length).filter((count) => count > 0);
    expect(counts).toHaveLength(limits.introducedNeighbours);
    expect(counts.reduce((a, b) => a + b)).toBeLessThanOrEqual(limits.maxJoinsPerMinute);
  });

  it.each(['169.254.169.254:80', '127.0.0.1:22', '192.0.2.7:9740', 'example.org:80'])(
    'has no neighbour dial %s',
    (address) => {
      const { rig, connect, announce } = createSeed();
      const neighbour = announce(connect('203.0.113.1'));
      announce(connect('203.0.113.1'), address);
      expect(sentTo(rig, neighbour, 'join')).toEqual([]);
    },
  );

  it('sheds the newest peers of the most crowded source above the limit, and then the newest of all', () => {
    const { rig, connect, announce } = createSeed();
    const add = (source: string): number => {
      rig.nowMs += 1;
      return announce(connect(source));
    };
    const crowd = Array.from({ length: 3 }, () => add('192.0.2.1'));
    const singles = Array.from({ length: limits.maxDependentPeers }, (_, i) => add(`203.0.113.${i}`));
    rig.advance(2 * limits.crowdedMinAgeMs);
    expect(new Set(rig.closed.map(({ connection }) => connection))).toEqual(
      new Set([...crowd.slice(1), singles.at(-1)]),
    );
  });

  it('stores no address of a peer behind a router, and never dials that peer', () => {
    const { rig, connect, announce } = createSeed();
    const connection = announce(connect('203.0.113.1'));
    expect(rig.engine.rememberedPeers()).toEqual([]);
    rig.feed({ type: 'connection-closed', connection, reason: 'no answer', cause: 'lost' });
    rig.advance(2 * limits.extraDialIntervalMs);
    expect(rig.dialled).toEqual([]);
  });

  it('asks the other seed for the records of a lost peer, and none of its many branches', () => {
    const { rig, connect, announce } = createSeed();
    const [lost, otherSeed] = [connect('198.51.100.2'), connect('198.51.100.3')];
    const hosts = Array.from({ length: 12 }, (_, i) => announce(connect(`203.0.113.${i}`)));
    rig.clear();
    rig.feed({ type: 'connection-closed', connection: lost, reason: 'no answer', cause: 'lost' });
    const isGrafted = (connection: number) => rig.messagesTo(connection).some(({ type }) => type === 'graft');
    expect([otherSeed, ...hosts].filter(isGrafted)).toEqual([otherSeed]);
  });

  it('dials another seed, however many peers depend on it', () => {
    const { rig, connect, announce } = createSeed();
    for (let i = 0; i < 12; i++) announce(connect(`203.0.113.${i}`));
    rig.feed({ type: 'discovered', addresses: ['198.51.100.2:9740'] });
    expect(rig.dialled).toEqual(['198.51.100.2:9740']);
  });
});

describe('a host behind a router', () => {
  const seedAddress = '198.51.100.1:9740';
  function createHost(names = ['skips-unknown']) {
    const rig = new CoreRig({ advertise: '192.168.1.5:9740' });
    rig.feed({ type: 'sampled', values: [1] });
    rig.feed({ type: 'discovered', addresses: [seedAddress] });
    const seed = rig.connect(keys[0]!, 'dialled', { address: seedAddress });
    introduceItself(rig, seed, keys[0]!, names);
    rig.clear();
    return { rig, seed };
  }

  it('tells its seed once that it depends on the connection, and again when it has identified its router', () => {
    const { rig, seed } = createHost();
    rig.advance(2_000);
    rig.feed({ type: 'lan-identified', lanId: Uint8Array.of(7) });
    rig.advance(2_000);
    const message = { type: 'branch', role: 'dependent', address: '192.168.1.5:9740' };
    expect(sentTo(rig, seed, 'branch')).toEqual([
      { ...message, lanId: Uint8Array.of() },
      { ...message, lanId: Uint8Array.of(7) },
    ]);
  });

  it('pushes the records of a neighbour to its remaining seed after it has lost the other seed', () => {
    const { rig, seed } = createHost();
    const lostSeed = rig.connect(keys[1]!, 'dialled', { address: '198.51.100.2:9740' });
    const neighbour = rig.connect(keys[2]!, 'accepted', { address: '192.168.1.6:9740' });
    introduceItself(rig, neighbour, keys[2]!, []);
    rig.advance(1_000);
    rig.receive(seed, { type: 'prune', prefixes: [prefixOf(keys[2]!)] });
    rig.feed({ type: 'connection-closed', connection: lostSeed, reason: 'leaving' });
    rig.clear();
    rig.push(neighbour, [sampleOf(keys[2]!, 2, rig.nowMs)]);
    rig.advance(limits.batchMs);
    expect(rig.messagesTo(seed).filter(({ type }) => type === 'push')).toHaveLength(1);
  });

  it('dials its seed again although two other public members are connected', () => {
    const { rig, seed } = createHost();
    for (const i of [1, 2]) rig.connect(keys[i]!, 'dialled', { address: `203.0.113.${i}:9740` });
    rig.feed({ type: 'connection-closed', connection: seed, reason: 'no answer', cause: 'lost' });
    rig.advance(2 * limits.dialBackoffMs);
    expect(rig.dialled).toEqual([seedAddress]);
  });

  it('sends no role to a seed whose capabilities have not arrived', () => {
    const { rig, seed } = createHost([]);
    rig.advance(2_000);
    expect(sentTo(rig, seed, 'branch')).toEqual([]);
  });

  it('dials what its seed introduces, and of the walks from outside only those of its own range', () => {
    const { rig, seed } = createHost();
    for (const address of ['192.168.2.6:9740', '192.168.1.6:9740'])
      rig.receive(seed, { type: 'join', steps: 2, address });
    rig.receive(seed, { type: 'join', steps: 0, address: '10.0.0.6:9740', dialler: prefixOf(rig.key) });
    expect(rig.dialled).toEqual(['192.168.1.6:9740', '10.0.0.6:9740']);
  });

  it('stays dependent if a member dials it through the mapping that a failed dial has opened', () => {
    const { rig, seed } = createHost();
    const address = '203.0.113.1:9740';
    rig.receive(seed, { type: 'join', steps: 0, address });
    rig.feed({ type: 'dial-failed', address, reason: 'no answer' });
    rig.connect(keys[1]!, 'accepted', { address });
    rig.advance(2_000);
    expect(sentTo(rig, seed, 'branch').at(-1)).toMatchObject({ role: 'dependent' });
  });

  it.each(['a join', 'an earlier run'])(
    'needs the dials of two members if %s may have left a mapping open',
    (cause) => {
      const { rig, seed } = createHost();
      const address = '203.0.113.1:9740';
      if (cause === 'a join') {
        rig.receive(seed, { type: 'join', steps: 0, address });
        rig.feed({ type: 'dial-failed', address, reason: 'no answer' });
        rig.advance(limits.routerMappingMs);
      } else rig.feed({ type: 'peers-restored', peers: [{ address, nodeId: keys[1]!.id }] });
      const isBehindRouterAfterDial = (key: ToyKey, source: string) => {
        rig.connect(key, 'accepted', { address: source });
        return rig.engine.statistics().isBehindRouter;
      };
      expect(isBehindRouterAfterDial(keys[1]!, address)).toBe(true);
      expect(isBehindRouterAfterDial(keys[1]!, address)).toBe(true);
      expect(isBehindRouterAfterDial(keys[2]!, '203.0.113.2:9740')).toBe(false);
    },
  );

  it.each([
    ['stays dependent if its former seed dials it through the open mapping', keys[0]!, seedAddress, 'dependent'],
    ['knows that it is reachable once a stranger dials it', keys[1]!, '203.0.113.1:9740', 'reachable'],
  ])('%s', (_, key, address, role) => {
    const { rig, seed } = createHost();
    const other = rig.connect(keys[2]!, 'dialled', { address: '198.51.100.2:9740' });
    introduceItself(rig, other, keys[2]!, ['skips-unknown']);
    rig.feed({ type: 'connection-closed', connection: seed, reason: 'no answer', cause: 'lost' });
    rig.connect(key, 'accepted', { address });
    rig.advance(2_000);
    expect(sentTo(rig, other, 'branch').at(-1)).toMatchObject({ role });
  });
});

it('the private ranges end where their standards say', () => {
  const publicHosts = ['11.0.0.1', '172.15.0.1', '172.32.0.1', '100.63.0.1', '100.128.0.1', '198.20.0.1', '[fd::1]'];
  const privateHosts = ['10.0.0.1', '172.16.0.1', '172.31.0.1', '100.64.0.1', '100.127.0.1', '198.19.0.1', '[FD00::1]'];
  expect([...publicHosts, ...privateHosts].filter((host) => isPublicAddress(`${host}:1`))).toEqual(publicHosts);
});
