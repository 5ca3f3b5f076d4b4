/** Copies the checkout without the monitor into an empty folder: `node test/support/copy-without-monitor.ts FOLDER`. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fail, root } from '../../scripts/setup.ts';

const monitorFolders = ['services/monitor/', 'services/cli/src/monitor/', 'ui/src/monitor/'];

export function copyWithoutMonitor(copy: string): void {
  const listing = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const files = execFileSync('git', listing, { cwd: root, encoding: 'utf8' })
    .split('\0')
    .filter((file) => file !== '' && existsSync(join(root, file)))
    .filter((file) => !monitorFolders.some((folder) => file.startsWith(folder)));
  // npm links each workspace by a relative path, so the copied links lead to the copy's workspaces.
  const packageFolders = globSync('{.,services/!(monitor),test,ui}/node_modules', { cwd: root });
  for (const path of [...files, ...packageFolders])
    cpSync(join(root, path), join(copy, path), {
      recursive: true,
      verbatimSymlinks: true,
      preserveTimestamps: true,
      filter: (source) => !source.endsWith('/node_modules/.cache'),
    });

  deleteLines(copy, '{services/*,ui}/src/plug-ins.ts', /monitor/i);
  for (const manifest of globSync('{services/*,test,ui}/package.json', { cwd: copy }))
    deleteDependency(join(copy, manifest));
}

function deleteLines(copy: string, files: string, unwanted: RegExp): void {
  for (const file of globSync(files, { cwd: copy })) {
    const lines = readFileSync(join(copy, file), 'utf8').split('\n');
    writeFileSync(join(copy, file), lines.filter((line) => !unwanted.test(line)).join('\n'));
  }
}

function deleteDependency(file: string): void {
  const manifest = JSON.parse(readFileSync(file, 'utf8')) as { dependencies?: Record<string, string> };
  delete manifest.dependencies?.['@starling/monitor'];
  writeFileSync(file, `${JSON.stringify(manifest, null, 2)}\n`);
}

if (import.meta.main) copyWithoutMonitor(process.argv[2] ?? fail('Name the folder for the copy.'));
