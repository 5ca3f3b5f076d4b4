/** Fits a local demo cluster to its computer, which does the work of all nodes. */
export interface Computer {
  readonly cores: number;
  readonly memoryBytes: number;
}

const maxSmallClusterNodes = 12;
/** The shop needs this many nodes. */
const firstNodesOfLargeCluster = 5;
/** Every node receives the records of every other node, so the work grows with the square of the number of nodes. */
const nodePairsPerCore = 450;
const bytesPerNode = 60 * 2 ** 20;

export function isLargeCluster(nodes: number): boolean {
  return nodes > maxSmallClusterNodes;
}

/**
 * Returns how many nodes start together. If dozens of nodes started at once, their handshakes would time out, and each
 * repeated connection would bring all records again.
 */
export function countFirstNodes(nodes: number): number {
  return isLargeCluster(nodes) ? firstNodesOfLargeCluster : nodes;
}

/** Returns null if the computer can carry this number of nodes, assuming cores of 2 GHz. */
export function describeOverload(nodes: number, { cores, memoryBytes }: Computer): string | null {
  const byCores = Math.floor(Math.sqrt(nodePairsPerCore * cores));
  const carried = Math.max(1, Math.min(byCores, Math.floor(memoryBytes / bytesPerNode)));
  if (nodes <= carried) return null;
  const resource = carried === byCores ? 'CPU cores' : 'memory';
  return `Warning: this computer has the ${resource} for about ${carried} nodes. With ${nodes}, nodes may stall and report each other as missing. Try --nodes ${carried}.`;
}
