/** The file in which the gateway keeps the last good addresses of its targets. */
import { type AddressFile, addressMemoryLimits, loadTextFile, type Log, replaceFile } from '@starling/runtime';

/** The file is only a cache, so an error is logged and the gateway continues. */
export function openAddressFile(path: string, log: Pick<Log, 'warn'>): AddressFile {
  let lastWrite = Promise.resolve();
  const replace = async (text: string): Promise<void> => {
    try {
      await replaceFile(path, text);
    } catch (error) {
      log.warn({ path, reason: (error as Error).message }, 'The addresses of the targets cannot be saved');
    }
  };
  return {
    read: async (parse) => {
      try {
        return parse(await loadTextFile(path, addressMemoryLimits.fileBytes));
      } catch (error) {
        const { code, message } = error as NodeJS.ErrnoException;
        if (code !== 'ENOENT') log.warn({ path, reason: message }, 'The saved addresses of the targets cannot be read');
        return null;
      }
    },
    write: (text) => (lastWrite = lastWrite.then(() => replace(text))),
  };
}
