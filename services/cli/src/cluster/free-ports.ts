/** Finds free ports of the loopback address. */
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';
import { CommandError } from '../usage.ts';

/** Below the range that Linux uses for outgoing connections. */
const range = { first: 20_000, end: 32_000 } as const;
const maxTries = 2_000;
/** Nothing else uses this address. A process that binds a port there has claimed that port (`claim`). */
const claimHost = '127.255.255.254';

/** The ports that this process has claimed. */
const claimedPorts = new Set<number>();

type Release = () => Promise<void>;

function reserveTcp(port: number): Promise<Release | null> {
  const server = createServer();
  return new Promise((resolve) =>
    server
      .once('error', () => resolve(null))
      .listen(port, '127.0.0.1', () => resolve(() => new Promise((closed) => server.close(() => closed())))),
  );
}

function reserveUdp(port: number): Promise<Release | null> {
  const socket = createSocket('udp4');
  const release: Release = () => new Promise((closed) => socket.close(() => closed()));
  return new Promise((resolve) =>
    socket
      .once('error', () => void release().then(() => resolve(null)))
      .bind(port, '127.0.0.1', () => resolve(release)),
  );
}

/**
 * Keeps the port from other callers on this machine until this process ends, since the program that gets it may bind it only
 * seconds later. Returns whether nobody else has claimed it. macOS cannot bind the address of the claims, so two
 * processes may get the same port there.
 */
function claim(port: number): Promise<boolean> {
  if (claimedPorts.has(port)) return Promise.resolve(false);
  claimedPorts.add(port);
  const socket = createSocket('udp4').unref();
  return new Promise((resolve) =>
    socket
      .once('error', ({ code }: NodeJS.ErrnoException) => socket.close(() => resolve(code !== 'EADDRINUSE')))
      .bind(port, claimHost, () => resolve(true)),
  );
}

/** Null for a port that is in use. */
async function reserve(port: number): Promise<Release | null> {
  const tcp = await reserveTcp(port);
  if (tcp === null) return null;
  const udp = await reserveUdp(port);
  const release = async () => void (await Promise.all([tcp(), udp?.()]));
  if (udp !== null && (await claim(port))) return release;
  await release();
  return null;
}

/** Ports that are free for TCP and for UDP. No other call on this machine returns them while this process runs. */
export async function freePorts(count: number): Promise<number[]> {
  const reserved = new Map<number, Release>();
  for (let tries = 0; reserved.size < count && tries < maxTries; tries++) {
    const port = randomInt(range.first, range.end);
    const release = reserved.has(port) ? null : await reserve(port);
    if (release !== null) reserved.set(port, release);
  }
  await Promise.all([...reserved.values()].map((release) => release()));
  if (reserved.size < count)
    throw new CommandError(
      `Not enough free ports from ${range.first} to ${range.end - 1} on 127.0.0.1: ${count} are needed. Stop the processes that use them (ss -lnp).`,
    );
  return [...reserved.keys()];
}

/** The error code of the system, such as EADDRINUSE, when this TCP port is not available; otherwise null. */
export async function portErrorCode(port: number, address = '127.0.0.1'): Promise<string | null> {
  const server = createServer();
  return new Promise((resolve) => {
    server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    server.listen(port, address, () => server.close(() => resolve(null)));
  });
}
