/**
 * BuildKit builds every stage of the Dockerfile, and the README's line starts these images. The test calls `buildx bake`
 * as Compose would, because Compose rejects the buildx of conda-forge, which states no version.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findProgram, isInstalled } from '../../support/installed.mjs';
import { ntfyOrigin } from '../../support/ntfy.ts';
import { composeLine, readmeLine } from '../../support/readme-commands.ts';
import { canMakeNamespaces } from '../incidents/fleet/namespace.ts';
import { hostAddress, Site } from '../stack/site.ts';
import { startNtfy } from './chat.ts';
import { Engine } from './engine.ts';
import { prepareCheckout } from './images.ts';

const canRun = canMakeNamespaces && ['dockerd', 'docker-compose', 'docker-buildx', 'ntfy'].every(isInstalled);

it.runIf(canRun)('BuildKit builds both images from a checkout, and their first message arrives', async () => {
  const site = await Site.open(2);
  const engine = await Engine.start(site, 2);
  await engine.run(`ln -s ${findProgram('docker-buildx')} cli-plugins`);
  const checkout = await prepareCheckout(engine);
  const readMessages = startNtfy(site, 2);

  // The build takes longer than a command on a test host may take, so the build runs as a unit.
  const log = join(engine.folder, 'build.log');
  const build = 'docker buildx bake --progress plain --load setup ui';
  const script = `export DOCKER_CONFIG=${engine.folder}; cd ${checkout}; ${build} >${log} 2>&1; echo "exit code $?" >>${log}`;
  site.unit(2, 'build', ['sh', '-c', script]).start();
  const readLog = (): string => readFileSync(log, 'utf8');
  await expect.poll(readLog, { timeout: 1_200_000, interval: 2_000 }).toMatch(/^exit code \d+$/m);
  expect(readLog().split('\n').at(-2), readLog().slice(-5_000)).toBe('exit code 0');

  // BuildKit names the stage in each step, as in "#7 [setup build 1/5] RUN npm ci".
  const dockerfile = readFileSync(join(checkout, 'Dockerfile'), 'utf8');
  const stages = [...dockerfile.matchAll(/^FROM .* AS (\S+)$/gm)].map(([, stage]) => stage);
  const built = [...readLog().matchAll(/^#\d+ \[(?:\S+ )?(\S+) +\d+\/\d+\]/gm)].map(([, stage]) => stage);
  expect(new Set(built)).toEqual(new Set(stages));

  const line = readmeLine(composeLine).replace('https://ntfy.sh', ntfyOrigin(hostAddress(2)));
  await engine.run(`cd ${checkout}; ${line}`);
  const poll = { timeout: 180_000, interval: 1_000 };
  await expect.poll(readMessages, poll).toContain(':9743/');
  await expect.poll(() => engine.run('curl -sf 127.0.0.1:9743'), poll).toContain('<script');
});
