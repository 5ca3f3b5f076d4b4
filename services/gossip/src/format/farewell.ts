/** Farewell records (kind 3): whether the origin is expected back (PROTOCOL 8.7). */
import { type DecodedBundle, kinds } from './bundle.ts';
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';

const retiresFlag = 1;

/** @param batchCount the number of batches of events in this incarnation */
export function encodeFarewell(retires: boolean, batchCount = 0): Uint8Array {
  if (batchCount > 0)
    return new Writer()
      .u8(retires ? retiresFlag : 0)
      .varint(batchCount)
      .finish();
  return retires ? Uint8Array.of(retiresFlag) : new Uint8Array(0);
}

/** Returns the number of batches of events that the farewell in this bundle states, or 0. */
export function batchCountOf(bundle: DecodedBundle): number {
  const payload = bundle.payload(kinds.farewell);
  return payload === null ? 0 : new Reader(payload, 1).varint();
}

/** Whether the bundle has a farewell by which its origin says that it will not return. */
export function isRetirement(bundle: DecodedBundle): boolean {
  return ((bundle.payload(kinds.farewell)?.[0] ?? 0) & retiresFlag) !== 0;
}
