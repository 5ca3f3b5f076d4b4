/** What features need beyond the stored state of the runtime: the handover of a state, and records inside a file. */
import { fromHex } from '@starling/gossip/format';
import type { RecordKind } from '../records/record-kind.ts';

// The web UI reaches this file, so it must not load the whole runtime.
export * from '@starling/runtime/state';

/** A feature's part in handing a state on to other nodes (replicated/handover.ts). */
export interface Heir<Value> {
  current(): Value | Promise<Value>;
  /** Merges the copies of a few peers into the state. The same copies may come again. */
  adopt(copies: readonly Value[]): void;
  /** Returns false if the state needs no copies in this round. */
  isWanted?(): boolean;
  /** Called after each round of questions, also if no peer had a copy. */
  onAsked?(): void;
  /** True if the sides of a split record different pasts. A node then asks more peers, and asks again after each split. */
  readonly isMergedAfterSplit?: boolean;
}

/** Decodes a record that a file stores as the hexadecimal digits of its wire format. Returns null for invalid digits. */
export function decodeStored<Value>(kind: Pick<RecordKind<Value>, 'decode'>, hex: string): Value | null {
  const payload = fromHex(hex);
  return payload && kind.decode(payload);
}
