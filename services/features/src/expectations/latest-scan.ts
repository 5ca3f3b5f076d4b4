/** Shares this feature's latest list of ports and mounts with other features, so that /proc is read only once. */

/**
 * The machine's permanent ports and mounts. Ephemeral ports, Starling's own ports, automounts, USB disks and container
 * mounts are left out.
 */
export interface MachineScan {
  /**
   * The listening ports, named like `443` or `53/udp`. The owner is a unit, program or user, or empty if names are
   * hidden.
   */
  readonly ports: readonly { readonly name: string; readonly owner: string }[];
  readonly mounts: readonly string[];
}

/**
 * The latest list of ports and mounts, for each Starling node that runs in this process. The key is `context.self`, an
 * object that all features of a node share.
 */
const scansByNode = new WeakMap<object, MachineScan>();

/**
 * Returns the latest list of ports and mounts; null before the first scan, or if the node does not watch ports and
 * mounts.
 */
export function latestMachineScan(self: object): MachineScan | null {
  return scansByNode.get(self) ?? null;
}

export function noteMachineScan(self: object, scan: MachineScan): void {
  scansByNode.set(self, scan);
}
