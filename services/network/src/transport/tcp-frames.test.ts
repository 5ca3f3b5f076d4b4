import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { decodeSetup, encodeFrames, type Frame, FrameReader, frameTypes, setupFrame } from './tcp-frames.ts';

const frames = fc.array(
  fc.record({ type: fc.constantFrom(...Object.values(frameTypes)), payload: fc.uint8Array({ maxLength: 300 }) }),
);

it('frames are read as they were written, however the bytes are cut, and however often the receiver pauses', async () => {
  const lengths = fc.array(fc.integer({ min: 1, max: 400 }), { minLength: 1 });
  await fc.assert(
    fc.property(frames, lengths, fc.integer({ min: 1, max: 5 }), (written, cuts, framesPerCall) => {
      const bytes = encodeFrames(written);
      const reader = new FrameReader();
      const read: Frame[] = [];
      for (let at = 0, i = 0; at < bytes.length; i++) {
        const end = at + (cuts[i % cuts.length] as number);
        const rest = reader.read(bytes.subarray(at, end), (type, payload) => {
          read.push({ type: type as Frame['type'], payload });
          return read.length % framesPerCall !== 0;
        });
        expect(rest).not.toBeNull();
        at = Math.min(end, bytes.length) - (rest?.length ?? 0);
      }
      expect(read).toEqual(written);
    }),
  );
});

it('a setup survives encoding, and a short one is refused', () => {
  const setup = { port: 9_740, quicObstacle: 'no-quic' } as const;
  expect(decodeSetup(setupFrame(setup).payload)).toEqual(setup);
  expect(decodeSetup(Uint8Array.of(1, 2))).toBeNull();
});
