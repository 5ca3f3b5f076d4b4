/**
 * Watches a configuration file, such as the policy or the rules file. Unlike a watcher of the kernel, polling notices when
 * Kubernetes swaps a volume's symlink.
 */
import type { FeatureContext } from './feature.ts';

const pollMs = 2_500;
/** An idle node measures its machine at this interval, so the polls add no wake-up. */
const idlePollMs = 15_000;
/** A changed file is read again after this time, since it may be half written. */
const settleMs = 300;

/** The text of a file, or the error with which the read failed. */
export type FileContent = string | NodeJS.ErrnoException;

/** Passes the file's content to `receive` now, and again after each change. Rejects if the first `receive` throws. */
export async function watchFile(
  { machine, scheduler, isIdle }: Pick<FeatureContext, 'machine' | 'scheduler' | 'isIdle'>,
  { path, maxBytes }: { readonly path: string; readonly maxBytes?: number },
  receive: (content: FileContent, isFirst: boolean) => void | Promise<void>,
): Promise<void> {
  const read = (): Promise<FileContent> => machine.host.loadText(path, maxBytes).catch((error: Error) => error);
  let known = await read();
  await receive(known, true);
  scheduler.every(
    () => (isIdle() ? idlePollMs : pollMs),
    async () => {
      const content = await read();
      if (String(content) === String(known)) return;
      await new Promise<void>((resolve) => scheduler.after(settleMs, resolve));
      if (String(content) !== String(await read())) return;
      known = content;
      await receive(content, false);
    },
  );
}
