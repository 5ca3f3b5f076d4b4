/** Records the files that Node.js really loads for a program. Imports of types, and imports that never run, do not count. */
import { execFileSync } from 'node:child_process';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = join(import.meta.dirname, '..', '..');

const registration = `import { writeSync } from 'node:fs';
import { registerHooks } from 'node:module';

registerHooks({
  load(url, context, nextLoad) {
    writeSync(1, 'loaded ' + url + '\\n');
    return nextLoad(url, context);
  },
});`;

/** With these flags, Node.js prints each file that it imports. `loadedModulesIn` reads that output. */
export const moduleLoggingFlags = ['--import', `data:text/javascript,${encodeURIComponent(registration)}`];

/** Returns the imported files, relative to the root of the repository. */
export function loadedModulesIn(output: string): string[] {
  return Array.from(output.matchAll(/^loaded (file:.+)$/gm), ([, url = '']) => relative(root, fileURLToPath(url)));
}

/** Runs an ES module in a new process at the root of the repository, and returns the imported files. */
export function modulesLoadedBy(program: string): string[] {
  const options = { cwd: root, input: program, encoding: 'utf8' } as const;
  return loadedModulesIn(execFileSync(process.execPath, [...moduleLoggingFlags, '--input-type=module'], options));
}
