/** Lists the software in an image as a CycloneDX document (SBOM). The list comes from what the bundler has bundled. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../setup.ts';

/** @typedef {{ type: string, name: string, version?: string, purl?: string, licenses?: object[] }} Component */

const quicBinary = '@matrixai/quic-linux-x64';
/** The workspaces whose bundles are in each target of the Dockerfile. */
const workspacesByImage = { node: ['services/cli', 'services/node'], ui: ['services/cli', 'services/gateway', 'ui'] };

/**
 * Needs a current build. The packages of the base image are not listed one by one.
 * @param {'node' | 'ui'} image
 * @returns {{ bomFormat: string, specVersion: string, version: number, metadata: object, components: Component[] }}
 */
export function describeImage(image) {
  const { version, optionalDependencies } = JSON.parse(read('package.json'));
  const [, baseName = '', baseTag] = /^FROM (\S+):(\S+) AS runtime$/m.exec(read('Dockerfile')) ?? [];
  const components = [
    { type: 'container', name: baseName, version: baseTag, purl: `pkg:docker/${baseName}@${baseTag}` },
    ...workspacesByImage[image].flatMap(listBundledPackages),
    ...(image === 'node' ? listQuicComponents(optionalDependencies[quicBinary]) : []),
  ];
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: { component: { type: 'container', name: `starling-${image}`, version } },
    components: [...new Map(components.map((component) => [component.purl, component])).values()],
  };
}

/**
 * Vite writes a heading such as `## vue - 3.5.45 (MIT)` for each package of which a bundle has code.
 * @param {string} workspace
 * @returns {Component[]}
 */
function listBundledPackages(workspace) {
  const headings = read(`${workspace}/dist/bundle-licenses.md`).matchAll(/^## (\S+) - (\d\S*)(?: \((.+)\))?$/gm);
  return [...headings].map(([, name = '', version = '', license]) => ({
    ...describeLibrary('npm', name, version),
    ...(license !== undefined && { licenses: [{ expression: license }] }),
  }));
}

/**
 * Lists the QUIC binary, which only the image for amd64 has, and the Rust crates of its lock file. Some of the crates
 * only build the binary. The crate boring-sys contains BoringSSL, which has no version of its own.
 * @param {string} binaryVersion
 * @returns {Component[]}
 */
function listQuicComponents(binaryVersion) {
  const crates = read('node_modules/@matrixai/quic/Cargo.lock').matchAll(/^name = "(.+)"\nversion = "(.+)"\nsource/gm);
  return [
    describeLibrary('npm', quicBinary, binaryVersion),
    ...[...crates].map(([, name = '', version = '']) => describeLibrary('cargo', name, version)),
    { type: 'library', name: 'BoringSSL', purl: 'pkg:github/google/boringssl' },
  ];
}

/**
 * @param {'npm' | 'cargo'} ecosystem
 * @param {string} name
 * @param {string} version
 * @returns {Component}
 */
function describeLibrary(ecosystem, name, version) {
  const purl = `pkg:${ecosystem}/${name.replace('@', '%40')}@${encodeURIComponent(version)}`;
  return { type: 'library', name, version, purl };
}

/** @param {string} path */
function read(path) {
  return readFileSync(join(root, path), 'utf8');
}
