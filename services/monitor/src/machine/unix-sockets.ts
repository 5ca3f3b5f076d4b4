/**
 * Reads the listening Unix sockets of the machine from /proc/net/unix, with their accepted and their waiting connections.
 * Without root, the kernel names neither end of such a connection. The server is therefore recognized by the path and the
 * owner of the socket's file, and the client stays unknown.
 */
import { groupBy } from '@starling/contract';
import { type Files, ifUnread, known, type Result, unknown, unknownIfUnread } from '@starling/telemetry/machine';
import { processesIn, usersOf } from './processes.ts';
import { serviceNameOf } from './unit-names.ts';
import type { Workload } from './workloads.ts';

export interface UnixListener {
  readonly path: string;
  /** The systemd service behind the socket; empty if it is unknown. */
  readonly unit: string;
  /** The inodes of the connections that the server has accepted. */
  readonly accepted: readonly string[];
  /** The number of connections that the server has not accepted yet. */
  readonly queued: number;
}

export interface UnixSocket {
  readonly path: string;
  readonly isListening: boolean;
  /** `0` for a connection that the server has not accepted yet. */
  readonly inode: string;
}

/** The unit behind a listening socket, and how often that unit has been searched for. */
interface Owner {
  readonly unit: string;
  readonly searches: number;
}

/** Matches a stream socket with a path, and captures its flags, inode and path. A connection has the path of its listener. */
const socketLine = /^\w+: \w+ \w+ (\w+) 0001 \w\w +(\d+) (\/.*)$/gm;
const listeningFlags = '00010000';
/** Every service is connected to the init system and its bus, and login sessions have sockets of their own. */
const plumbing = /^(?:\/var)?\/run\/(?:systemd|dbus|user)\//;
/** The users of this many units are compared with the owner of a socket. On a larger machine, only the path counts. */
const maxComparedUnits = 256;

export function parseUnixSockets(table: string): UnixSocket[] {
  return Array.from(table.matchAll(socketLine), ([, flags, inode = '', path = '']) => ({
    path,
    isListening: flags === listeningFlags,
    inode,
  }));
}

/** Sorts the sockets of one path into accepted and waiting connections. */
export function connectionsOf(sockets: readonly UnixSocket[]): Pick<UnixListener, 'accepted' | 'queued'> {
  const inodes = sockets.flatMap(({ isListening, inode }) => (isListening ? [] : inode));
  const accepted = inodes.filter((inode) => inode !== '0');
  return { accepted, queued: inodes.length - accepted.length };
}

export class UnixSockets {
  readonly #files: Files;
  readonly #workloads: () => readonly Workload[] | null;
  /** The owner of each listening socket, by inode. */
  #owners = new Map<string, Owner>();

  constructor(files: Files, workloads: () => readonly Workload[] | null) {
    this.#files = files;
    this.#workloads = workloads;
  }

  read(): Promise<Result<UnixListener[]>> {
    return this.#files
      .readAsync('/proc/net/unix')
      .then(async (table) =>
        table === '' ? unknown('/proc/net/unix cannot be read') : known(await this.#parse(table)),
      )
      .catch(unknownIfUnread);
  }

  async #parse(table: string): Promise<UnixListener[]> {
    const owners = new Map<string, Owner>();
    const listeners: UnixListener[] = [];
    for (const [path, ofPath] of groupBy(parseUnixSockets(table), (socket) => socket.path)) {
      if (plumbing.test(path)) continue;
      const listener = ofPath.find(({ isListening }) => isListening);
      const { accepted, queued } = connectionsOf(ofPath);
      // The table has the connections of the host to a socket in a container, but not the listener of that socket.
      if (listener === undefined) {
        listeners.push({ path, unit: '', accepted, queued });
        continue;
      }
      let owner = this.#owners.get(listener.inode) ?? { unit: '', searches: 0 };
      // A server opens its socket before it starts its workers, and systemd opens a socket before it starts the server.
      if (owner.unit === '' && owner.searches < (accepted.length + queued > 0 ? 8 : 2))
        owner = { unit: await this.#findUnit(path), searches: owner.searches + 1 };
      owners.set(listener.inode, owner);
      listeners.push({ path, unit: owner.unit, accepted, queued });
    }
    this.#owners = owners;
    return listeners;
  }

  /**
   * Finds the one service whose name is in the path, or else whose user owns the socket: `/run/php/php8.2-fpm.sock` is of
   * php8.2-fpm, and `/run/mysqld/mysqld.sock` is of the service that runs as `mysql`. A service that runs only as root is
   * left out, because its socket nearly always serves administration, like the socket of a container engine.
   */
  async #findUnit(path: string): Promise<string> {
    const ownGroup = /^0::(.+)$/m.exec(this.#files.read('/proc/self/cgroup'))?.[1];
    const services = (this.#workloads() ?? []).filter(
      (workload) => workload.path.startsWith('/system.slice/') && workload.name.endsWith('.service'),
    );
    const parts = path
      .replace(/^(?:\/var)?\/run\//, '')
      .split('/')
      .map((part) => part.replace(/\.sock(?:et)?$/, ''));
    const nameOf = ({ name }: Workload): string => serviceNameOf(name).replace(/@.*/, '');
    const uid = this.#files.stat(path)?.uid ?? 0;
    const similar = services.filter((service) => parts.includes(/^[a-z]+/.exec(nameOf(service))?.[0] ?? '/'));
    const ofUser = (candidates: readonly Workload[], isMatch: (users: number[]) => boolean): Workload[] =>
      uid === 0 || candidates.length > maxComparedUnits
        ? []
        : candidates.filter((service) => isMatch(usersOf(this.#files, service.directory)));
    const ofOwner = (): Workload[] => ofUser(services, (users) => users.includes(uid));
    // A similar name alone comes last, because mysqld_exporter begins like /run/mysqld/mysqld.sock.
    const searches: (() => readonly Workload[] | Promise<readonly Workload[]>)[] = [
      () => services.filter((service) => nameOf(service) === parts.at(-1)),
      () => services.filter((service) => parts.includes(nameOf(service))),
      () => ofUser(similar, (users) => users.includes(uid)),
      // An application and its worker share their user, so only the command line or the unit can tell them apart.
      () => this.#servicesThatName(path, ofOwner()),
      () => ofOwner().filter((service) => this.#runtimeDirectoriesOf(service).includes(parts[0] ?? '')),
      () => ofUser(services, (users) => users.length > 0 && users.every((user) => user === uid)),
      () => similar,
    ];
    for (const search of searches) {
      const [service, other] = await search();
      if (service === undefined || other !== undefined) continue;
      // No other service needs this node.
      return service.path !== ownGroup && usersOf(this.#files, service.directory).some((user) => user !== 0)
        ? service.name
        : '';
    }
    return '';
  }

  /** The kernel reads a command line from the memory of its process, so the read waits while that process hangs. */
  async #servicesThatName(path: string, services: readonly Workload[]): Promise<Workload[]> {
    const naming: Workload[] = [];
    for (const service of services) {
      for (const pid of processesIn(this.#files, service.directory)) {
        const commandLine = await this.#files.readAsync(`/proc/${pid}/cmdline`).catch(ifUnread);
        if (commandLine?.includes(path) !== true) continue;
        naming.push(service);
        break;
      }
    }
    return naming;
  }

  /** Returns the first parts of the folders below /run that the file of a unit declares. */
  #runtimeDirectoriesOf({ pathName }: Workload): string[] {
    const text =
      this.#files.read(`/etc/systemd/system/${pathName}`) || this.#files.read(`/lib/systemd/system/${pathName}`);
    const folders = /^RuntimeDirectory=(.*)$/m.exec(text)?.[1] ?? '';
    return folders.split(/\s+/).map((folder) => folder.replace(/\/.*/, ''));
  }
}
