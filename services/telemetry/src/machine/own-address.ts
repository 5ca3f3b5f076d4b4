/**
 * Lets several nodes share one machine, as in the local demo cluster. Each node has its own address in 127.0.0.0/8, and sees
 * only the TCP sockets at that address. So a port belongs to one node, and a connection between two addresses is a dependency.
 */
import type { Host } from './host.ts';

/** 127.0.0.1 as /proc/net prints it. All nodes connect from this address, so its connections belong to no node. */
const sharedAddress = '0100007F';
const otherTables = /^\/proc\/net\/(?:tcp6|udp6?)$/;

export function withOwnAddress(host: Host, address: string): Host {
  const hex = Buffer.from(address.split('.').map(Number)).swap32().toString('hex').toUpperCase();
  const isOwn = (line: string): boolean => line.includes(`: ${hex}:`) && !line.includes(` ${sharedAddress}:`);
  const filter = (path: string, text: string): string => {
    if (path !== '/proc/net/tcp') return otherTables.test(path) ? '' : text;
    const [heading, ...sockets] = text.split('\n');
    return [heading, ...sockets.filter(isOwn), ''].join('\n');
  };
  return {
    ...host,
    system: { ...host.system, ownAddress: address },
    read: (path, options) => filter(path, host.read(path, options)),
    readAsync: async (path) => filter(path, await host.readAsync(path)),
    interfaces: () => ({}),
  };
}
