/**
 * Listens on the address of the API, and loads the server (api-server.ts) when the first client connects. Most nodes are
 * never asked, and the code of the server would take a sixth of their memory.
 */
import { createServer, type Socket } from 'node:net';
import { createSecureContext } from 'node:tls';
import { isLoopbackName } from '@starling/contract';
import { listenOn } from '@starling/http';
import type { ApiServer } from './api-server.ts';
import type { Api, ApiOptions } from './api-types.ts';
import { secureContext } from './secure-context.ts';

/** Rejects if it cannot listen on the address, if the certificates are unusable, and for plain HTTP beyond loopback. */
export async function startApi(options: ApiOptions): Promise<Api> {
  const { host } = options.listen;
  const certificates = options.tls();
  if (certificates !== null) createSecureContext(secureContext(certificates));
  else if (!isLoopbackName(host)) throw new Error(`Plain HTTP is allowed on loopback addresses only, not on ${host}`);
  const startedAtMs = options.clock.now().monotonicMs;
  let server: ApiServer | undefined;
  let loading: Promise<void> | undefined;
  const load = async (): Promise<void> => {
    try {
      const { createApiServer } = await import('./api-server.ts');
      server = await createApiServer({ ...options, startedAtMs });
      // The certificates may have been renewed meanwhile.
      server.reload();
    } catch (error) {
      options.log.error({ err: error }, 'Cannot load the API; the next connection tries again');
      loading = undefined;
    }
  };
  const accept = async (socket: Socket): Promise<void> => {
    // A client may reset its connection before the server listens for errors.
    socket.on('error', () => socket.destroy());
    if (server === undefined) await (loading ??= load());
    if (server === undefined || socket.destroyed) socket.destroy();
    else server.accept(socket);
  };
  // The servers of `node:http` and `node:https` give their own sockets these options.
  const socketOptions = { noDelay: true, allowHalfOpen: certificates === null };
  const listener = createServer({ ...socketOptions, pauseOnConnect: true }, (socket) => void accept(socket));
  const address = await listenOn(listener, options.listen);
  listener.on('error', (error) => options.log.error({ err: error }, 'The API cannot accept a connection'));
  return {
    address,
    get streams() {
      return server?.streams ?? 0;
    },
    reload: () => server?.reload(),
    close: async () => {
      listener.close();
      await loading;
      await server?.close();
    },
  };
}
