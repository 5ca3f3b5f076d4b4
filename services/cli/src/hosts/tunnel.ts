/** Reaches the gateway of a host through the user's own ssh, for as long as one command runs. */
import { mkdtempSync, rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CommandError } from '../usage.ts';
import { spawnSsh } from './ssh.ts';

const readyLine = 'starling-tunnel-is-open';

/**
 * Forwards a Unix socket to `url` as the host sees it, and returns the socket's path. Other users of this machine could
 * connect to a TCP port, but not to this socket.
 * @throws CommandError
 */
export function openTunnel(destination: string, { hostname, port, protocol }: URL): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'starling-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  const socketPath = join(folder, 'gateway');
  const forwarding = `${socketPath}:${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`;
  // `cat` ends when this process closes its standard input, so ssh never outlives the command.
  const args = ['-o', 'ExitOnForwardFailure=yes', '-L', forwarding, '--', destination, `echo ${readyLine}; cat`];
  return new Promise((resolve, reject) => {
    const child = spawnSsh(args, reject);
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output = output.slice(-readyLine.length) + text;
      if (!output.includes(readyLine)) return;
      child.unref();
      for (const pipe of [child.stdin, child.stdout, child.stderr]) (pipe as Socket).unref();
      resolve(socketPath);
    });
    child.once('close', () =>
      reject(new CommandError(`ssh to ${destination} failed, for the reason above. Try "ssh ${destination}" first.`)),
    );
  });
}
