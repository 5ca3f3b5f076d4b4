/** The lists of components that a release publishes, and the licences that the bundles carry. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { describeImage } from '../../../scripts/packaging/components.mjs';

const root = join(import.meta.dirname, '..', '..', '..');
const quicBinary = join(root, 'node_modules', '@matrixai', 'quic-linux-x64', 'node.napi.node');

const listNames = (image: 'node' | 'ui'): string[] => describeImage(image).components.map(({ name }) => name);

it.each([
  { image: 'node', bundled: ['fastify', '@kubernetes/client-node', '@matrixai/quic', 'undici'], absent: 'uplot' },
  { image: 'ui', bundled: ['fastify', '@fastify/static', 'pinia'], absent: '@kubernetes/client-node' },
] as const)(
  'the list of the image $image has the packages of its bundles, and no others',
  ({ image, bundled, absent }) => {
    const listed = listNames(image);
    expect(listed).toEqual(expect.arrayContaining([...bundled]));
    // Fastify depends on light-my-request, which the bundles leave out.
    for (const name of [absent, 'typescript', 'light-my-request']) expect(listed).not.toContain(name);
  },
);

it.each(['node', 'gateway', 'cli'])('the lists have each package whose licence the bundle of %s carries', (service) => {
  const licences = readFileSync(join(root, 'services', service, 'dist', 'bundle-licenses.md'), 'utf8');
  const names = [...licences.matchAll(/^## (\S+) - /gm)].map(([, name]) => name);
  expect(names).not.toEqual([]);
  expect(listNames(service === 'node' ? 'node' : 'ui')).toEqual(expect.arrayContaining(names));
});

it.runIf(existsSync(quicBinary))("the node's list has BoringSSL and each crate that the QUIC binary names", () => {
  const paths = readFileSync(quicBinary, 'latin1').matchAll(/index\.crates\.io-\w+\/([\w-]+)-(\d+\.\d+\.\d+)\//g);
  const crates = [...new Set([...paths].map(([, name, version]) => `pkg:cargo/${name}@${version}`))];
  expect(crates).toContainEqual(expect.stringContaining('/quiche@'));
  expect(describeImage('node').components.map(({ purl }) => purl)).toEqual(expect.arrayContaining(crates));
  expect(listNames('node')).toContain('BoringSSL');
  expect(listNames('node').filter((name) => name.startsWith('@matrixai/quic-'))).toEqual(['@matrixai/quic-linux-x64']);
  expect(listNames('ui')).not.toContain('quiche');
});

it.each(['@vue/runtime-core', 'uplot', 'vis-network'])('the web UI lists %s, and ships its licence', (name) => {
  const licences = readFileSync(join(root, 'ui', 'dist', 'bundle-licenses.md'), 'utf8');
  expect(licences.split(`\n## ${name} - `)[1]?.split('\n## ')[0]).toMatch(/copyright/i);
  expect(listNames('ui')).toContain(name);
});
