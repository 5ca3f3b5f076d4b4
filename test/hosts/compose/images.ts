/** The images of compose.yaml on a test host. A test host reaches no registry, so the base images have stand-ins. */
import { execFile } from 'node:child_process';
import { readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { findProgram } from '../../support/installed.mjs';
import type { Engine } from './engine.ts';

const root = join(import.meta.dirname, '..', '..', '..');

/** Builds only the last stages of the Dockerfile. The build of this checkout stands in for the stages that run npm. */
export async function buildImages(engine: Engine): Promise<void> {
  const quic = 'node_modules/@matrixai/quic-linux-x64';
  await engine.makeImage('node:26-bookworm-slim', [process.execPath, `${root}/${quic}/node.napi.node`]);
  await replaceProxyImage(engine, engine.folder);
  const dockerfile = readFileSync(join(root, 'Dockerfile'), 'utf8');
  const stages = dockerfile.slice(dockerfile.search(/^FROM \S+ AS runtime/m)).replaceAll(/--from=\S+ \/app\//g, '');
  writeFileSync(join(engine.folder, 'Dockerfile'), stages);
  await engine.run(`
    mkdir context; cp Dockerfile context
    (cd "${root}"; tar -c package.json services/*/package.json services/*/dist/bundle* services/*/dist/code-cache \\
      services/cli/bin services/cli/packaging ui/dist ${quic}) | tar -x -C context
    for target in node ui; do docker build -q --target $target -t starling-$target context; done`);
}

/**
 * Copies the checkout to the engine's host, and returns the path of the copy. The stand-in for the base image has this
 * machine's Node.js and npm, and a cache with the packages of the lock file, so that `npm ci` needs no network.
 */
export async function prepareCheckout(engine: Engine): Promise<string> {
  const checkout = join(engine.folder, 'checkout');
  const cache = join(engine.folder, 'npm-cache');
  const script = `
    mkdir ${checkout}; git ls-files -z --cached --others --exclude-standard | tar -c --null -T - | tar -x -C ${checkout}
    cd ${checkout}; npm ci --ignore-scripts --no-audit --no-fund --cache ${cache}
    printf 'offline=true\\nregistry=%s\\n' "$(npm config get registry)" >../npmrc`;
  await promisify(execFile)('sh', ['-ec', script], { cwd: root });
  const addons = (await engine.run(`find ${checkout}/node_modules -path '*linux-x64*.node' -not -path '*musl*'`)).match(
    /.+/g,
  );
  const npm = join(realpathSync(findProgram('npm') ?? 'npm'), '..', '..');
  // The Dockerfile needs the shell and the `find` of Debian, because the `find` of BusyBox cannot delete.
  await engine.makeImage(
    'node:26-bookworm-slim',
    [process.execPath, '/bin/dash', '/usr/bin/find', ...(addons ?? [])],
    `ln -sf /usr/local/bin/dash bin/sh; mkdir -p usr/bin usr/local/lib/node_modules; ln -s /bin/env usr/bin
     cp -RL "${npm}" usr/local/lib/node_modules/npm
     for name in npm npx; do ln -s ../lib/node_modules/npm/bin/$name-cli.js usr/local/bin/$name; done
     mv ${cache} .npm; mv ../npmrc .npmrc`,
  );
  await replaceProxyImage(engine, checkout);
  return checkout;
}

/** Writes a compose.yaml into the folder whose proxy of Docker's API is this machine's nginx. */
async function replaceProxyImage(engine: Engine, folder: string): Promise<void> {
  await engine.makeImage('nginx:stable-alpine', ['/usr/sbin/nginx'], 'mkdir -p run var/lib/nginx var/log/nginx');
  // An imported image cannot have the pinned digest.
  const compose = readFileSync(join(root, 'compose.yaml'), 'utf8');
  writeFileSync(join(folder, 'compose.yaml'), compose.replace(/image: nginx:.*/, 'image: nginx:stable-alpine'));
}
