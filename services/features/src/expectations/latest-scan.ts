/**
 * Lets other features read the ports and mounts that the scan of expectations has found, so that /proc is read once.
 */

/** Without random ports, the ports of this node, automounts, USB disks and the mounts of containers. */
export interface MachineScan {
  /** A name is `443` or `53/udp`. The owner is a unit, program or user; it is empty if names are hidden. */
  readonly ports: readonly { readonly name: string; readonly owner: string }[];
  readonly mounts: readonly string[];
}

/** The key is `context.self`, which all features of one node share. */
const scansByNode = new WeakMap<object, MachineScan>();

/** Returns null before the first scan, and on a node without expectations. */
export function latestMachineScan(self: object): MachineScan | null {
  return scansByNode.get(self) ?? null;
}

export function noteMachineScan(self: object, scan: MachineScan): void {
  scansByNode.set(self, scan);
}
