/**
 * Finds the Unix sockets that containers share through a volume, as nginx and PHP-FPM often do. The server has the listener
 * in its `/proc/PID/net/unix`, and a possible client has the volume in its `/proc/PID/mountinfo`. Everybody can read both.
 * The kernel lists both ends of a connection in the namespace of the client.
 */
import { groupBy } from '@starling/contract';
import {
  type Files,
  ifUnread,
  known,
  type Mount,
  parseMounts,
  type Result,
  unknown,
  unknownIfUnread,
} from '@starling/telemetry/machine';
import { hasSeparateNetwork, type Namespace, type NetworkNamespaces } from './network-namespaces.ts';
import { connectionsOf, parseUnixSockets, type UnixListener } from './unix-sockets.ts';

export interface SharedSocket {
  /** The path in the server's container. */
  readonly path: string;
  readonly server: string;
  readonly clients: readonly Namespace[];
}

/** A server opens its socket some time after its container has started. */
const searchIntervalMs = 55_000;
/** A search reads two files of each container in one turn of the event loop. */
const maxContainers = 256;
/** A proxy keeps one or two connections to the socket of the container engine, and no request waits there. */
const minOutsideConnections = 3;

export class SharedSockets {
  readonly #files: Files;
  readonly #namespaces: Pick<NetworkNamespaces, 'ofContainers'>;
  #sockets: Result<readonly SharedSocket[]> = known([]);
  #searchedAtMs = Number.NEGATIVE_INFINITY;

  constructor(files: Files, namespaces: Pick<NetworkNamespaces, 'ofContainers'>) {
    this.#files = files;
    this.#namespaces = namespaces;
  }

  list(): Result<readonly SharedSocket[]> {
    const nowMs = this.#files.clock.now().monotonicMs;
    if (nowMs - this.#searchedAtMs < searchIntervalMs) return this.#sockets;
    this.#searchedAtMs = nowMs;
    try {
      this.#sockets = this.#search();
    } catch (error) {
      this.#sockets = unknownIfUnread(error);
    }
    return this.#sockets;
  }

  /** Returns each shared socket with the connections of its clients, under the name of the server's container. */
  async read(): Promise<Result<UnixListener[]>> {
    const shared = this.list();
    if (!shared.ok) return shared;
    const listeners = shared.value.map(async ({ path, server, clients }): Promise<UnixListener> => {
      const tables = await Promise.all(clients.map(({ pid }) => this.#files.readAsync(`/proc/${pid}/net/unix`)));
      const sockets = tables.flatMap(parseUnixSockets).filter((socket) => socket.path === path);
      // Two projects may use one path, and each socket needs its own baseline.
      return { path: `${server} ${path}`, unit: server, ...connectionsOf(sockets) };
    });
    return Promise.all(listeners).then(known, unknownIfUnread);
  }

  /**
   * Returns true if a container has several connections, or a queued connection, to a socket of no known container. That
   * is usually a socket of the host, whose own table does not show these connections.
   * @param directory the `/proc/PID/net` of the container
   */
  async hasOutsideServer(directory: string): Promise<boolean> {
    const shared = this.list();
    const sockets = parseUnixSockets((await this.#files.readAsync(`${directory}/unix`).catch(ifUnread)) ?? '');
    const listeners = [...(shared.ok ? shared.value : []), ...sockets.filter(({ isListening }) => isListening)];
    const knownPaths = new Set(listeners.map(({ path }) => path));
    const { accepted, queued } = connectionsOf(sockets.filter(({ path }) => !knownPaths.has(path)));
    return queued > 0 || accepted.length >= minOutsideConnections;
  }

  /** @throws ReadError */
  #search(): Result<SharedSocket[]> {
    const running = this.#namespaces.ofContainers();
    if (running === null) return unknown('the control groups cannot be read');
    if (running.length > maxContainers) return unknown(`Unix sockets are read in at most ${maxContainers} containers`);
    const containers = running
      .filter(({ pid }) => hasSeparateNetwork(this.#files, pid))
      .map((namespace) => ({
        namespace,
        volumes: this.#volumesOf(namespace.pid),
        paths: this.#listenedPathsOf(namespace.pid),
      }));
    const keyOf = ({ device, root }: Mount): string => `${device} ${root}`;
    const uses = containers.flatMap((container) =>
      [...new Set(container.volumes.map(keyOf))].map((key) => ({ key, container })),
    );
    const usesByVolume = groupBy(uses, ({ key }) => key);
    const sockets = containers.flatMap(({ namespace, volumes, paths }) =>
      paths.flatMap((path): SharedSocket | [] => {
        const volume = volumeAt(path, volumes);
        // A container that has the listener itself is the server, a replica of the server, or shares the server's network.
        const clients = (volume === undefined ? [] : (usesByVolume.get(keyOf(volume)) ?? []))
          .filter(({ container }) => !container.paths.includes(path))
          .map(({ container }) => container.namespace);
        return clients.length === 0 ? [] : { path, server: namespace.owner, clients };
      }),
    );
    return known(sockets);
  }

  #listenedPathsOf(pid: string): string[] {
    const sockets = parseUnixSockets(this.#files.read(`/proc/${pid}/net/unix`));
    return sockets.flatMap(({ path, isListening }) => (isListening ? path : []));
  }

  /** The runtime mounts the same parts of /proc, /sys and /dev into all containers. */
  #volumesOf(pid: string): Mount[] {
    const mounts = parseMounts(this.#files.read(`/proc/${pid}/mountinfo`));
    return mounts.filter(({ mountpoint }) => !/^\/(?:$|(?:proc|sys|dev)(?:\/|$))/.test(mountpoint));
  }
}

/** Returns the last volume that was mounted above a path. In nearly all images, /var/run is a link to /run. */
function volumeAt(path: string, volumes: readonly Mount[]): Mount | undefined {
  const paths = [path, path.replace(/^\/var\/run\//, '/run/')];
  return volumes.filter(({ mountpoint }) => paths.some((each) => each.startsWith(`${mountpoint}/`))).at(-1);
}
