import type { V1EndpointSlice } from '@kubernetes/client-node';
import { expect, it } from 'vitest';
import { addressesOfSlice, addressesOfSlices } from './endpoint-slices.ts';

const slice = (endpoints: readonly object[], port: object = { name: 'gossip', port: 9_740, protocol: 'UDP' }) =>
  addressesOfSlice({ ports: [{ name: 'api', port: 9_741 }, port], endpoints } as unknown as V1EndpointSlice);

it('returns the addresses of a slice with the gossip port, ready or not', () => {
  const endpoints = [
    { addresses: ['10.0.0.1'], conditions: { ready: true, serving: true, terminating: false } },
    { addresses: ['fd00::2'], conditions: { ready: false, serving: false } },
    { addresses: ['10.0.0.3'], conditions: null },
  ];
  expect(slice(endpoints)).toEqual(['10.0.0.1:9740', '[fd00::2]:9740', '10.0.0.3:9740']);
});

it('omits terminating endpoints', () => {
  expect(slice([{ addresses: ['10.0.0.1'], conditions: { ready: true, terminating: true } }])).toEqual([]);
});

it('finds nothing in a slice without the gossip port', () => {
  expect(slice([{ addresses: ['10.0.0.1'] }], { name: 'other', port: 1 })).toEqual([]);
});

it('removes duplicates, and selects at random when there are too many', () => {
  expect(
    addressesOfSlices(
      [
        ['a', 'b'],
        ['b', 'c'],
      ],
      () => 0,
    ),
  ).toEqual(['a', 'b', 'c']);
  const many = Array.from({ length: 300 }, (_, i) => `10.0.${i >> 8}.${i & 255}:1`);
  for (const random of [0, 0.5, 0.999_999]) {
    const some = addressesOfSlices([many], () => random);
    expect(new Set(some).size).toBe(256);
    expect(some.every((address) => many.includes(address))).toBe(true);
  }
  expect(addressesOfSlices([many], () => 0.999_999)).toContain(many[299]);
});
