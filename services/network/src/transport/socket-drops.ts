/**
 * Tells packets that the socket of this node dropped, because the process was too slow, from packets that the network
 * lost.
 */
import { readOptionalTextFile } from '@starling/runtime';

const readIntervalMs = 250;
/** A gap in the numbers of a connection shows only with its next packet. */
const memoryMs = 10_000;

/** The column `drops` of the sockets with this local port, in the text of /proc/net/udp. */
export function parseSocketDrops(table: string, port: number): number {
  const suffix = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return table
    .split('\n')
    .map((line) => line.trim().split(/\s+/))
    .filter((columns) => columns[1]?.endsWith(suffix))
    .reduce((sum, columns) => sum + (Number(columns[12]) || 0), 0);
}

/** Returns a function that says whether the socket has dropped packets lately. Always false without /proc. */
export function watchSocketDrops(family: 'udp' | 'udp6', port: number): () => boolean {
  let drops = 0;
  let readAtMs = Number.NEGATIVE_INFINITY;
  let droppedAtMs = Number.NEGATIVE_INFINITY;
  return () => {
    const nowMs = performance.now();
    if (nowMs - readAtMs >= readIntervalMs) {
      readAtMs = nowMs;
      const previous = drops;
      drops = parseSocketDrops(readOptionalTextFile(`/proc/net/${family}`, Infinity), port);
      if (drops > previous) droppedAtMs = nowMs;
    }
    return nowMs - droppedAtMs < memoryMs;
  };
}
