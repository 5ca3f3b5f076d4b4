import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Finding, firstCommandOf } from '@starling/monitor/api';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type ContainerRun, runAfter, runAsListed } from '../../machine/container-runs.ts';
import { endingOfContainer } from '../../machine/endings.ts';
import { parseContainers, parseEvent, parseLog } from '../../machine/engine-api.ts';
import { openSystemHost } from '@starling/telemetry/machine';
import { faultOf } from './faults.ts';

const labels = (service: string, number = '1') => ({
  'com.docker.compose.project': 'shop',
  'com.docker.compose.service': service,
  'com.docker.compose.container-number': number,
});
const startMs = 1_800_000_000_000;

/** Each step is an action with its signal or exit code, or a pause in seconds. */
function play(
  steps: string,
  attributes: object = labels('db'),
  entry: object = {},
): { run: ContainerRun; nowMs: number } {
  let run: ContainerRun | undefined;
  let nowMs = startMs;
  for (const step of `start ${steps}`.split(' ')) {
    const [Action, value] = step.split(':');
    const Actor = {
      ID: (Action === 'start' ? value : run?.id) ?? 'a',
      Attributes: { name: 'db', ...attributes, signal: value, exitCode: value },
    };
    const event = parseEvent(JSON.stringify({ Action, Actor, timeNano: nowMs * 1e6 }));
    if (Number(step) > 0) nowMs += 1_000 * Number(step);
    else if (event !== null) run = runAfter(run, event);
    const listed = { Id: 'a', ImageID: '', State: 'running', Status: 'Up 1 second', Labels: attributes, ...entry };
    if (Action === 'start') run = runAsListed(run!, parseContainers(JSON.stringify([listed]))[0]!, nowMs);
  }
  return { run: run as ContainerRun, nowMs };
}

it.each([
  ['docker stop', 'kill:15 die:1 stop', 'on-request'],
  ['docker stop with a stop signal of its own', 'kill:28 die:137 stop', 'on-request'],
  ['a shutdown of the engine whose last event is lost', 'kill:15 kill:9 die:137', 'on-request'],
  ['docker rm --force', 'kill:9 die:137 destroy', 'on-request'],
  ['docker kill', 'kill:9 die:137', 'by-itself'],
  ['a crash after a reload by SIGHUP', 'kill:1 die:1', 'by-itself'],
  ['a crash long after a dump of threads', 'kill:3 600 die:137', 'by-itself'],
  ['a crash after a restart by hand', 'kill:15 die:0 stop start die:1', 'by-itself'],
  ['a clean exit', 'die:0', undefined],
])('the ending after %s is known', (_title, steps, ending) => {
  expect(endingOfContainer(play(steps).run)).toBe(ending);
});

it('an end by SIGKILL under Podman may be a stop, but an error is a crash', () => {
  const podman = { ...labels('db'), containerExitCode: '' };
  expect(endingOfContainer(play('die:137', podman).run)).toBeUndefined();
  expect(endingOfContainer(play('die:3', podman).run)).toBe('by-itself');
});

it.each([
  ['a kill for memory', 'oom die:137 10', { trouble: 'crashed', isOutOfMemory: true, isConfirmed: true }],
  ['a kill for memory that is reported late', 'die:137 oom 10', { isOutOfMemory: true }],
  ['a crash long after the kill of a child', 'oom 60 die:1 10', { isOutOfMemory: false }],
  ['an end whose stop may still be reported', 'die:137 3', { isConfirmed: false }],
  ['a single restart', 'die:1 start 60', { trouble: 'restarted', isConfirmed: false }],
  ['a short wait for the database', 'die:1 start 2 die:1 start 4 die:1 start 60', { isConfirmed: false }],
  ['a slow loop', 'die:1 start 200 die:1 start 200 die:1 start 190', { trouble: 'looping', isConfirmed: true }],
  ['a loop that is over', 'die:1 start 30 die:1 start 30 die:1 start 120', null],
  ['a job that is done', 'die:0 60', null],
  ['the removal of a crashed container', 'die:1 60 destroy', null],
])('%s has the right fault', (_title, steps, fault) => {
  const { run, nowMs } = play(steps);
  expect(faultOf(run, undefined, nowMs)).toEqual(fault && expect.objectContaining(fault));
});

const exposed = { Ports: [{ PrivatePort: 3_000, Type: 'tcp' }] };
it.each([
  ['a worker after ten minutes', '600 die:1', {}, 'warning'],
  ['a worker that the node has met late', '5 die:1', { Status: 'Up 3 days' }, 'warning'],
  ['a short command', '590 die:1', {}, 'nothing'],
  ['a server after a minute', '60 die:1', exposed, 'warning'],
  ['a server after an hour', '3600 die:1', exposed, 'critical'],
  ['a server that fails at its start', '5 die:1', exposed, 'nothing'],
  ['a server on the network of the host', '60 die:1', { HostConfig: { NetworkMode: 'host' } }, 'warning'],
  ['a service just after a restart', '3600 kill:15 die:0 stop start 2 die:1', exposed, 'critical'],
  ['a service just after an update', '3600 kill:15 die:0 stop destroy start:b 2 die:1', exposed, 'critical'],
  ['a command with the name of a former service', '3600 die:0 destroy 3600 start:b 2 die:1', {}, 'nothing'],
  ['a long batch that succeeds', '3600 die:0', exposed, 'nothing'],
  ['a long batch that is removed at its end', '3600 die:1 destroy', {}, 'nothing'],
  ["a person's shell", '3600 die:130', { Command: 'docker-entrypoint.sh bash' }, 'nothing'],
  ['a start script', '3600 die:1', { Command: '/start.sh' }, 'warning'],
  ['`docker compose run`', '3600 die:1', { Labels: { 'com.docker.compose.oneoff': 'True' } }, 'nothing'],
  ['a container of a pod', '3600 die:1', { Labels: { 'io.kubernetes.pod.uid': '1' } }, 'nothing'],
])('outside Compose, the end of %s has the right severity', (_title, steps, entry, severity) => {
  const { run, nowMs } = play(`${steps} 60`, {}, entry);
  const fault = faultOf(run, undefined, nowMs);
  expect(fault?.isConfirmed !== true ? 'nothing' : fault.isServer ? 'critical' : 'warning').toBe(severity);
});

it('a new container outside Compose is a fault only in a loop', () => {
  const faultAfter = (steps: string) => faultOf(play(steps, {}).run, undefined, play(steps).nowMs);
  expect(faultAfter('die:1 60')).toBeNull();
  expect(faultAfter('die:1 start 30 die:1 start 30 die:1')).toMatchObject({ unit: 'container db', isConfirmed: true });
});

it('the list yields names that fit a record, and neither commands nor other labels', () => {
  const entry = { Id: 'a', Names: ['/blog'], ImageID: '', State: 'running', Status: '', Command: 'x --key=secret' };
  const { 'com.docker.compose.container-number': _, ...ofImage } = labels('web');
  const all = [labels('web', '2'), labels('w'.repeat(60), '3'), ofImage, { key: 'secret' }, null];
  const containers = parseContainers(JSON.stringify(all.map((Labels) => ({ ...entry, Labels, Ports: null }))));
  expect(containers.map(({ unit }) => unit)).toEqual([
    'container shop/web-2',
    `container shop/${'w'.repeat(10)}~${'w'.repeat(20)}-3`,
    ...Array<string>(3).fill('container blog'),
  ]);
  expect(JSON.stringify(containers)).not.toContain('secret');
  expect(() => parseContainers('<html>secret')).toThrow(/^the answer is no list of containers$/);
});

it('a log is read with and without the headers of its entries', () => {
  const entry = Buffer.from('2027-01-15T08:00:00.000000000Z ERROR: é\n');
  const framed = Buffer.concat([Buffer.from([2, 0, 0, 0, 0, 0, 0, entry.length]), entry]);
  const parsed = { atMs: startMs, line: 'ERROR: é' };
  expect(parseLog(Buffer.concat([framed, framed]))).toEqual([parsed, parsed]);
  expect(parseLog(entry)).toEqual([parsed]);
});

describe('a request to the engine', () => {
  async function serve(listener: RequestListener): Promise<string> {
    const folder = mkdtempSync(join(tmpdir(), 'starling-engine-'));
    const server = createServer(listener);
    onTestFinished(() => void server.close(() => rmSync(folder, { recursive: true })));
    await new Promise<void>((resolve) => server.listen(join(folder, 'docker.sock'), resolve));
    return `unix://${folder}/docker.sock`;
  }

  it('yields whole lines, however the stream is cut', async () => {
    const address = await serve((_request, response) => response.write('one\ntw', () => response.end('o\nthr')));
    const lines: string[] = [];
    await openSystemHost().askEngine?.(address, '/events', (line) => lines.push(line));
    expect(lines).toEqual(['one', 'two']);
  });

  it('names the path that a proxy has refused', async () => {
    const address = await serve((_request, response) => response.writeHead(403).end('Forbidden'));
    await expect(openSystemHost().askEngine?.(address, '/events?since=1')).rejects.toThrow(
      'HTTP status 403 for /events',
    );
  });
});

it.each([
  ['container shop/db', 'docker compose -p shop logs -n 50 db'],
  ['container shop/web-2', 'docker compose -p shop logs -n 50'],
  ['container 5d5d5d5d5d5d (postgres)', 'docker logs -n 50 5d5d5d5d5d5d'],
  ['container shop_db.2', 'docker service logs -n 50 shop_db'],
  ['container shop/$(id)', undefined],
])('the first command for "%s" shows its log', (unit, command) => {
  const finding = { about: `unit/a/${unit}`, evidence: {}, since: null } as Finding;
  expect(firstCommandOf(finding, { edges: [] }, String)?.command).toBe(command);
});

it('the attempts of a Swarm service form one loop, although each has a new container', () => {
  let run: ContainerRun | undefined;
  for (let attempt = 0; attempt < 6; attempt++)
    for (const Action of ['start', 'die']) {
      const Attributes = { name: `shop_db.2.task${attempt}`, 'com.docker.swarm.service.name': 'shop_db', exitCode: 1 };
      const timeNano = (startMs + 12_000 * attempt) * 1e6;
      const event = parseEvent(JSON.stringify({ Action, Actor: { ID: String(attempt), Attributes }, timeNano }));
      run = runAfter(run, event!);
    }
  expect(run).toMatchObject({ unit: 'container shop_db.2', restarts: 5 });
  expect(faultOf(run!, undefined, startMs + 61_000)).toMatchObject({ trouble: 'looping', isConfirmed: true });
});

it.each([
  ['postgres:17', 'postgres:17'],
  ['docker.io/library/redis@sha256:5d5d', 'redis'],
  ['10.0.3.7:5000/team/web:2', 'team/web:2'],
  [`sha256:${'5d'.repeat(32)}`, '5d5d5d5d5d5d'],
])('the image %s is published as %s', (Image, image) => {
  const [container] = parseContainers(JSON.stringify([{ Id: 'a', Image, ImageID: '', State: 'running', Status: '' }]));
  expect(container?.image).toBe(image);
});
