/** Paces the start of a large local demo cluster by the load of the computer. */
import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

const readingMs = 250;
const spareCores = 0.2;
/**
 * The longest wait. Every node receives the records of every other node, so a larger network needs longer to settle.
 */
const patienceMs = { base: 750, perPairOfNodes: 4 } as const;

/** Resolves when a part of a core has been idle for a moment, or after a while on a computer that stays busy. */
export async function waitForSpareCpu(
  runningNodes: number,
  signal: AbortSignal,
  measure: (spanMs: number) => Promise<number> = measureIdleCores,
): Promise<void> {
  const maxWaitMs = patienceMs.base + patienceMs.perPairOfNodes * runningNodes ** 2;
  for (let waitedMs = 0; waitedMs < maxWaitMs && !signal.aborted; waitedMs += readingMs)
    if ((await measure(readingMs)) >= spareCores) return;
}

async function measureIdleCores(spanMs: number): Promise<number> {
  const idleMsBefore = readIdleMs();
  await sleep(spanMs);
  return (readIdleMs() - idleMsBefore) / spanMs;
}

function readIdleMs(): number {
  return cpus().reduce((sum, { times }) => sum + times.idle, 0);
}
