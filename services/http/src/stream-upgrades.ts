import http from 'node:http';
import type { Socket } from 'node:net';

/**
 * Returns a server that does not listen. It emits the `upgrade` events of `server` that request a WebSocket at
 * `streamPath`. All other upgrades are ignored, as RFC 9110, 7.8 allows, and the request gets a normal response: a client
 * that offers HTTP/2 over plain text still wants the page.
 */
export function streamUpgrades(server: http.Server, streamPath: string): http.Server {
  const upgrades = http.createServer();
  server.on('upgrade', (request, socket: Socket, head) => {
    const isStream =
      request.method === 'GET' &&
      request.url?.split('?', 1)[0] === streamPath &&
      request.headers.upgrade?.toLowerCase() === 'websocket';
    if (!isStream) respondWithoutUpgrade(server, request, socket);
    else if (!upgrades.emit('upgrade', request, socket, head)) socket.destroy();
  });
  return upgrades;
}

/** Node.js detaches the socket when it emits `upgrade`, so this function handles its events and closes it after the response. */
function respondWithoutUpgrade(server: http.Server, request: http.IncomingMessage, socket: Socket): void {
  const response = new http.ServerResponse(request);
  response.shouldKeepAlive = false;
  response.assignSocket(socket);
  socket.on('error', () => socket.destroy());
  socket.on('timeout', () => socket.destroy());
  socket.on('drain', () => response.emit('drain'));
  response.on('finish', () => socket.end(() => socket.destroy()));
  server.emit('request', request, response);
}
