import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Engine } from './engine.js';

const root = join(import.meta.dirname, '..', '..', '..');

/**
 * Builds the last stages of the Dockerfile. A test host reaches no registry, so the build of this checkout stands in for the
 * stages that run npm, and the base images are made from the programs of this machine.
 */
export async function buildImages(engine: Engine): Promise<void> {
  const quic = 'node_modules/@matrixai/quic-linux-x64';
  await engine.makeImage('node:24-bookworm-slim', [process.execPath, `${root}/${quic}/node.napi.node`]);
  await engine.makeImage('nginx:stable-alpine', ['/usr/sbin/nginx'], 'mkdir -p run var/lib/nginx var/log/nginx');
  // An imported image cannot have the pinned digest.
  const compose = readFileSync(join(root, 'compose.yaml'), 'utf8');
  writeFileSync(join(engine.folder, 'compose.yaml'), compose.replace(/image: nginx:.*/, 'image: nginx:stable-alpine'));
  const dockerfile = readFileSync(join(root, 'Dockerfile'), 'utf8');
  const stages = dockerfile.slice(dockerfile.search(/^FROM \S+ AS runtime/m)).replaceAll(/--from=\S+ \/app\//g, '');
  writeFileSync(join(engine.folder, 'Dockerfile'), stages);
  await engine.run(`
    mkdir context; cp Dockerfile context
    (cd "${root}"; tar -c package.json services/*/package.json services/*/dist/bundle* services/*/dist/code-cache \\
      services/runtime/dist/open-files.js services/cli/setup.mjs services/cli/bin services/cli/packaging ui/dist ${quic}) | tar -x -C context
    for target in node ui; do docker build -q --target $target -t starling-$target context; done`);
}
