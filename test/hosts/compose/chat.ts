import { ntfyCommand, ntfyMessagesUrl, readNtfyMessages } from '../../support/ntfy.ts';
import { hostAddress, type Site } from '../stack/site.ts';

/** Starts ntfy on a test host. Returns a function that reads all messages so far. */
export function startNtfy(site: Site, host: number): () => Promise<string> {
  const address = hostAddress(host);
  site.unit(host, 'chat', ntfyCommand(address)).start();
  return async () => readNtfyMessages(await site.namespace(host).run(`curl -sf '${ntfyMessagesUrl(address)}'`));
}
