/**
 * Names containers without privileges. Only root may ask a container runtime, but everybody can read the command lines of
 * the helpers: Podman's `conmon` has its container's name, and `docker-proxy` has a port and its container's address.
 */
import type { Files } from './files.js';
import { publicUnitName } from './unit-names.js';
import type { Workload } from './workloads.js';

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
    this.#containers = workloads.filter(({ pathName }) => pathName.startsWith('container '));
  }

  /** Returns the name of the container that a cgroup belongs to. A container on the host's network opens its own ports. */
  containerIn(group: string): string | undefined {
    return this.#containers.find(({ path }) => `${group}/`.startsWith(`${path}/`))?.name;
  }

  /** Returns the names of the Podman containers whose helpers run in a cgroup. These helpers hold the published ports. */
  podmanContainersOf(group: string): string[] {
    return podmanNames(this.#files, this.#helpersIn(group));
  }

  /** Returns the names of the containers that root runs with Podman. */
  rootfulContainers(): string[] {
    return this.#containers.flatMap(({ path, name }) => (path.startsWith('/machine.slice/libpod-') ? name : []));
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
      const routes = id === undefined ? '' : files.read(`/proc/${id}/net/fib_trie`);
      return routes.replace(/\s+/g, ' ').includes(`-- ${address} /32 host LOCAL`);
    };
    return this.#containers.find(hasAddress)?.name ?? null;
  }

  #helpersIn(group: string): string[] {
    return idsIn(this.#files, `/sys/fs/cgroup${group}`).slice(0, maxHelpers);
  }
}

/** Returns the container names in the command lines of those processes that are `conmon`. */
function podmanNames(files: Files, ids: readonly string[]): string[] {
  const names = ids.flatMap((id) => (programOf(files, id) === 'conmon' ? (optionOf(files, id, '-n') ?? []) : []));
  return names.filter((name) => /^[\w.-]{1,253}$/.test(name)).map((name) => `container ${publicUnitName(name)}`);
}

/** The runtime `crun` keeps the processes of a container in a child cgroup. */
function processesIn(files: Files, directory: string): string[] {
  const ids = idsIn(files, directory);
  return ids.length > 0 ? ids : idsIn(files, `${directory}/container`);
}

function idsIn(files: Files, directory: string): string[] {
  return files.read(`${directory}/cgroup.procs`).match(/^[1-9]\d*$/gm) ?? [];
}

function programOf(files: Files, id: string): string {
  return files.read(`/proc/${id}/comm`).trim();
}

function optionOf(files: Files, id: string, option: string): string | undefined {
  const args = files.read(`/proc/${id}/cmdline`).split('\0');
  return args.includes(option) ? args[args.indexOf(option) + 1] : undefined;
}
