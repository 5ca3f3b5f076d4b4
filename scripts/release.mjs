/**
 * `npm run release`: puts everything that belongs to a version into the folder `release`: the npm package, Debian packages
 * and archives with Node.js inside, images as OCI archives, the chart, a list of the packages in each image (SBOM) and checksums. It publishes nothing, and prints the
 * commands that do.
 *
 *     npm run release -- --registry ghcr.io/example --platforms linux/amd64,linux/arm64 --tag v0.11.0
 *
 * Without `--platforms`, the images are for the CPU of this machine. `--tag` only checks that a git tag names the version.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { buildPackages } from './packaging/build.mjs';
import { describeImage } from './packaging/components.mjs';
import { requireBuild } from './build.ts';
import { fail, requirePackages, root, step } from './setup.ts';

const { values } = parseArgs({
  options: {
    registry: { type: 'string', default: 'localhost' },
    platforms: { type: 'string' },
    tag: { type: 'string' },
  },
});
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
/** The targets of the Dockerfile. */
const images = ['node', 'ui'];
const folder = join(root, 'release');
const chart = readFileSync(join(root, 'charts', 'starling', 'Chart.yaml'), 'utf8');

requireRelease();
requirePackages();
await requireBuild();
rmSync(folder, { recursive: true, force: true });
mkdirSync(folder);
const build = canRun('docker', 'info') ? buildWithDocker : buildWithBuildah;
for (const target of images) {
  const name = `starling-${target}`;
  build(target, `${values.registry}/${name}:${version}`, join(folder, `${name}-${version}.oci.tar`));
  writeFileSync(join(folder, `${name}-${version}.cdx.json`), `${JSON.stringify(describeImage(target), null, 2)}\n`);
}
packageChart();
step('Packing the npm package', 'npm', ['pack', '--silent', `--pack-destination=${folder}`]);
for (const processor of ['x64', 'arm64']) {
  process.stdout.write(`Building the packages for ${processor} ...\n`);
  buildPackages({ tarball: join(folder, `starling-telemetry-${version}.tgz`), processor, folder });
}
const sums = readdirSync(folder).map(
  (file) =>
    `${createHash('sha256')
      .update(readFileSync(join(folder, file)))
      .digest('hex')}  ${file}\n`,
);
writeFileSync(join(folder, 'SHA256SUMS'), sums.join(''));
process.stdout.write(`
release/ has version ${version}:
${sums.join('')}
To publish it:
${images
  .map(
    (target) =>
      `  skopeo copy --all oci-archive:release/starling-${target}-${version}.oci.tar docker://${values.registry}/starling-${target}:${version}\n`,
  )
  .join('')}  helm push release/starling-${version}.tgz oci://${values.registry}/charts
`);

function requireRelease() {
  if (values.tag !== undefined && values.tag !== `v${version}`)
    fail(`The tag ${values.tag} does not name the version in package.json. Push the tag v${version} instead.`);
  if (values.platforms?.split(',').some((platform) => !['linux/amd64', 'linux/arm64'].includes(platform)))
    fail(`--platforms takes linux/amd64, linux/arm64, or both with a comma between, not "${values.platforms}".`);
  for (const field of [`version: ${version}`, `appVersion: "${version}"`])
    if (!chart.split('\n').includes(field))
      fail(`charts/starling/Chart.yaml lacks "${field}", the version in package.json.`);
  if (run('git', ['status', '--porcelain']).stdout !== '')
    fail('There are uncommitted changes. Commit them first, so that the release can be built again.');
  if (!canRun('docker', 'info') && !canRun('buildah', 'version'))
    fail('Docker (running) or Buildah is needed to build the images.');
  if (!canRun('dpkg-deb', '--version')) fail('dpkg-deb (the package dpkg) is needed to build the Debian packages.');
  if (!canRun('helm', 'version')) fail('Helm is needed to package the chart: https://helm.sh/docs/intro/install/');
}

function buildWithDocker(target, name, file) {
  if (values.platforms !== undefined) {
    const options = [`--platform=${values.platforms}`, '--provenance=false', `--output=type=oci,dest=${file}`];
    step(`Building ${name}`, 'docker', ['buildx', 'build', ...options, `--target=${target}`, `--tag=${name}`, '.']);
    return;
  }
  step(`Building ${name}`, 'docker', ['build', '--quiet', `--target=${target}`, `--tag=${name}`, '.']);
  // Since version 25, this is an OCI layout.
  step(`Saving ${file}`, 'docker', ['save', `--output=${file}`, name]);
}

function buildWithBuildah(target, name, file) {
  const options = ['--quiet', '--layers', '--pull=false', '--network=host'];
  if (values.platforms !== undefined) {
    // A manifest of an earlier run would keep its images.
    spawnSync('buildah', ['manifest', 'rm', name], { stdio: 'ignore' });
    const platforms = [`--platform=${values.platforms}`, `--manifest=${name}`];
    step(`Building ${name}`, 'buildah', ['build', ...options, ...platforms, `--target=${target}`, '.']);
    step(`Saving ${file}`, 'buildah', ['manifest', 'push', '--quiet', '--all', name, `oci-archive:${file}:${version}`]);
    return;
  }
  step(`Building ${name}`, 'buildah', ['build', ...options, `--target=${target}`, `--tag=${name}`, '.']);
  step(`Saving ${file}`, 'buildah', ['push', '--quiet', name, `oci-archive:${file}:${version}`]);
}

/** The chart names the images of this release. */
function packageChart() {
  const copy = mkdtempSync(join(tmpdir(), 'starling-chart-'));
  cpSync(join(root, 'charts', 'starling'), copy, { recursive: true });
  const list = images.map(
    (target) => `    - name: starling-${target}\n      image: ${values.registry}/starling-${target}:${version}\n`,
  );
  writeFileSync(join(copy, 'Chart.yaml'), `${chart.trimEnd()}\n  artifacthub.io/images: |\n${list.join('')}`);
  const defaults = readFileSync(join(copy, 'values.yaml'), 'utf8');
  writeFileSync(join(copy, 'values.yaml'), defaults.replace(/^( {2}registry: )localhost$/m, `$1${values.registry}`));
  step('Packaging the chart', 'helm', ['package', copy, `--destination=${folder}`]);
  rmSync(copy, { recursive: true });
}

function canRun(program, command) {
  return spawnSync(program, [command], { stdio: 'ignore' }).status === 0;
}

function run(command, args) {
  const result = spawnSync(command, args, { cwd: root, encoding: 'utf8', maxBuffer: 2 ** 26 });
  if (result.status !== 0) fail(`${command} ${args.join(' ')} failed: ${result.stderr}`);
  return result;
}
