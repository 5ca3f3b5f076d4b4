import { expect, it } from 'vitest';
import { encodeMessage } from '../../../services/gossip/src/format/codec.ts';
import { simulate } from '../simulator/src/simulate.ts';
import { Trace } from '../simulator/src/trace.ts';
import { sampleOf, toyKey } from '../../support/core-rig.ts';
import { planOf } from './plan-of.ts';

/** The report without its real duration. */
function outcome(seed: number) {
  const { took: _took, ...report } = simulate({ plan: planOf('swarm'), nodes: 10, seconds: 25, seed });
  return report;
}

function hashOf(...messages: readonly Uint8Array[]): string {
  const trace = new Trace();
  for (const bytes of messages) trace.noteBytes(0, 0, bytes);
  return trace.hash;
}

it('gives the same report and trace for the same seed, and another trace for another seed', () => {
  const first = outcome(3);
  expect(outcome(3)).toEqual(first);
  expect(outcome(4).trace).not.toBe(first.trace);
});

it('traces the contents of a push, not only its size', () => {
  const push = (sequence: number) =>
    encodeMessage({
      type: 'push',
      path: 'eager',
      bundles: [{ hops: 1, ageMs: 0, bytes: sampleOf(toyKey(1, 1), sequence) }],
    });
  expect(push(3)).toHaveLength(push(2).length);
  expect(hashOf(push(3))).not.toBe(hashOf(push(2)));
});

it('traces every bit of a message and the order of messages', () => {
  // Every remainder of a division by four, because the trace reads words.
  for (const length of [64, 65, 66, 67]) {
    const message = new Uint8Array(length);
    const others = Array.from({ length: length * 8 }, (_, i) =>
      message.map((byte, at) => (at === i >> 3 ? byte ^ (1 << (i & 7)) : byte)),
    );
    const all = [message, new Uint8Array(length - 1), new Uint8Array(length + 1), ...others];
    expect(new Set(all.map((one) => hashOf(one))).size).toBe(all.length);
    expect(hashOf(message, others[0] as Uint8Array)).not.toBe(hashOf(others[0] as Uint8Array, message));
  }
});
