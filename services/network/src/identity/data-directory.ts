/** The data directory: created if it is missing, and used by one process at a time. */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, open, readdir, rename, stat, unlink } from 'node:fs/promises';
import { connect, createServer, type Server } from 'node:net';
import { dirname, join, resolve } from 'node:path';
import { fileError, IdentityError } from './identity-error.ts';

/**
 * Creates the directory and its missing parents, accessible to the owner only. The `recursive` option of mkdir is not used:
 * where the kernel refuses with ENOENT although the parent exists (/proc), Node.js retries forever.
 * @throws IdentityError
 */
export async function makeDirectory(path: string): Promise<void> {
  const missing: string[] = [];
  for (let at = resolve(path); !existsSync(at) && at !== dirname(at); at = dirname(at)) missing.push(at);
  for (const at of missing.reverse()) {
    await mkdir(at, { mode: 0o700 }).catch(async (error: unknown) => {
      // Another process may have created it in the meantime.
      const status = await stat(at).catch(() => null);
      if (status?.isDirectory() !== true) throw fileError('unwritable', 'create the directory', path, error);
    });
  }
}

const claimPrefix = 'claim-';
const unfinishedPrefix = 'claiming-';
/** The longest path that every system accepts for a socket, bytes. */
const maxSocketPathBytes = 103;

/**
 * Locks the directory for this process, by listening on sockets, which the kernel closes when the process dies. The
 * first has no file: it also works on a full disk and on file systems without sockets (exFAT, shared folders), but only
 * processes in the same network namespace see it. Other users could block it, as they could block the port of the node.
 * The second, a claim, is a socket in the directory that processes in other containers see. Each process makes its
 * claim before it looks for others, so of two that start at once, at most one continues. Returns how to release the
 * lock.
 * @throws IdentityError `in-use` when another process, or this process, holds the directory.
 */
export async function lockDirectory(path: string): Promise<() => Promise<void>> {
  const directory = await open(path).catch((error: unknown) => {
    throw fileError('unreadable', 'open', path, error);
  });
  const name = randomBytes(6).toString('hex');
  const claim = join(path, claimPrefix + name);
  // Only Linux has sockets without a file, and reaches longer paths through the descriptor of the directory.
  const isLinux = process.platform === 'linux';
  const inDirectory = (file: string) => {
    const direct = join(path, file);
    if (Buffer.byteLength(direct) <= maxSocketPathBytes) return direct;
    if (!isLinux) throw Object.assign(new Error('The path is too long'), { code: 'ENAMETOOLONG' });
    return `/proc/self/fd/${directory.fd}/${file}`;
  };
  const servers: Server[] = [];
  const release = async () => {
    await unlink(claim).catch(() => undefined);
    await Promise.all(servers.map((server) => new Promise<void>((resolve) => server.close(() => resolve()))));
    await directory.close();
  };
  try {
    const { dev, ino } = await directory.stat();
    if (isLinux) servers.push(await listen(`\0starling-node/${dev}/${ino}`));
    try {
      servers.push(await listen(inDirectory(unfinishedPrefix + name)));
      // Renamed only when it listens, so that no process mistakes a new claim for a dead one.
      await rename(join(path, unfinishedPrefix + name), claim);
    } catch (error) {
      if (!isLinux) throw error;
      // The first socket has to suffice. If the directory is not writable at all, writing the incarnation reports it.
    }
    await throwIfLocked(path, claimPrefix + name, inDirectory);
    return release;
  } catch (error) {
    await release();
    if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') throw inUseError(path);
    throw error instanceof IdentityError ? error : fileError('unwritable', 'lock', path, error);
  }
}

function inUseError(path: string): IdentityError {
  return new IdentityError(
    'in-use',
    `Another process uses the data directory ${path}. Stop it, or give this node its own directory with STARLING_DATA_DIR.`,
  );
}

async function throwIfLocked(path: string, own: string, inDirectory: (file: string) => string): Promise<void> {
  const others = (await readdir(path)).filter(
    (name) => (name.startsWith(claimPrefix) || name.startsWith(unfinishedPrefix)) && name !== own,
  );
  const dead: string[] = [];
  for (const name of others) {
    if (!(await isListening(inDirectory(name)))) dead.push(name);
    else if (name.startsWith(claimPrefix)) throw inUseError(path);
  }
  // Only the process that keeps the lock removes dead claims.
  for (const name of dead) await unlink(join(path, name)).catch(() => undefined);
}

function listen(path: string): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer((connection) => connection.destroy());
    server.once('error', reject);
    server.listen({ path, exclusive: true }, () => resolve(server.unref()));
  });
}

/** Also true when the result is unclear: two processes with one key do more harm than a process that does not start. */
function isListening(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const connection = connect(path);
    const end = (listening: boolean) => {
      connection.destroy();
      resolve(listening);
    };
    connection.once('connect', () => end(true));
    connection.once('error', (error: NodeJS.ErrnoException) =>
      end(error.code !== 'ECONNREFUSED' && error.code !== 'ENOENT'),
    );
  });
}
