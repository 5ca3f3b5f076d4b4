/** `npm run deb [-- arm64]`: builds the Debian package and the archive into the folder `release`. Needs only dpkg-deb. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fail, root, step } from '../setup.ts';
import { buildPackages } from './build.mjs';

const processors = new Map([
  ['amd64', 'x64'],
  ['x64', 'x64'],
  ['arm64', 'arm64'],
]);
const [wanted = process.arch] = process.argv.slice(2);
const processor = processors.get(wanted);
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const folder = join(root, 'release');

if (processor === undefined) fail(`There is no package for "${wanted}". Run: npm run deb -- amd64, or arm64.`);
if (spawnSync('dpkg-deb', ['--version']).status !== 0)
  fail('dpkg-deb (the package dpkg) is needed to build the Debian package.');
mkdirSync(folder, { recursive: true });
// Packing installs the dependencies and builds the sources.
step('Packing the npm package', 'npm', ['pack', '--silent', `--pack-destination=${folder}`]);
process.stdout.write('Compressing the packages, which takes about a minute ...\n');
const { deb, archive } = buildPackages({
  tarball: join(folder, `starling-telemetry-${version}.tgz`),
  processor,
  folder,
});
process.stdout.write(`${deb}\n${archive}\n`);
