/** Finds the configuration of each web server of the machine, and reads the configuration again when it has changed. */
import { ifUnread, orUnknown } from '../../../platform/machine/errors.js';
import type { Files } from '../../../platform/machine/files.js';
import { processesIn } from '../../../platform/machine/processes.js';
import { readApache } from './apache.js';
import { readCaddy } from './caddy.js';
import { ConfigurationFiles, type ServerConfiguration } from './configuration.js';
import { readNginx } from './nginx.js';

interface ServerKind {
  /** The name of the server's systemd unit and of its program. */
  readonly name: string;
  readonly mainFile: string;
  /** The option with which the server's command line names another main file. */
  readonly option: string;
  /** True if a reload that succeeds starts no new process. */
  readonly reloadsInPlace?: true;
  readonly read: (mainFile: string, files: ConfigurationFiles) => ServerConfiguration;
}

export interface WebServer extends ServerConfiguration {
  readonly name: string;
  /** True if some sites may be unknown, because a part of the configuration could not be read. */
  readonly isIncomplete: boolean;
  readonly isBroken?: boolean;
}

interface KnownServer {
  readonly mainFile: string;
  readonly files: ConfigurationFiles;
  /** What the files say. */
  readonly declared: WebServer;
  /** What the running server is taken to serve. */
  readonly server: WebServer;
  readonly pids: readonly string[];
}

/** The main file that one run of a server names, with a process of that run. */
interface Command {
  readonly pid: string;
  file?: string | undefined;
}

const kinds: readonly ServerKind[] = [
  { name: 'nginx', mainFile: '/etc/nginx/nginx.conf', option: '-c', read: readNginx },
  { name: 'openresty', mainFile: '/usr/local/openresty/nginx/conf/nginx.conf', option: '-c', read: readNginx },
  { name: 'apache2', mainFile: '/etc/apache2/apache2.conf', option: '-f', read: readApache },
  { name: 'httpd', mainFile: '/etc/httpd/conf/httpd.conf', option: '-f', read: readApache },
  { name: 'caddy', mainFile: '/etc/caddy/Caddyfile', option: '--config', read: readCaddy, reloadsInPlace: true },
];

export const webServerNames: readonly string[] = kinds.map(({ name }) => name);

export class WebServers {
  readonly #machine: Files;
  readonly #known = new Map<string, KnownServer>();
  readonly #commands = new Map<string, Command>();

  constructor(machine: Files) {
    this.#machine = machine;
  }

  isRunning(name: string): boolean {
    return orUnknown(() => this.#machine.stat(groupOf(name))) !== null;
  }

  /**
   * Returns the configuration of a server. The configuration that was read before still holds after a failed read, and while
   * the server is down, because the edit that keeps a server from starting may also hide its sites. A site that
   * has left the files stays until the server has loaded them, because a server whose reload fails keeps serving the site.
   */
  async read(name: string, isListening: boolean): Promise<WebServer | undefined> {
    const kind = kinds.find((candidate) => candidate.name === name);
    const known = this.#known.get(name);
    if (kind === undefined) return undefined;
    if (known !== undefined && !isListening) return known.server;
    const pids = orUnknown(() => processesIn(this.#machine, groupOf(name)));
    const namedFile = pids === null ? undefined : await this.#mainFileOf(kind, pids).catch(ifUnread);
    const mainFile = namedFile ?? known?.mainFile ?? kind.mainFile;
    const server = orUnknown((): WebServer => {
      const { files, declared } =
        known?.mainFile === mainFile && !known.files.hasChanged ? known : this.#readFiles(kind, mainFile);
      const isKept =
        known !== undefined &&
        lacksSite(declared, known.server) &&
        isUnloaded(kind, declared, known, pids ?? known.pids);
      const served = isKept ? known.server : declared;
      this.#known.set(name, { mainFile, files, declared, server: served, pids: pids ?? known?.pids ?? [] });
      return served;
    });
    return server ?? known?.server ?? { name, sites: [], isIncomplete: true };
  }

  #readFiles({ name, read }: ServerKind, mainFile: string): Pick<KnownServer, 'files' | 'declared'> {
    const files = new ConfigurationFiles(this.#machine);
    const configuration = read(mainFile, files);
    return { files, declared: { ...configuration, name, isIncomplete: files.isIncomplete, isBroken: files.isBroken } };
  }

  /** Returns undefined if the server's command line names no file, or if the server does not run. */
  async #mainFileOf({ name, option }: ServerKind, pids: readonly string[]): Promise<string | undefined> {
    const pattern = new RegExp(`[\\s\\0]${option}[\\s\\0=](/[^\\s\\0]+)`);
    const known = this.#commands.get(name);
    if (known !== undefined && pids.includes(known.pid)) return known.file;
    // The read of a command line waits while its process hangs on a dead mount. So each run of a server is read only once,
    // and no later scan waits for that read.
    const command: Command = { pid: pids[0] ?? '' };
    this.#commands.set(name, command);
    try {
      for (const pid of pids) command.file ??= pattern.exec(await this.#machine.readAsync(`/proc/${pid}/cmdline`))?.[1];
    } catch (error) {
      this.#commands.delete(name);
      throw error;
    }
    return command.file;
  }
}

function lacksSite(declared: WebServer, served: WebServer): boolean {
  if (declared === served) return false;
  const names = new Set(declared.sites.flatMap((site) => site.names));
  return served.sites.some((site) => site.names.some((name) => !names.has(name)));
}

/**
 * Returns true if the server cannot have loaded its files: they have just got an error, or the workers that a reload replaces
 * still run. A configuration that has always seemed broken has code of another language, such as Lua.
 */
function isUnloaded(kind: ServerKind, declared: WebServer, known: KnownServer, pids: readonly string[]): boolean {
  if (declared.isBroken === true && known.server.isBroken !== true) return true;
  return kind.reloadsInPlace !== true && pids.length > 1 && pids.join() === known.pids.join();
}

function groupOf(name: string): string {
  return `/sys/fs/cgroup/system.slice/${name}.service`;
}
