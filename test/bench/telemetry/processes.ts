/** Starts the processes of one contender: the programs, and a node, Prometheus, or both. */
import { cpSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { apartFromMachine } from '../../support/probes-off.mjs';
import { hostOf, nameOf } from '../peers/group.mjs';
import { profilerSettings } from '../profiles.ts';
import { startProcess } from '../side-by-side.ts';
import type { ProgramOptions } from './program.ts';
import { nodeApi, prometheusApi } from './reader.ts';

export interface ProcessOptions extends Pick<ProgramOptions, 'contender' | 'trial' | 'series' | 'installation'> {
  readonly programs: number;
  /** The path of the program `prometheus`. */
  readonly prometheus: string;
  /** The folder for the CPU profiles of the node and of the last program. */
  readonly profiles?: string | undefined;
}

/** The time between two reads of the live numbers, and between two scrapes. */
export const intervalsMs = { live: 1_500, scraped: 15_000 };

const nodeMetrics = '127.0.0.1:9742';
const pagePort = 9464;

/** Returns the ids of the processes. */
export function startProcesses(options: ProcessOptions, stack: AsyncDisposableStack): number[] {
  const folder = mkdtempSync(join(options.installation, 'contender-'));
  // Starling's node has the index 0.
  const indexes = Array.from({ length: options.programs }, (_, i) => i + 1);
  const pids = indexes.map((index) => startProgram(options, folder, index, stack));
  if (options.contender !== 'starling') {
    const targets = indexes.map((index) => `${hostOf(index)}:${pagePort}`);
    return [...pids, startPrometheus(options, folder, { static_configs: [{ targets }] }, stack)];
  }
  pids.push(startNode(options, folder, stack));
  const job = { metrics_path: '/metrics/network', static_configs: [{ targets: [nodeMetrics] }] };
  return options.trial === 'live' ? pids : [...pids, startPrometheus(options, folder, job, stack)];
}

function startProgram(options: ProcessOptions, folder: string, index: number, stack: AsyncDisposableStack): number {
  const given: ProgramOptions = {
    ...options,
    folder: copyMember(options, folder, index),
    host: hostOf(index),
    pagePort,
  };
  const isProfiled = options.contender === 'starling' && index === options.programs;
  const command = [process.execPath, join(import.meta.dirname, 'program.ts'), JSON.stringify(given)];
  return startProcess(stack, command, isProfiled ? profilerOf(options, 'program') : {}).pid;
}

function startNode(options: ProcessOptions, folder: string, stack: AsyncDisposableStack): number {
  const starling = join(options.installation, 'node_modules/.bin/starling');
  return startProcess(stack, [starling, 'node', '--dir', copyMember(options, folder, 0)], {
    ...apartFromMachine,
    ...profilerOf(options, 'node'),
    STARLING_TELEMETRY_ONLY: 'true',
    STARLING_LISTEN: `${hostOf(0)}:9740`,
    STARLING_API_LISTEN: nodeApi,
    // The API of Prometheus has no TLS either.
    STARLING_API_PLAINTEXT: 'true',
    STARLING_METRICS_LISTEN: nodeMetrics,
  }).pid;
}

function startPrometheus(options: ProcessOptions, folder: string, job: object, stack: AsyncDisposableStack): number {
  const settings = join(folder, 'prometheus.yaml');
  const scrape = { ...job, job_name: 'bench', scrape_interval: `${intervalsMs[options.trial]}ms` };
  writeFileSync(settings, JSON.stringify({ scrape_configs: [scrape] }));
  return startProcess(stack, [
    options.prometheus,
    `--config.file=${settings}`,
    `--storage.tsdb.path=${join(folder, 'series')}`,
    `--web.listen-address=${prometheusApi}`,
    '--log.level=error',
  ]).pid;
}

/** Returns a copy of the member's folder, so that no trial begins with the data of an earlier trial. */
function copyMember({ installation }: ProcessOptions, folder: string, index: number): string {
  const copy = join(folder, nameOf(index));
  cpSync(join(installation, nameOf(index)), copy, { recursive: true });
  return copy;
}

function profilerOf({ profiles, trial, programs, series }: ProcessOptions, role: string): NodeJS.ProcessEnv {
  return profilerSettings(profiles, `${trial} ${programs} ${series} ${role}`);
}
