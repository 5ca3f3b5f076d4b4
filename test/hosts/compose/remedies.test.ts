/** On a real Docker engine with nginx and Caddy, the remedies of `starling doctor` work as they are printed. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { exampleReceiver } from '@starling/monitor/api';
import { expect, it } from 'vitest';
import { findProgram, isInstalled } from '../../support/installed.mjs';
import { printed, stepsIn } from '../../support/printed-commands.ts';
import { canMakeNamespaces } from '../incidents/fleet/namespace.ts';
import { Site } from '../stack/site.ts';
import { Engine } from './engine.ts';
import { buildImages } from './images.ts';

const canRun = canMakeNamespaces && ['dockerd', 'docker-compose', 'caddy', 'nginx'].every(isInstalled);
const caddySite = ':80 {\n  reverse_proxy web:8000\n}\n';
const nginxSite = `daemon off; user root; events {}
  http { access_log /dev/stdout; server { listen 80; location / { proxy_pass http://web:8000; } } }`;
const application = `require('http').createServer(({ url }, response) =>
  response.end(url === '/metrics' ? 'queue_length 7\\n' : 'The page')).listen(8000)`;

/** Starts a project of a proxy and an application. The proxy's folder of settings is the folder of the project. */
async function startProject(engine: Engine, name: string, proxy: object, [file, text]: readonly [string, string]) {
  mkdirSync(join(engine.folder, name));
  writeFileSync(join(engine.folder, name, file), text);
  const web = {
    image: 'node:26-bookworm-slim',
    command: ['node', '-e', application],
    labels: { 'starling.metrics': '8000' },
  };
  const services = { web, proxy: { ...proxy, depends_on: ['web'] } };
  writeFileSync(join(engine.folder, name, 'compose.yaml'), JSON.stringify({ services }));
  await engine.run(`cd ${name}; docker compose up -d`);
}

it.runIf(canRun)('the printed remedies leave no gap', async () => {
  const site = await Site.open(2);
  const engine = await Engine.start(site, 2);
  await buildImages(engine);
  // Caddy needs the dynamic loader, which `ldd` lists only for a program with libraries.
  await engine.makeImage('caddy:2', ['/bin/true'], `cp -L ${findProgram('caddy')} usr/local/bin`);
  const nginx = { image: 'nginx:stable-alpine', command: 'nginx', volumes: ['.:/etc/nginx'], ports: ['8001:80'] };
  const caddy = {
    image: 'caddy:2',
    command: 'caddy run --config /etc/caddy/Caddyfile',
    volumes: ['.:/etc/caddy'],
    ports: ['8002:80'],
  };
  await startProject(engine, 'blog', nginx, ['nginx.conf', nginxSite]);
  await startProject(engine, 'shop', caddy, ['Caddyfile', caddySite]);
  const chat = `require('http').createServer((request, response) => response.end('{}')).listen(9099, '127.0.0.1')`;
  site.unit(2, 'chat', [process.execPath, '-e', chat]).start();
  await engine.run('docker compose up -d');
  const doctor = () => engine.run('docker compose exec -T node starling doctor 2>&1 || true');
  const poll = { timeout: 330_000, interval: 5_000 };
  await expect.poll(doctor, poll).toMatch(/^3 gaps\./m);

  const steps = stepsIn(await doctor());
  const commands = steps.filter((step) => step.includes('docker compose'));
  expect(commands).toContain(printed('compose', 'readLogs'));
  const caddyLines = steps.filter((step) => !commands.includes(step));
  writeFileSync(join(engine.folder, 'shop', 'Caddyfile'), [...caddyLines, caddySite].join('\n'));
  await engine.run('cd shop; docker compose restart proxy');
  for (const command of commands)
    await engine.run(command.replace(exampleReceiver, 'ntfy:http://127.0.0.1:9099/topic'));
  await expect.poll(doctor, poll).toMatch(/real requests of 2 sites[^]*\nEverything is watched\./);
});
