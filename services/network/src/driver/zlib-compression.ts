/** Supplies the engine with DEFLATE, since the pure core cannot import zlib. */
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import type { Compression } from '@starling/gossip';

export const zlibCompression: Compression = {
  // With this window, which has the size of a bundle, a call allocates 96 KiB instead of 256 KiB.
  deflate: (bytes) => deflateRawSync(bytes, { windowBits: 14, memLevel: 6 }),
  inflate: (bytes, maxBytes) => {
    try {
      // The engine expects `slice` to copy, which it does not on a Buffer.
      return new Uint8Array(inflateRawSync(bytes, { maxOutputLength: maxBytes }));
    } catch {
      return null;
    }
  },
};
