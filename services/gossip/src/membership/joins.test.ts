import { describe, expect, it } from 'vitest';
import {
  bundleOf,
  CoreRig,
  credentialRecord,
  descriptorRecord,
  sampleRecord,
  type ToyKey,
  toyKey,
} from '../../../../test/support/core-rig.ts';
import type { Join } from '../format/message.ts';
import { limits } from '../limits.ts';
import { diallersOf, networkOf } from './diallers.ts';

const own = '10.3.0.9:9740';
const keys = Array.from({ length: 59 }, (_, i) => toyKey(9, i + 1));
const prefixOf = (key: ToyKey): Uint8Array => Uint8Array.from(key.publicKey.subarray(0, 8));
const memberOf = (key: ToyKey, zone: string | null = null) => ({
  key,
  zone,
  word0: Number.parseInt(key.id.slice(0, 8), 16) | 0,
  isPresent: true,
});

/** A node of a network of 60. It has two peers, and gets the records of all other members through the second peer. */
function createNetwork() {
  const rig = new CoreRig({ advertise: own });
  rig.feed({ type: 'sampled', values: [1] });
  const [from = 0, to = 0] = keys
    .slice(0, 2)
    .map((key, i) => rig.connect(key, 'accepted', { address: `10.4.0.${i}:1` }));
  for (const key of keys) {
    const records = [credentialRecord(key), descriptorRecord(), sampleRecord()];
    rig.push(key === keys[0] ? from : to, [bundleOf(key, { sequence: 1, atMs: rig.nowMs, records })]);
  }
  rig.clear();
  const members = [rig.key, ...keys].map((key) => memberOf(key));
  const allowedFor = (address: string): ToyKey[] =>
    diallersOf(address, members, limits.minDiallers).map(({ key }) => key);
  const askers = Array.from({ length: 50 }, (_, i) => `10.5.0.${i}:9740`);
  return {
    rig,
    from,
    allowedFor,
    welcome: askers.find((address) => allowedFor(address).includes(rig.key)) ?? '',
    stranger: askers.find((address) => ![rig.key, keys[1]!].some((key) => allowedFor(address).includes(key))) ?? '',
    sent: (): Join[] => rig.messagesTo(to).filter((message) => message.type === 'join'),
  };
}

describe('in a large network, a node', () => {
  it('dials an address for which it is chosen', () => {
    const { rig, from, welcome } = createNetwork();
    rig.receive(from, { type: 'join', steps: 0, address: welcome, dialler: prefixOf(rig.key) });
    expect(rig.dialled).toEqual([welcome]);
  });

  it('passes a join to another dialler while it dials that address already', () => {
    const { rig, from, welcome, sent } = createNetwork();
    for (let i = 0; i < 2; i++)
      rig.receive(from, { type: 'join', steps: 5, address: welcome, dialler: prefixOf(rig.key) });
    expect([rig.dialled.length, sent().length]).toEqual([1, 1]);
  });

  it('dials no other address at any port, and passes the join to a member that may dial', () => {
    const { rig, from, stranger, allowedFor, sent } = createNetwork();
    rig.receive(from, { type: 'join', steps: 0, address: stranger });
    rig.receive(from, { type: 'join', steps: 3, address: stranger.replace(':9740', ':1') });
    rig.receive(from, { type: 'join', steps: 255, address: stranger, dialler: prefixOf(rig.key) });
    expect(rig.dialled).toEqual([]);
    expect(sent().map(({ steps }) => steps)).toEqual(Array(3).fill(limits.maxJoinHops - 1));
    for (const { dialler } of sent()) expect(allowedFor(stranger).map(prefixOf)).toContainEqual(dialler);
  });

  it('relays a join towards the member that it names, until no hops are left', () => {
    const { rig, from, stranger, allowedFor, sent } = createNetwork();
    const dialler = prefixOf(allowedFor(stranger).find((key) => key !== keys[0])!);
    for (const steps of [1, 0]) rig.receive(from, { type: 'join', steps, address: stranger, dialler });
    expect(sent()).toEqual([{ type: 'join', steps: 0, address: stranger, dialler }]);
  });

  it('dials another port of its own IP address, and ignores an address with leading zeros', () => {
    const { rig, from, sent } = createNetwork();
    for (const address of ['10.3.0.9:9741', '10.03.0.1:9740']) rig.receive(from, { type: 'join', steps: 0, address });
    expect([rig.dialled, sent()]).toEqual([['10.3.0.9:9741'], []]);
  });

  it('asks the members that may dial its present address', () => {
    const { rig, allowedFor, sent } = createNetwork();
    rig.feed({ type: 'address-changed', address: '10.3.0.77:9740' });
    rig.advance(1_500);
    expect(sent().length).toBeGreaterThan(0);
    for (const { address, dialler } of sent()) {
      expect(address).toBe('10.3.0.77:9740');
      expect(allowedFor(address).map(prefixOf)).toContainEqual(dialler);
    }
  });
});

it('after a swap of addresses, a node dials its former address, and no longer its new one', () => {
  const rig = new CoreRig({ advertise: own });
  rig.feed({ type: 'address-changed', address: '10.3.0.2:9740' });
  rig.feed({ type: 'discovered', addresses: [own, '10.3.0.2:9740'] });
  expect(rig.dialled).toEqual([own]);
});

it('the zones share the diallers evenly, and a small zone gives all its members', () => {
  const members = keys.map((key, i) => memberOf(key, i < 2 ? 'small' : i < 45 ? 'large' : null));
  const zones = diallersOf('192.0.2.1:1', members, 20).map(({ zone }) => zone);
  expect(['small', 'large', null].map((zone) => zones.filter((other) => other === zone).length)).toEqual([2, 9, 9]);
});

it.each(['[2001:db8::1]:9740', '[2001:0DB8:0:0:1:2:3:4]:1', '[2001:db8::1:2:3:4]:1', '[2001:db8:0::1:2:192.0.2.1]:1'])(
  '%s counts as its first 64 bits',
  (address) => {
    expect(networkOf(address)).toBe('2001:db8:0:0');
  },
);
