/** What a real node with telemetry only loads. test/fleet/without-monitor.test.ts has its behaviour among full nodes. */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { loadedModulesIn, moduleLoggingFlags } from '../../support/loaded-modules.ts';
import { type NodeProcess, nodeProgram, ProcessNetwork, requestApi } from './node-process.ts';

/** Prints the path of each chunk that the bundle's loader reads. */
const chunkLogger = `
const fs = require('node:fs');
const { readFileSync } = fs;
fs.readFileSync = (path, ...options) => {
  if (/bundle-[^/]*\\.js$/.test(path)) fs.writeSync(1, 'chunk ' + path + '\\n');
  return readFileSync(path, ...options);
};`;

/** One class of each large part of the monitor. */
const monitorClasses = [
  'Findings',
  'IncidentKeeper',
  'Notifier',
  'ConditionMonitor',
  'Assigner',
  'Coverage',
  'Handover',
];

function loadedChunksOf({ output }: NodeProcess): string[] {
  return Array.from(output.matchAll(/^chunk (.+)$/gm), ([, path = '']) => path);
}

function loadedCodeOf(node: NodeProcess): string {
  return loadedChunksOf(node)
    .map((path) => readFileSync(path, 'utf8'))
    .join('');
}

it('a bundled node with telemetry only joins a full node, serves its values, and loads no feature of the monitor', async () => {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const logger = join(network.folder, 'chunk-logger.cjs');
  writeFileSync(logger, chunkLogger);
  const settings = { NODE_OPTIONS: `--require "${logger}"` };
  const full = await network.start('full', [], settings);
  const sensor = await network.start('sensor', [full.address], {
    ...settings,
    STARLING_TELEMETRY_ONLY: 'true',
    STARLING_NOTIFY: 'https://hook.example/secret',
  });
  await expect.poll(() => sensor.output).toContain('Node started');
  const codeAtStart = loadedCodeOf(sensor);

  const scrape = async (): Promise<string> =>
    (await fetch(`http://127.0.0.1:${sensor.program.metricsPort}/metrics/network`)).text();
  await expect.poll(scrape).toMatch(/^starling_node_up\{node="full".* 1$/m);
  await expect.poll(scrape).toMatch(/^starling_node_info\{node="sensor".*starling_mode="telemetry"/m);
  expect((await sensor.self()).asOf.isTelemetryOnly).toBe(true);
  const refusal = await requestApi(sensor.program.apiPort, '/v1/coverage', network.client);
  expect([refusal.status, refusal.body]).toEqual([404, expect.stringContaining('STARLING_TELEMETRY_ONLY=true')]);
  expect(sensor.output.match(/"level":"warn".*have no effect.*STARLING_NOTIFY/g)).toHaveLength(1);
  expect(sensor.output).not.toContain('hook.example');

  const classesIn = (code: string): string[] =>
    monitorClasses.filter((name) => new RegExp(`\\b${name} = class\\b|\\bclass ${name}\\b`).test(code));
  expect(classesIn(loadedCodeOf(full))).toEqual(monitorClasses);
  expect(loadedCodeOf(full).includes('KubernetesObjectApi')).toBe(false);
  expect(classesIn(loadedCodeOf(sensor))).toEqual([]);
  expect(loadedChunksOf(sensor).map((path) => basename(path))).not.toContain('bundle-monitor.js');
  // An import of a smaller part of the monitor shows only in the size.
  expect(codeAtStart.length).toBeLessThan(0.46 * loadedCodeOf(full).length);
});

it('a node with telemetry only loads only the manifest of the monitor until a request needs more', async () => {
  const network = await ProcessNetwork.open();
  onTestFinished(() => network.close());
  const full = await network.start('full');
  const settings = { NODE_OPTIONS: moduleLoggingFlags.join(' '), STARLING_TELEMETRY_ONLY: 'true' };
  const program = await network.prepare('sensor', [full.address], settings);
  const sensor = network.run({ ...program, script: join(dirname(nodeProgram), '..', 'src', 'main.ts') });
  const loadedFrom = (folder: RegExp): string[] => loadedModulesIn(sensor.output).filter((file) => folder.test(file));
  const monitorFolders = /^services\/monitor\//;
  await sensor.self();

  const scrape = async (path: string): Promise<string> =>
    (await fetch(`http://127.0.0.1:${program.metricsPort}${path}`)).text();
  await expect.poll(() => scrape('/metrics/network')).toMatch(/^starling_node_up\{node="full".* 1$/m);
  expect(await scrape('/metrics')).toContain('starling_records_unreadable_total{kind="workloads"} 0');
  expect((await sensor.nodes()).map(({ name }) => name).sort()).toEqual(['full', 'sensor']);
  expect(await sensor.get('/v1/history')).toHaveProperty('series');
  await expect.poll(() => loadedModulesIn(sensor.output)).toContain('services/node/src/api/api-server.ts');
  expect(loadedFrom(monitorFolders)).toEqual(['services/monitor/src/manifest.ts']);

  expect(await sensor.get('/v1/incidents')).toBeNull();
  await expect.poll(() => loadedFrom(monitorFolders)).toContain('services/monitor/src/api/routes.ts');
  expect(loadedFrom(/^services\/monitor\/src\/(?!api\/|manifest\.ts)/)).toEqual([]);

  await expect.poll(() => sensor.get('/v1/nodes/full/records/rules')).toMatchObject({ state: 'readable' });
  expect(await sensor.get('/v1/nodes?at=1s')).toHaveProperty('findings');
  expect(await sensor.get('/v1/events')).toHaveProperty('events');
  await expect.poll(() => loadedFrom(monitorFolders)).toContain('services/monitor/src/record-kinds.ts');
  expect(loadedFrom(/node-features|@kubernetes/)).toEqual([]);
});
