/** Watches a policy file for changes by polling, which also notices when Kubernetes swaps a volume's symlink. */
import { isDeepStrictEqual } from 'node:util';
import type { Result } from '@starling/gossip/format';
import { loadTextFile } from '@starling/runtime';
import type { FeatureContext } from '../../feature.js';
import { maxPolicyBytes } from './packing.js';

const pollMs = 2_000;
const idlePollMs = 10_000;
/** A changed file is read again after this time, since it may be half written. */
const settleMs = 300;

/** Passes the file's content to `receive` now, and again after each change. */
export async function watchPolicyFile(
  { scheduler, isQuiet }: Pick<FeatureContext, 'scheduler' | 'isQuiet'>,
  path: string,
  receive: (content: Result<string>) => Promise<void>,
): Promise<void> {
  let known = await readFile(path);
  await receive(known);
  scheduler.every(
    () => (isQuiet() ? idlePollMs : pollMs),
    async () => {
      const content = await readFile(path);
      if (isDeepStrictEqual(content, known)) return;
      await new Promise<void>((resolve) => scheduler.after(settleMs, resolve));
      if (!isDeepStrictEqual(content, await readFile(path))) return;
      known = content;
      await receive(content);
    },
  );
}

async function readFile(path: string): Promise<Result<string>> {
  try {
    return { ok: true, value: await loadTextFile(path, maxPolicyBytes) };
  } catch (error) {
    return { ok: false, reason: `the file cannot be read: ${(error as Error).message}` };
  }
}
