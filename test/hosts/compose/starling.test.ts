/** Runs Starling itself from compose.yaml, as docs/start/docker.md describes it. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Site } from '../stack/site.ts';
import { eventually } from '../../support/eventually.ts';
import { recordFigure } from '../../support/figures.ts';
import { expectAdditionsIn, printed, printedEdits } from '../../support/printed-commands.ts';
import { openedPorts, promisedPorts, socketsScript } from '../../support/security-tables.ts';
import { Engine } from './engine.ts';
import { buildImages } from './images.ts';
import { makeShopImage, Shop } from './shop.ts';

const root = join(import.meta.dirname, '..', '..', '..');
const program = join(root, 'services', 'cli', 'bin', 'starling.mjs');
const starling = `"${process.execPath}" "${program}"`;

/** The nodes also report the faults of the real machine, so the status alone would not always have the scope. */
const askGateway = `
  token=$(docker compose exec -T ui cat /starling/page/token || true)
  curl -s -H "Authorization: Bearer $token" 127.0.0.1:8080/v1/scope || true
  docker compose exec -T ui starling status 2>&1 || true`;

/** Returns the name and the proportional set size (PSS) of each process in the containers of Starling. */
async function readProcesses(engine: Engine): Promise<{ name: string; mebibytes: number }[]> {
  const lines = await engine.run(`
    for id in $(docker compose ps -q); do for pid in $(cat /sys/fs/cgroup/docker/$id/cgroup.procs); do
      echo $(basename $(readlink /proc/$pid/exe)) $(grep ^Pss: /proc/$pid/smaps_rollup)
    done; done`);
  return [...lines.matchAll(/^(\S+) Pss: (\d+)/gm)].map(([, name = '', size]) => ({
    name,
    mebibytes: Number(size) / 1_024,
  }));
}

it('a new host listens only where the manual says, and opens its gossip ports at its first invitation', async () => {
  const site = await Site.open(2);
  const engine = await Engine.start(site, 2);
  await buildImages(engine);
  const readPorts = async () => openedPorts(await engine.run(`"${process.execPath}" --print '${socketsScript}'`));
  const ofOthers = await readPorts();
  const ports = async () => (await readPorts()).filter((port) => !ofOthers.includes(port));
  const poll = { timeout: 90_000, interval: 1_000 };
  await engine.run('docker compose up -d');
  await expect.poll(ports, poll).toEqual(promisedPorts('Docker Compose'));

  const inUi = (command: string) => engine.run(`docker compose exec -T ui starling ${command}`);
  const countRuntimes = async () => (await readProcesses(engine)).filter(({ name }) => name === 'node').length;
  // Only the node and the gateway stay. The policy editor starts for an edit, ends, and starts again for the next edit.
  expect(await countRuntimes()).toBe(2);
  await expect.poll(() => inUi('mute --rule overloaded'), poll).toContain('overloaded');
  await expect.poll(countRuntimes, poll).toBe(2);
  const value = (await readProcesses(engine)).reduce((sum, { mebibytes }) => sum + mebibytes, 0);
  recordFigure({ name: 'memory of the Compose installation at rest (PSS)', value, unit: 'MiB', atMost: 110 });
  expect(await inUi('mute --rule filesystem-full')).toContain('filesystem-full');
  expect(await engine.run('docker compose exec -T policy-editor id -u')).toBe('64742\n');
  const containers = 'curl -sf --unix-socket /run/starling-docker/docker.sock http://docker/containers/json';
  expect(await engine.run(containers)).toContain('policy-editor');

  const readToken = () => engine.run(printed('compose', 'showToken'));
  const token = await readToken();
  await engine.run('docker compose run --rm -T admin sign-out; docker compose run --rm -T admin invite pi');
  expect(await readToken()).not.toBe(token);
  await expect.poll(ports, poll).toEqual(promisedPorts('Docker Compose', { condition: 'invitation' }));
});

it('the commands of the web UI and of the manual work on the first host and on a second host', async () => {
  const site = await Site.open(2);
  const [first, second] = [await Engine.start(site, 1), await Engine.start(site, 2)];
  for (const engine of [first, second]) await buildImages(engine);
  const poll = { timeout: 90_000, interval: 2_000 };
  const outputOf = (engine: Engine, line: string) => engine.run(`${line} 2>&1 || true`);
  await first.run(`export STARLING_ADDRESS=198.18.0.1; ${printed('compose', 'changeReceivers')}`);
  await expect.poll(() => outputOf(first, printed('compose', 'signIn')), poll).toContain('#sign-in=');
  // Nothing listens at the address of the receiver.
  await expect.poll(() => outputOf(first, printed('compose', 'testReceivers')), poll).toMatch(/ntfy .*ECONNREFUSED/);

  const admin = 'docker compose run --rm -T admin';
  const policy = () => first.run(`${admin} policy`);
  const { additions, removals } = printedEdits('compose');
  for (const { text } of additions) await first.run(text);
  writeFileSync(join(first.folder, 'policy.yaml'), '\ufeffrules:\r\n  cpu-busy: { above: 0.8 }\r\n');
  expect(await first.run('docker compose run --rm admin apply policy.yaml')).toContain('applied by 1 of 1');
  expect(await first.run(`sed s/0.8/0.7/ policy.yaml | ${admin} apply -`)).toContain('keeps the check My-photos');
  await expectAdditionsIn(await policy());
  expect(await outputOf(first, `${admin} rules remove cpu-busy --file policy.yaml`)).toContain('read-only file system');
  for (const { text } of removals) await first.run(text);
  expect(await policy()).toMatch(/^(?![^]*(?:My-photos|overloaded|db-memory))[^]*above: 0\.7/);

  const [invite = '', start = ''] = printed('compose', 'addMachine', { name: 'pi' }).split('\n');
  await first.run(`${invite}; cp pi.invitation ${second.folder}`);
  await second.run(start);
  const statusLine = 'docker compose exec node starling status --json';
  await expect.poll(() => outputOf(second, statusLine), poll).toMatch(/"alive": ?2\b/);
  expect(await outputOf(second, 'docker compose exec ui starling status')).toContain('exec node starling status');

  await second.run(printed('compose', 'changeReceivers'));
  await expect.poll(() => outputOf(second, printed('compose', 'testReceivers')), poll).toMatch(/ntfy .*ECONNREFUSED/);
});

it('runs a node and the web UI with an invitation, and names a killed container through the read-only proxy', async () => {
  const site = await Site.open(2);
  const engine = await Engine.start(site, 2);
  await buildImages(engine);
  await makeShopImage(engine);
  await new Shop(engine, 'shop', 8_010, 'no').compose('up -d');
  await engine.run(`
    ${starling} init --dir operator --seeds 198.18.0.1:9740
    ${starling} invite seed --dir operator | ${starling} join - --dir seed
    ${starling} invite nas --dir operator --page > nas.invitation
    docker compose run --rm -T join < nas.invitation
    docker compose up -d`);
  site.unit(1, 'seed', [process.execPath, program, 'node', '--dir', join(engine.folder, 'seed')]).start();
  let status = '';
  const untilStatus = (wanted: RegExp) =>
    eventually(
      () => `the status matches ${wanted}: ${status}`,
      async () => wanted.test((status = await engine.run(askGateway))),
      150_000,
      2_000,
    );
  await untilStatus(/"Watched: [^.]*container states[^]*2 of 2 views agree/);
  expect(await engine.run('curl -sf http://127.0.0.1:8080/')).toContain('<title>');

  const statusOf = (request: string, user = 64_740) =>
    engine.run(`setpriv --reuid ${user} --regid ${user} --clear-groups \\
      curl -s -o /dev/null -w '%{http_code}' --unix-socket /run/starling-docker/docker.sock ${request} || true`);
  expect(await statusOf('http://docker/containers/json')).toBe('200');
  expect(await statusOf('http://docker/containers/json', 65_534)).toBe('000');
  expect(await statusOf('http://docker/containers/shop-web-1/json')).toBe('403');
  expect(await statusOf("http://docker/containers/$(docker inspect -f '{{.Id}}' shop-web-1)/logs")).toBe('403');
  expect(await statusOf('-X POST http://docker/containers/json')).toBe('403');
  expect(await statusOf('-X POST http://docker/containers/shop-web-1/stop')).toBe('403');

  await engine.killProcesses('shop-db-1');
  await untilStatus(/shop\/db.* was killed \(exit code 137\)/);
  await engine.restart();
  await untilStatus(/shop\/db.* was killed \(exit code 137\)[^]*2 of 2 views agree/);
});
