/** Lets other features learn from the scan of expectations what came or went, so that /proc is read only once. */
import type { ExpectationKind } from './record.js';

export interface MachineChange {
  readonly kind: ExpectationKind;
  /** Such as `443`, `53/udp` or `/data`. */
  readonly name: string;
  /** The unit, program or user of a port; empty if the owner is unknown or hidden. */
  readonly owner: string;
  readonly change: 'came' | 'went';
}

type Listener = (change: MachineChange) => void;

/** The key is `context.self`, which all features of one node share. */
const listenersByNode = new WeakMap<object, readonly Listener[]>();

/** The listener is not called for what the first scan after a start finds. */
export function onMachineChange(self: object, listener: Listener): void {
  listenersByNode.set(self, [...(listenersByNode.get(self) ?? []), listener]);
}

export function announceMachineChange(self: object, change: MachineChange): void {
  for (const listener of listenersByNode.get(self) ?? []) listener(change);
}
