/**
 * Finds the applications that Apache serves below a path. The packages of Debian and Red Hat declare such an application
 * with a line like `Alias /mediawiki /var/lib/mediawiki`, and leave `/` to a default page that outlives every fault.
 */
import { type Files, ifUnread } from '@starling/telemetry/machine';
import { literalPathOf, shortestPaths } from '../names.ts';
import type { Alias } from './configuration.ts';

const maxFolders = 100;

export class Aliases {
  readonly #files: Pick<Files, 'readAsync'>;
  /** The folders that hold an application. A later fault of a disk must not withdraw the entrance. */
  #applications: ReadonlySet<string> = new Set();

  constructor(files: Pick<Files, 'readAsync'>) {
    this.#files = files;
  }

  /** Looks for PHP applications behind all aliases of the machine. A folder of static files has no front page. */
  async update(aliases: readonly Alias[]): Promise<void> {
    const applications = new Set<string>();
    const folders = new Set(aliases.flatMap(([, folder]) => (/^\/[\w./-]+$/.test(folder) ? folder : [])));
    for (const folder of [...folders].slice(0, maxFolders))
      if (this.#applications.has(folder) || (await this.#files.readAsync(`${folder}/index.php`).catch(ifUnread)))
        applications.add(folder);
    this.#applications = applications;
  }

  pathsOf(aliases: readonly Alias[]): string[] {
    const applications = aliases.flatMap(([declared, folder]) => {
      // Without the last slash, Apache itself would answer with a redirect.
      const path = literalPathOf(declared.replace(/\/?$/, '/'));
      return path !== null && this.#applications.has(folder) ? { path, folder } : [];
    });
    return shortestPaths(applications, ({ folder }) => folder).map(({ path }) => path);
  }
}
