/**
 * Names containers without privileges. Only root may ask a container runtime, but everybody can read the command lines of
 * the helpers: Podman's `conmon` has its container's name, and `docker-proxy` has a port and its container's address.
 */
import type { Files } from '@starling/telemetry/machine';
import { isContainerUnit, publicUnitName } from './unit-names.ts';

/** The fields of a workload (workloads.ts) by which a container is recognized. */
type Workload = Readonly<Record<'name' | 'path' | 'pathName' | 'directory', string>>;

/** Matches shells and init programs that only launch a container's real program. */
const starterPattern =
  /^(?:(?:ba|da|a)?sh|(?:docker-|dumb-)?init|tini.*|catatonit|s6-.*|runc.*|pause|.*entrypo.*|.*\.sh)$/;
const maxProgramCandidates = 8;
/** Docker runs up to two helpers for each published port. */
const maxHelpers = 2_048;

/** Returns a name such as `container blog` or `container 5d5d5d5d5d5d (postgres)`, or null while only the id is known. */
export function nameContainer(files: Files, directory: string, nameById: string): string | null {
  const ids = processesIn(files, directory).slice(0, maxProgramCandidates);
  const parents = ids.flatMap((id) => /\) \S (\d+) /.exec(files.read(`/proc/${id}/stat`))?.[1] ?? []);
  const [name] = podmanNames(files, parents);
  if (name !== undefined) return name;
  const program = ids.map((id) => programOf(files, id)).find((other) => other !== '' && !starterPattern.test(other));
  return program === undefined ? null : `${nameById} (${program})`;
}

/** Finds the containers behind published ports. Use an instance for one scan only, because it caches what it reads. */
export class PublishedPorts {
  readonly #files: Files;
  readonly #containers: readonly Workload[];
  readonly #texts = new Map<string, string>();

  constructor(files: Files, workloads: readonly Workload[]) {
    const read = (path: string): string => {
      const text = this.#texts.get(path) ?? files.read(path);
      this.#texts.set(path, text);
      return text;
    };
    this.#files = { ...files, read };
    this.#containers = workloads.filter(({ pathName }) => isContainerUnit(pathName));
  }

  /** Returns the name of the container that a cgroup belongs to. A container on the host's network opens its own ports. */
  containerIn(group: string): string | undefined {
    return this.#containers.find(({ path }) => `${group}/`.startsWith(`${path}/`))?.name;
  }

  /**
   * Returns the name of the Podman container that has published a socket of the given cgroup and user, or undefined if Podman
   * has not opened the socket, or null if the container has not started yet. Only root could see which process holds a socket,
   * so some names are a guess.
   */
  podmanContainerOf(group: string, uid: string): string | null | undefined {
    const files = this.#files;
    const helpers = /^\/./.test(group) ? this.#helpersIn(group) : [];
    // Below a systemd unit, `conmon` stays in the cgroup of the socket. Otherwise `conmon` gets a scope of its own.
    const names = podmanNames(files, helpers);
    if (names.length > 0) return names.length === 1 ? names[0] : 'podman';
    const containersBelow = (parent: string): Workload[] =>
      this.#containers.filter(
        ({ path, directory }) =>
          path.startsWith(parent) && files.stat(directory.replace('/libpod-', '/libpod-conmon-')) !== null,
      );
    // `sudo podman` opens the socket in the login session, which may have ended since.
    if (uid === '0' && /^unreachable|\/session-\w+\.scope$/.test(group)) {
      const [first, second] = containersBelow('/machine.slice/libpod-');
      return first && `probably ${second === undefined ? first.name : 'podman'}`;
    }
    if (!/\/podman-\d+\.scope$/.test(group)) return undefined;
    const candidates = containersBelow(`/user.slice/user-${uid}.slice/`);
    // Rootless Podman leaves its network helpers in a scope of their own. They start just before their container.
    const helpedAt = startTicksOf(files, helpers[0]);
    const delayOf = ({ directory }: Workload): number =>
      startTicksOf(files, processesIn(files, directory)[0]) - helpedAt;
    const [first] = candidates.filter((container) => delayOf(container) >= 0).sort((a, b) => delayOf(a) - delayOf(b));
    return first === undefined ? null : `${candidates.length === 1 ? '' : 'probably '}${first.name}`;
  }

  /**
   * Returns the name of the Docker container to which a port is forwarded. Returns undefined if no proxy serves the port, and
   * null if the container has not started yet.
   */
  dockerContainerOf(group: string, port: number): string | null | undefined {
    const files = this.#files;
    const proxy = this.#helpersIn(group).find(
      (id) => programOf(files, id) === 'docker-proxy' && optionOf(files, id, '-host-port') === String(port),
    );
    const address = proxy === undefined ? undefined : optionOf(files, proxy, '-container-ip');
    if (address === undefined) return undefined;
    const hasAddress = ({ directory }: Workload): boolean => {
      const [id] = processesIn(files, directory);
      return id !== undefined && addressesOf(files, id).includes(address);
    };
    return this.#containers.find(hasAddress)?.name ?? null;
  }

  #helpersIn(group: string): string[] {
    return idsIn(this.#files, `/sys/fs/cgroup${group}`).slice(0, maxHelpers);
  }
}

/** Returns the container names in the command lines of the `conmon` processes among `ids`. */
function podmanNames(files: Files, ids: readonly string[]): string[] {
  const names = ids.flatMap((id) => (programOf(files, id) === 'conmon' ? (optionOf(files, id, '-n') ?? []) : []));
  return names.filter((name) => /^[\w.-]{1,253}$/.test(name)).map((name) => `container ${publicUnitName(name)}`);
}

/** Returns the IPv4 addresses in the network namespace of a process, except the loopback addresses. */
export function addressesOf(files: Files, id: string): string[] {
  const routes = files.read(`/proc/${id}/net/fib_trie`).matchAll(/-- (?!127\.)(\S+)\s+\/32 host LOCAL/g);
  return [...new Set(Array.from(routes, ([, address = '']) => address))];
}

/** The runtime `crun` keeps the processes of a container in a child cgroup. */
export function processesIn(files: Files, directory: string): string[] {
  const ids = idsIn(files, directory);
  return ids.length > 0 ? ids : idsIn(files, `${directory}/container`);
}

function idsIn(files: Files, directory: string): string[] {
  return files.read(`${directory}/cgroup.procs`).match(/^[1-9]\d*$/gm) ?? [];
}

function startTicksOf(files: Files, id: string | undefined): number {
  return id === undefined
    ? Number.NaN
    : Number(
        files
          .read(`/proc/${id}/stat`)
          .replace(/^.*\) /s, '')
          .split(' ')[19],
      );
}

function programOf(files: Files, id: string): string {
  return files.read(`/proc/${id}/comm`).trim();
}

function optionOf(files: Files, id: string, option: string): string | undefined {
  const args = files.read(`/proc/${id}/cmdline`).split('\0');
  return args.includes(option) ? args[args.indexOf(option) + 1] : undefined;
}
