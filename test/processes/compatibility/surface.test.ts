/**
 * Every entry of `surface.txt` still exists. New entries do not fail the test: `npm run docs` adds them to the file, and never
 * removes one. An entry that goes on purpose moves to `removed.txt`, which is emptied at each release.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { problems } from '@starling/contract';
import { monitorProblems, monitorSchemas } from '@starling/monitor/api';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { loadAllCommands } from '../../../services/cli/src/all-commands.ts';
import { exitCodes } from '../../../services/network/src/errors.ts';
import { type NodeProcess, ProcessNetwork } from '../integration/node-process.ts';
import { runInProcess } from '../../support/command-in-process.ts';
import { eventually } from '../../support/eventually.ts';
import { deadlineMs, fillQueues, type Gateway, getJson, queueSettings, run, startGateway, today } from './programs.ts';
import { commits, isInHistory, lastRelease, root } from './releases.ts';
import {
  commandsOf,
  fieldsOfSchema,
  fieldsOfValue,
  metricsOf,
  type OpenApiDocument,
  optionsOf,
  prefixed,
  routesOf,
  type Schema,
} from './surface.ts';

const file = join(import.meta.dirname, 'surface.txt');
const isWriting = process.env['STARLING_WRITE_DOCUMENTS'] === '1';
const readList = (path = file) => readFileSync(path, 'utf8').split('\n').filter(Boolean);
const chartFile = (name: string) => readFileSync(join(root, 'charts', 'starling', name), 'utf8');

/** Entries that depend on the hardware, on limits of a container, or on chance. The list omits them. */
const unlisted =
  /\b(?:hw|container|starling[._]container|starling[._]raid|starling[._]filesystem[._]errors)[._ ]|process[._]limit[._]|source[._]unmeasured|nodejs_(?:gc|active)_/;
const hasDisk =
  existsSync('/sys/block') && readdirSync('/sys/block').some((name) => /^(?:[svh]d|xvd|nvme|mmc)/.test(name));
/** Entries that only some machines have, and whether this one does. */
const conditional: [RegExp, boolean][] = [
  [/[._]pressure[._]/, existsSync('/proc/pressure/cpu')],
  [/system[._]disk[._]/, hasDisk],
  [/^(?:metric|value) /, process.platform === 'linux'],
];

let network: ProcessNetwork;
let node: NodeProcess;
let second: NodeProcess;
let gateway: Gateway;
/** The bodies of the test message, by path. The alert about the queue may arrive at any time, and is left out. */
const received = new Map<string, unknown>();
const receiver = createServer((request, response) => {
  void text(request).then((body) => {
    if (body.includes('"test"')) received.set(request.url ?? '', JSON.parse(body));
    response.end();
  });
});

beforeAll(async () => {
  network = await ProcessNetwork.open();
  await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
  node = await network.start('first', [], {
    ...queueSettings(network, 'first'),
    STARLING_NOTIFY: `${url}/webhook,alertmanager:${url}`,
  });
  fillQueues(node, { a: 2 });
  second = await network.start('second', [node.address], queueSettings(network, 'second'));
  gateway = await startGateway(network, today.gateway, [node, second]);
  const isComplete = async () => (await node.self()).node.conditions !== undefined && (await node.nodes()).length === 2;
  await eventually('a peer and a condition', isComplete, deadlineMs);
});

afterAll(async () => {
  await network.close();
  receiver.close().closeAllConnections();
});

/** The commands below `path` and their flags. */
async function commandLine(path: readonly string[] = [], helpAbove = ''): Promise<string[]> {
  const args = [...path, '--help'];
  const isServer = path[0] === 'node' || path[0] === 'gateway';
  const { stdout } = await (isServer ? run(today.cli, args) : runInProcess(args));
  const entries = prefixed(['starling', ...path].join(' '), optionsOf(stdout));
  // An argument with fixed values, as in `notify test`, has the help of its command.
  if (stdout === helpAbove) return entries;
  // The help of the program omits the steps of compose.yaml.
  const below = path.length === 0 ? (await loadAllCommands()).map(({ name }) => name) : commandsOf(stdout);
  for (const command of below) entries.push(...(await commandLine([...path, command], stdout)));
  return entries;
}

async function exits(): Promise<string[]> {
  const url = ['--url', gateway.url];
  const cases: Record<string, Parameters<typeof run>> = {
    'starling success': [today.cli, ['verify', 'first', ...url, '--trust', node.program.trustDir]],
    'starling unknown node': [today.cli, ['verify', 'third', ...url]],
    'starling unknown flag': [today.cli, ['status', '--no-such-flag']],
    'starling status with a problem': [today.cli, ['status', ...url]],
    'starling verify without own roots': [today.cli, ['verify', 'first', ...url]],
    'node without settings': [today.node, []],
    'node with a directory in use': [today.node, [], node.program.settings],
    'gateway without settings': [today.gateway, []],
    'gateway with a port in use': [today.gateway, [], gateway.process.program.settings],
  };
  const entries = Object.entries(exitCodes).map(([name, code]) => `node ${name} ${code}`);
  for (const [name, args] of Object.entries(cases)) entries.push(`${name} ${(await run(...args)).code}`);
  return entries;
}

async function metrics(): Promise<string[]> {
  const port = `http://127.0.0.1:${node.program.metricsPort}`;
  const endpoints = { node: `${port}/metrics`, network: `${port}/metrics/network`, gateway: gateway.metricsUrl };
  const entries: string[] = [];
  for (const [name, url] of Object.entries(endpoints))
    entries.push(...prefixed(name, metricsOf(await (await fetch(url)).text())));
  return entries.filter((entry) => !entry.includes('queue_length'));
}

async function routes(): Promise<string[]> {
  const entries = routesOf((await getJson<OpenApiDocument>(`${gateway.url}/v1/openapi.json`)) as OpenApiDocument);
  for (const path of ['/livez', '/readyz'])
    if ((await fetch(`http://127.0.0.1:${node.program.metricsPort}${path}`)).ok) entries.push(`GET ${path}`);
  return entries;
}

async function notifications(): Promise<string[]> {
  const response = await fetch(`${gateway.url}/v1/notifications/test`, { method: 'POST' });
  return [
    ...prefixed('test', fieldsOfValue(await response.json())),
    ...prefixed('webhook', fieldsOfValue(received.get('/webhook'))),
    ...prefixed('alertmanager', fieldsOfValue(received.get('/api/v2/alerts'))),
  ];
}

function streamMessages(): string[] {
  return Object.values(monitorSchemas as Record<string, Schema>).flatMap((schema) => {
    const type = schema.properties?.['type']?.const;
    return typeof type === 'string' ? prefixed(type, fieldsOfSchema(schema)) : [];
  });
}

/** By the first word of their entries. */
const parts: Record<string, () => Promise<string[]> | string[]> = {
  alert: () => [...chartFile('alerts.yaml').matchAll(/\balert: (\w+)/g)].map(([, name = '']) => name),
  chart: () => fieldsOfSchema(JSON.parse(chartFile('values.schema.json')) as Schema),
  command: commandLine,
  exit: exits,
  notification: notifications,
  problem: () => Object.entries({ ...problems, ...monitorProblems }).map(([name, { status }]) => `${name} ${status}`),
  route: routes,
  setting: async () => [
    ...prefixed('node', optionsOf((await run(today.node, ['--help'])).stdout)),
    ...prefixed('gateway', optionsOf((await run(today.gateway, ['--help'])).stdout)),
  ],
  stream: streamMessages,
  // Without the values of attributes, such as mount points.
  value: async () => {
    const ids = Object.keys((await node.self()).node.values).filter((id) => !id.startsWith('queue_length'));
    return ids.map((id) => id.replaceAll(/="(?:[^"\\]|\\.)*"/g, ''));
  },
  // The counters of /metrics/network appear 75 s after the start, so this part comes last.
  metric: metrics,
};

it.each(Object.entries(parts))(
  'every released entry of the type "%s" exists',
  async (part, read) => {
    const isExpected = (entry: string) => conditional.every(([pattern, exists]) => exists || !pattern.test(entry));
    const listed = readList().filter((entry) => entry.startsWith(`${part} `) && isExpected(entry));
    const found = new Set<string>();
    const missing = async () => {
      for (const entry of prefixed(part, await read())) if (!unlisted.test(entry)) found.add(entry);
      return listed.filter((entry) => !found.has(entry));
    };
    const message = 'Programs of users rely on these entries of surface.txt; add new names instead of changing them';
    // Some series appear only after the first event of their kind.
    if (part === 'metric' || part === 'value')
      await expect.poll(missing, { message, timeout: 150_000, interval: 1_000 }).toEqual([]);
    else expect(await missing(), message).toEqual([]);
    if (isWriting) writeFileSync(file, `${[...new Set([...readList(), ...found])].sort().join('\n')}\n`);
  },
  180_000,
);

it('the list is sorted, has every type of entry, and no other', () => {
  const list = readList();
  expect(list).toEqual([...new Set(list)].sort());
  expect([...new Set(list.map((entry) => entry.split(' ')[0]))]).toEqual(Object.keys(parts).sort());
});

it.skipIf(!isInHistory(lastRelease))(
  `the list has every entry that it had in ${lastRelease}, except the entries that were removed on purpose`,
  () => {
    const path = `${commits[lastRelease]}:test/processes/compatibility/surface.txt`;
    const released = execFileSync('git', ['show', path], { cwd: root, encoding: 'utf8' }).split('\n');
    const listed = new Set(readList());
    expect(released.filter((entry) => entry !== '' && !listed.has(entry))).toEqual(
      readList(join(import.meta.dirname, 'removed.txt')),
    );
  },
);
