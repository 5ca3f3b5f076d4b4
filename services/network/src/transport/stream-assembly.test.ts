import { seededRandom } from '@starling/gossip';
import { expect, it } from 'vitest';
import { randomBytes } from '../../../gossip/src/state/random.ts';
import { StreamAssembly } from './stream-assembly.ts';

const maxBytes = 65_536;

it('assembles messages from pieces of any size, interleaved with those of other streams', () => {
  const random = seededRandom(5);
  const assembly = new StreamAssembly(maxBytes);
  const streams = [2, 6, 10].map((stream) => ({
    stream,
    message: randomBytes(random, 1 + Math.floor(random() * maxBytes)),
    at: 0,
    whole: null as Uint8Array | null,
  }));
  for (let open = streams; open.length > 0; open = open.filter(({ whole }) => whole === null)) {
    for (const one of open) {
      const piece = one.message.subarray(one.at, one.at + Math.floor(random() ** 4 * 20_000));
      one.at += piece.length;
      const answer = assembly.add(one.stream, piece, one.at === one.message.length);
      if (answer === 'oversized') throw new Error('refused');
      one.whole = answer;
    }
  }
  for (const { message, whole } of streams) expect(Buffer.compare(message, whole ?? new Uint8Array(0))).toBe(0);
});

it('starts a new message after a complete one and after a dropped one', () => {
  const assembly = new StreamAssembly(4);
  expect(assembly.add(2, Uint8Array.of(1, 2), false)).toBeNull();
  assembly.drop(2);
  expect(assembly.add(2, Uint8Array.of(3, 4), false)).toBeNull();
  expect(assembly.add(2, new Uint8Array(0), true)).toEqual(Uint8Array.of(3, 4));
  expect(assembly.add(2, Uint8Array.of(5), true)).toEqual(Uint8Array.of(5));
});

it('refuses a message as soon as it exceeds the limit', () => {
  const assembly = new StreamAssembly(4);
  expect(assembly.add(2, new Uint8Array(5), false)).toBe('oversized');
  expect(assembly.add(6, new Uint8Array(4), false)).toBeNull();
  expect(assembly.add(6, new Uint8Array(1), true)).toBe('oversized');
});

it('uses memory in proportion to what arrived, even byte by byte', () => {
  const assembly = new StreamAssembly(maxBytes);
  const [streams, piece] = [16, Uint8Array.of(7)];
  const inUse = () => process.memoryUsage().heapUsed + process.memoryUsage().arrayBuffers;
  const before = inUse();
  for (let i = 0; i < streams * maxBytes; i++) assembly.add(i % streams, piece, false);
  const held = inUse() - before;
  expect(assembly.add(0, new Uint8Array(0), true)).toHaveLength(maxBytes);
  expect(held).toBeLessThan(40 * streams * maxBytes);
});
