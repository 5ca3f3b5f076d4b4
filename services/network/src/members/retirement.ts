/** `starling leave` creates a file in the data directory. It is no route of the API, so that only this machine can retire its node. */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { limits } from '@starling/gossip';
import type { Scheduler } from '@starling/runtime';
import type { NetworkLog } from '../log.ts';

interface RetirementContext {
  readonly settings: { readonly dataDir: string };
  readonly log: NetworkLog;
  readonly scheduler: Scheduler;
  readonly stopProcess: () => void;
}

/** Calls `retire`, stops the process, and removes the file to confirm the request. Returns a function that ends the checks. */
export function watchRetirementRequest(
  { settings, log, scheduler, stopProcess }: RetirementContext,
  retire: () => void,
): () => void {
  const path = join(settings.dataDir, 'retire');
  // A watch on the directory would wake the node for each file that it saves, whereas this check shares the keep-alives' tick.
  const checks = scheduler.every(limits.tickMs, () => {
    if (!existsSync(path)) return;
    log.info({}, 'This node is retired, and stops');
    retire();
    stopProcess();
    rmSync(path, { force: true });
  });
  return () => checks.cancel();
}
