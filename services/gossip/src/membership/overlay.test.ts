import { describe, expect, it } from 'vitest';
import { CoreRig, firstBundleOf, toyKey } from '../../../../test/support/core-rig.ts';
import { limits } from '../limits.ts';
import { peerCloseCodes } from './connection-manager.ts';
import { targetDegree } from './target-degree.ts';

const peers = Array.from({ length: 40 }, (_, i) => toyKey(4, i + 1));
const walker = '10.3.0.1:9740';

describe('the target degree (PROTOCOL 6.1)', () => {
  it.each([
    [1, 1],
    [2, 1],
    [3, 2],
    [4, 3],
    [10, 5],
    [1_000, 11],
    [20_000, 16],
  ])('is logarithmic in %i members: %i', (members, sought) =>
    expect(targetDegree(members, { type: 'logarithmic' })).toBe(sought),
  );

  it.each([
    [1, 0.3, 1],
    [3, 0.3, 2],
    [10, 0.3, 3],
    [10, 1, 9],
    [100, 0.5, 50],
    [10_000, 0.5, limits.maxConnections - 32],
  ])('is, for %i members, by a ratio of %f: %i', (members, ratio, sought) =>
    expect(targetDegree(members, { type: 'ratio', ratio })).toBe(sought),
  );
});

describe('a join walk', () => {
  const rigWithTwoPeers = () => {
    const rig = new CoreRig();
    const [from, to] = [
      rig.connect(peers[0] as (typeof peers)[number]),
      rig.connect(peers[1] as (typeof peers)[number]),
    ];
    rig.clear();
    return { rig, from, to };
  };
  const joins = (rig: CoreRig, connection: number) =>
    rig.messagesTo(connection).filter((message) => message.type === 'join');

  it('is forwarded to another peer with one step less, and its address is not kept', () => {
    const { rig, from, to } = rigWithTwoPeers();
    rig.receive(from, { type: 'join', steps: 3, address: walker });
    expect(joins(rig, to)).toEqual([{ type: 'join', steps: 2, address: walker }]);
    expect(joins(rig, from)).toEqual([]);
    expect(rig.dialled).toEqual([]);
    expect(rig.engine.statistics().addresses).toBe(0);
  });

  it('ends by a dial when no steps are left', () => {
    const { rig, from, to } = rigWithTwoPeers();
    rig.receive(from, { type: 'join', steps: 0, address: walker });
    expect(joins(rig, to)).toEqual([]);
    expect(rig.dialled).toEqual([walker]);
  });

  it('is not needed for an address that this node wants to meet', () => {
    const { rig } = rigWithTwoPeers();
    rig.feed({ type: 'dial-wanted', address: walker });
    rig.feed({ type: 'dial-failed', address: walker, reason: 'no answer' });
    rig.advance(2 * limits.extraDialIntervalMs);
    expect(rig.dialled).toEqual([walker]);
  });

  it('leaves one dial for known addresses', () => {
    const { rig, from } = rigWithTwoPeers();
    const named = Array.from({ length: limits.maxDials }, (_, i) => `10.3.1.${i}:9740`);
    for (const address of named) rig.receive(from, { type: 'join', steps: 0, address });
    expect(rig.dialled).toEqual(named.slice(0, limits.maxJoinDials));
    rig.clear();
    const known = [walker, '10.3.0.2:9740'];
    rig.feed({ type: 'discovered', addresses: known });
    rig.advance(2 * limits.extraDialIntervalMs);
    expect(rig.dialled).toHaveLength(1);
    rig.feed({ type: 'dial-failed', address: named[0] as string, reason: 'no answer' });
    rig.advance(2 * limits.overlayIntervalMs);
    expect(rig.dialled.sort()).toEqual(known.sort());
  });

  it.each([
    '127.0.0.1:6443',
    '0.0.0.0:80',
    '169.254.169.254:80',
    '[::1]:80',
    '[0:0:0:0:0:0:0:1]:80',
    '[::ffff:127.0.0.1]:80',
    '[fe80::1]:80',
  ])('to the local address %s is ignored, except by a node that advertises one', (address) => {
    for (const advertise of ['10.3.0.9:9740', '127.0.0.1:9740']) {
      const rig = new CoreRig({ advertise });
      rig.receive(rig.connect(peers[0] as (typeof peers)[number]), { type: 'join', steps: 0, address });
      expect(rig.dialled).toEqual(advertise.startsWith('127.') ? [address] : []);
    }
  });

  it('is cut to joinSteps', () => {
    const { rig, from, to } = rigWithTwoPeers();
    rig.receive(from, { type: 'join', steps: 255, address: walker });
    expect(joins(rig, to)).toEqual([{ type: 'join', steps: limits.joinSteps - 1, address: walker }]);
  });

  it('is ignored for an invalid address, and beyond the rate limit', () => {
    const { rig, from, to } = rigWithTwoPeers();
    rig.receive(from, { type: 'join', steps: 3, address: 'example.org:80' });
    expect(joins(rig, to)).toEqual([]);
    for (let i = 0; i < 2 * limits.maxJoinsPerMinute; i++)
      rig.receive(from, { type: 'join', steps: 3, address: walker });
    expect(joins(rig, to)).toHaveLength(limits.maxJoinsPerMinute - 1);
    expect(rig.all('limit-reached')[0]).toMatchObject({ limit: 'maxJoinsPerMinute' });
    expect(rig.closed).toEqual([]);
  });

  it('starts with the advertised address when connections are missing and no address is left', () => {
    const rig = new CoreRig({ advertise: '10.3.0.9:9740' });
    const connection = rig.connect(peers[0] as (typeof peers)[number]);
    for (const key of peers.slice(1, 10)) rig.push(connection, [firstBundleOf(key, 1, rig.nowMs)]);
    rig.clear();
    rig.advance(4_000);
    expect(joins(rig, connection)[0]).toEqual({ type: 'join', steps: limits.joinSteps, address: '10.3.0.9:9740' });
  });
});

it('closes surplus connections gradually, and none too early', () => {
  const rig = new CoreRig();
  for (const key of peers.slice(0, 12)) rig.connect(key, 'accepted', { peers: 4 });
  const { peers: count, targetDegree: target } = rig.engine.statistics();
  const surplus = count - target - limits.surplusConnections;
  expect(surplus).toBeGreaterThan(4);
  rig.advance(limits.crowdedMinAgeMs - 300);
  expect(rig.closed).toEqual([]);
  rig.advance(2_000);
  expect(rig.closed.length).toBeGreaterThan(0);
  expect(rig.closed.length).toBeLessThan(surplus);
  rig.advance(60_000);
  expect(new Set(rig.closed.map(({ code }) => code))).toEqual(new Set([peerCloseCodes.surplus]));
  expect(rig.engine.statistics().peers).toBe(rig.engine.statistics().targetDegree + limits.surplusConnections);
});

describe('surplus connections of many nodes', () => {
  const [honest, others] = [peers.slice(0, 3), peers.slice(3, 19)];
  /** The others connect first, and stay until they are closed. Returns how many honest connections are closed. */
  const closedHonest = (direction: 'dialled' | 'accepted', connectHonest: (rig: CoreRig) => readonly number[]) => {
    const rig = new CoreRig();
    for (const key of others) rig.connect(key, direction);
    const connections = connectHonest(rig);
    rig.advance(12_000);
    expect(rig.closed.length).toBeGreaterThan(others.length / 2);
    return rig.closed.filter(({ connection }) => connections.includes(connection)).length;
  };

  it.each(['dialled after a join', 'accepted'] as const)(
    'do not displace peers that this node found by discovery and dialled: %s',
    (how) => {
      const closed = closedHonest(how === 'accepted' ? 'accepted' : 'dialled', (rig) => {
        const addresses = honest.map((_, i) => `10.3.3.${i}:9740`);
        rig.feed({ type: 'discovered', addresses });
        return honest.map((key, i) => rig.connect(key, 'dialled', { address: addresses[i] as string }));
      });
      expect(closed).toBe(0);
    },
  );

  it('do not displace the parents of most origins', () => {
    const closed = closedHonest('accepted', (rig) =>
      honest.map((key, i) => {
        const connection = rig.connect(key);
        rig.push(connection, [firstBundleOf(peers[20 + i] as (typeof peers)[number], 1, rig.nowMs)]);
        return connection;
      }),
    );
    expect(closed).toBe(0);
  });
});

describe('a node without a connection', () => {
  const seed = '10.3.2.1:9740';
  const key = peers[0] as (typeof peers)[number];
  /** What may become of a dial, at once. */
  const ends: [string, (rig: CoreRig) => void][] = [
    ['fails', (rig) => rig.feed({ type: 'dial-failed', address: seed, reason: 'no address that this socket reaches' })],
    [
      'is refused after TLS',
      (rig) =>
        rig.feed({
          type: 'connection-closed',
          connection: rig.open(key, 'dialled', seed),
          reason: 'closed by the other side',
        }),
    ],
    ['is refused by this node', (rig) => rig.receiveBytes(rig.open(key, 'dialled', seed), new Uint8Array(3))],
    [
      'is refused by the peer after the handshake',
      (rig) =>
        rig.feed({
          type: 'connection-closed',
          connection: rig.connect(key, 'dialled', { address: seed }),
          reason: 'closed by the other side',
        }),
    ],
    [
      'exceeds the own limit of handshakes',
      (rig) => {
        const others = Array.from({ length: limits.maxHandshakesPerLeaf }, () => rig.open(key));
        rig.open(key, 'dialled', seed);
        for (const connection of others) rig.feed({ type: 'connection-closed', connection, reason: 'gone' });
      },
    ],
  ];
  it.each(ends)('backs off longer each time a dial %s', (_, end) => {
    const rig = new CoreRig();
    // Past the first try of PROTOCOL 6.9, which leaves nothing out.
    rig.advance(2 * limits.partitionDialIntervalMs);
    rig.feed({ type: 'discovered', addresses: [seed] });
    const waits: number[] = [];
    for (let dialledAtMs = rig.nowMs; waits.length < 4; dialledAtMs = rig.nowMs) {
      rig.clear();
      end(rig);
      while (rig.dialled.length === 0) rig.advance(100);
      waits.push(rig.nowMs - dialledAtMs);
    }
    waits.forEach((wait, i) => expect(wait).toBeGreaterThanOrEqual(0.75 * limits.dialBackoffMs * 2 ** i));
  });

  it('resets the back-off of an address whose connection lasted', () => {
    const rig = new CoreRig();
    rig.advance(2 * limits.partitionDialIntervalMs);
    rig.feed({ type: 'discovered', addresses: [seed] });
    for (let i = 0; i < 5; i++) rig.feed({ type: 'dial-failed', address: seed, reason: 'no answer' });
    const connection = rig.connect(key, 'dialled', { address: seed });
    rig.advance(limits.handshakeDeadlineMs);
    rig.clear();
    rig.feed({ type: 'connection-closed', connection, reason: 'gone' });
    rig.advance(limits.overlayIntervalMs / 4);
    expect(rig.dialled).toEqual([seed]);
  });

  it('keeps dialling every few seconds if it had peers', () => {
    const rig = new CoreRig();
    const connection = rig.connect(key, 'dialled', { address: seed });
    rig.advance(limits.handshakeDeadlineMs);
    rig.feed({ type: 'connection-closed', connection, reason: 'gone' });
    const dialsOf = (milliseconds: number) => {
      let dials = 0;
      for (const untilMs = rig.nowMs + milliseconds; rig.nowMs < untilMs; rig.advance(100)) {
        for (const address of rig.dialled.splice(0)) {
          dials += 1;
          rig.feed({ type: 'dial-failed', address, reason: 'no answer' });
        }
      }
      return dials;
    };
    dialsOf(limits.retentionMs);
    const inAMinute = dialsOf(60_000);
    expect(inAMinute).toBeGreaterThan(60_000 / (2 * limits.partitionDialIntervalMs));
    expect(inAMinute).toBeLessThan(120_000 / limits.partitionDialIntervalMs);
  });
});

it('dials a known address soon while a member is suspect, and otherwise rarely', () => {
  const rig = new CoreRig();
  const [near, far, silent] = peers.slice(0, 3) as [
    (typeof peers)[number],
    (typeof peers)[number],
    (typeof peers)[number],
  ];
  const connection = rig.connect(near);
  rig.connect(far);
  rig.feed({ type: 'discovered', addresses: [walker] });
  /** Time until the next dial, which fails. */
  const next = () => {
    const fromMs = rig.nowMs;
    while (rig.dialled.length === 0) rig.advance(100);
    for (const address of rig.dialled.splice(0)) rig.feed({ type: 'dial-failed', address, reason: 'no answer' });
    return rig.nowMs - fromMs;
  };
  next();
  expect(next()).toBeGreaterThan(limits.extraDialIntervalMs / 2);
  rig.push(connection, [firstBundleOf(silent, 1, rig.nowMs)]);
  while (rig.all('member-changed').every(({ state }) => state !== 'suspect')) rig.advance(100);
  expect(next()).toBeLessThan(2 * limits.partitionDialIntervalMs);
});

it('dials a suspect peer as soon as its connection has ended, even if another peer is left', () => {
  const rig = new CoreRig();
  const [other, silent] = peers.slice(0, 2) as [(typeof peers)[number], (typeof peers)[number]];
  rig.connect(other);
  const connection = rig.connect(silent, 'dialled', { address: walker });
  rig.advance(2 * limits.partitionDialIntervalMs);
  rig.push(connection, [firstBundleOf(silent, 1, rig.nowMs)]);
  while (rig.all('member-changed').every(({ state }) => state !== 'suspect')) rig.advance(100);
  rig.advance(1_500);
  rig.clear();
  rig.feed({ type: 'connection-closed', connection, reason: 'no answer', cause: 'lost' });
  rig.advance(limits.overlayIntervalMs / 4);
  expect(rig.dialled).toEqual([walker]);
});

/** When discovery is asked, from the wake-ups of so long, milliseconds. */
function discoveryTimes(rig: CoreRig, milliseconds: number): number[] {
  const times: number[] = [];
  for (const untilMs = rig.nowMs + milliseconds; rig.nowMs < untilMs;) {
    rig.nowMs = rig.engine.nextWakeup()?.atMs ?? untilMs;
    if (rig.feed({ type: 'wake-up' }).some(({ type }) => type === 'discover')) times.push(rig.nowMs);
  }
  return times;
}

it('asks discovery with a doubling back-off while peers are missing', () => {
  const times = discoveryTimes(new CoreRig(), 600_000);
  expect((times[1] as number) - (times[0] as number)).toBeLessThan(4 * limits.discoverBackoffMs);
  const last = times.slice(-2) as [number, number];
  expect(last[1] - last[0]).toBeGreaterThan(limits.maxDiscoverBackoffMs / 2);
});

it('restarts the back-off of discovery when the last peer is lost', () => {
  const rig = new CoreRig();
  const connection = rig.connect(peers[0] as (typeof peers)[number]);
  discoveryTimes(rig, 100_000);
  rig.feed({ type: 'connection-closed', connection, reason: 'gone' });
  const lostAtMs = rig.nowMs;
  const [first, second] = discoveryTimes(rig, 60_000) as [number, number];
  expect(first - lostAtMs).toBeLessThan(3 * limits.discoverBackoffMs);
  expect(second - first).toBeLessThan(3 * limits.discoverBackoffMs);
});
