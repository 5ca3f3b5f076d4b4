/** Turns the npm package into a Debian package and a tar archive for each processor. Both contain Node.js. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildCodeCache } from '../code-cache.ts';
import { root } from '../setup.ts';

const packageFiles = join(root, 'services', 'cli', 'packaging');
const nodeVersion = '26.15.1';
const quicBinary = '@matrixai/quic-linux-x64';
/** By the name that Node.js has for the processor. `integrity` is that of the npm package with Node.js for it. */
const processors = {
  x64: {
    debian: 'amd64',
    integrity: 'sha512-82fwYN3CqtVzekJVN9X42nvUc15qwR7kfgT0+njmxH/edUbwyqicOE+8pZ0CMxFqb1lZRi6kUjpoN7JQ5fkmLQ==',
  },
  arm64: {
    debian: 'arm64',
    integrity: 'sha512-NK7EaNKQmgpHGI3bk48eZsXdgLUlg5Bj3kFw0xZqdDcNnZqlIZzcmUeR9NmMTIanFSIpVzrcTi9zOzfdFoyxFQ==',
  },
};
const { version, description } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));

/**
 * Needs dpkg-deb and GNU tar. Returns the paths of the two files.
 * @param {{ tarball: string, processor: 'x64' | 'arm64', folder: string, isCompressed?: boolean }} options
 * @returns {{ deb: string, archive: string }}
 */
export function buildPackages({ tarball, processor, folder, isCompressed = true }) {
  const scratch = mkdtempSync(join(tmpdir(), 'starling-packages-'));
  const name = `starling-${version}-linux-${processor}`;
  const archive = join(folder, `${name}.tar${isCompressed ? '.gz' : ''}`);
  const deb = join(folder, `starling_${version}_${processors[processor].debian}.deb`);
  try {
    assembleProgram(join(scratch, name), { tarball, processor, scratch });
    run('chmod', '-R', 'u=rwX,go=rX', join(scratch, name));
    run('tar', '--owner=0', '--group=0', '--sort=name', '-caf', archive, '-C', scratch, name);
    assembleDebian(join(scratch, 'debian'), join(scratch, name), processor);
    run('dpkg-deb', '--root-owner-group', isCompressed ? '-Zxz' : '-Znone', '--build', join(scratch, 'debian'), deb);
    return { deb, archive };
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

function assembleProgram(program, { tarball, processor, scratch }) {
  extract(tarball, program);
  const node = download(`node-linux-${processor}@${nodeVersion}`, processors[processor].integrity, scratch);
  extract(node, program, 'package/bin/node');
  extract(node, join(program, 'licenses', 'node'), 'package/LICENSE');
  cpSync(join(packageFiles, 'starling'), join(program, 'bin', 'starling'));
  for (const command of ['node', 'starling']) chmodSync(join(program, 'bin', command), 0o755);
  // The cache needs a run of the packaged Node.js. A package for another processor works without a cache.
  if (process.platform === 'linux' && process.arch === processor)
    for (const service of ['node', 'gateway', 'cli'])
      buildCodeCache(join(program, 'bin', 'node'), join(program, 'services', service, 'dist'));
  // Other processors gossip over TCP.
  if (processor !== 'x64') return;
  const locked = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8')).packages[
    `node_modules/${quicBinary}`
  ];
  extract(
    download(`${quicBinary}@${locked.version}`, locked.integrity, scratch),
    join(program, 'node_modules', quicBinary),
  );
}

function assembleDebian(folder, program, processor) {
  for (const path of ['DEBIAN', 'usr/bin', 'usr/lib/systemd/system/system.slice.d', 'usr/share/doc/starling'])
    mkdirSync(join(folder, path), { recursive: true });
  renameSync(program, join(folder, 'usr/lib/starling'));
  symlinkSync('../lib/starling/bin/starling', join(folder, 'usr/bin/starling'));
  cpSync(join(root, 'LICENSE'), join(folder, 'usr/share/doc/starling/copyright'));
  for (const unit of ['starling-node.service', 'starling-gateway.service'])
    cpSync(join(packageFiles, unit), join(folder, 'usr/lib/systemd/system', unit));
  cpSync(
    join(packageFiles, 'system-slice.conf'),
    join(folder, 'usr/lib/systemd/system/system.slice.d/00-starling.conf'),
  );
  for (const script of ['preinst', 'postinst', 'prerm', 'postrm']) {
    cpSync(join(packageFiles, script), join(folder, 'DEBIAN', script));
    chmodSync(join(folder, 'DEBIAN', script), 0o755);
  }
  const control = [
    'Package: starling',
    `Version: ${version}`,
    `Architecture: ${processors[processor].debian}`,
    'Maintainer: The Starling project',
    `Installed-Size: ${Number.parseInt(run('du', '-sk', folder))}`,
    'Depends: libc6 (>= 2.28), libstdc++6, libatomic1, init-system-helpers, iproute2',
    'Recommends: dbus',
    'Suggests: openssh-client',
    'Section: admin',
    'Priority: optional',
    'Description: decentralized telemetry network',
    ` ${description}.`,
  ];
  writeFileSync(join(folder, 'DEBIAN', 'control'), `${control.join('\n')}\n`);
  run('chmod', '-R', 'u=rwX,go=rX', folder);
}

/** Returns the path of the tarball. */
function download(name, integrity, folder) {
  const file = join(folder, run('npm', 'pack', '--silent', '--prefer-offline', `--pack-destination=${folder}`, name));
  if (`sha512-${createHash('sha512').update(readFileSync(file)).digest('base64')}` !== integrity)
    throw new Error(`${name} does not have the expected checksum.`);
  return file;
}

function extract(tarball, folder, ...members) {
  mkdirSync(folder, { recursive: true });
  run('tar', '-xzf', tarball, '--no-same-owner', '--strip-components=1', '-C', folder, ...members);
}

function run(command, ...args) {
  return execFileSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] }).trim();
}
